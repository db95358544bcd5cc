package io.quorate.control.diagnose.supervision;

import static io.quorate.control.observe.readmodel.ViewPublisherFixtures.publishUnanalyzed;
import static io.quorate.model.Topologies.NOW;
import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.control.observe.readmodel.LiveReadModel;
import io.quorate.control.observe.readmodel.SampleServers;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class RecentRearrangementTest {

    private static final String TOPOLOGY_WITHOUT_DB3 = "db1 primary refused\n+ db2 io-connecting";

    private static Set<InstanceKey> serversToProbe(String otherTopologyText, Instant changedAt, Instant now) {
        FakeLog log = new FakeLog();
        TreeSet<InstanceKey> members = new TreeSet<>(Set.of(key("db1"), key("db2"), key("db3")));
        log.propose(new FleetChange.Discover(members));
        log.propose(new ClusterChange.RegisterCluster("db3:3306", "c-1", "shop", members));
        LiveReadModel model = SampleServers.readModel(log);
        publishUnanalyzed(model, Topologies.parse(otherTopologyText));
        Topology topology = Topologies.parse(TOPOLOGY_WITHOUT_DB3);
        RecentRearrangement rearrangement = new RecentRearrangement();
        rearrangement.update(topology, changedAt);
        rearrangement.update(topology, now);
        return rearrangement.serversToProbe(key("db1"), topology, model.view(), Duration.ofSeconds(5), now);
    }

    @Test
    void aMemberLastSeenInAnotherClusterMustBeProbedBeforeTheFailover() {
        assertThat(serversToProbe("db3 seen=4s", NOW, NOW)).containsExactly(key("db3"));
        assertThat(serversToProbe("db3 seen=1s", NOW, NOW)).isEmpty();
    }

    @Test
    void aStableTopologyOrADeadMemberDoesNotDelayTheFailover() {
        assertThat(serversToProbe("db3 seen=4s", NOW.minusSeconds(60), NOW)).isEmpty();
        assertThat(serversToProbe("db3 refused", NOW, NOW)).isEmpty();
    }

    @Test
    void theFailoverWaitsForProbesOnlyForALimitedTime() {
        assertThat(serversToProbe("db3 seen=4s", NOW, NOW.plusSeconds(3))).isEmpty();
    }
}
