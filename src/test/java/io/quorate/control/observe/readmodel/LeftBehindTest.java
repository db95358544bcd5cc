package io.quorate.control.observe.readmodel;

import static io.quorate.control.observe.readmodel.SampleServers.NOW;
import static io.quorate.control.observe.readmodel.SampleServers.failedProbe;
import static io.quorate.control.observe.readmodel.SampleServers.key;
import static io.quorate.control.observe.readmodel.SampleServers.primary;
import static io.quorate.control.observe.readmodel.SampleServers.successfulProbe;
import static io.quorate.control.observe.readmodel.SampleServers.topology;
import static io.quorate.control.observe.readmodel.ViewPublisherFixtures.publishUnanalyzed;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests servers that a failover left behind, outside the new primary's topology. In each test, db2 has replaced db1,
 * and db3 could not be repointed.
 */
class LeftBehindTest {

    private final FakeLog log = new FakeLog();
    private final LiveReadModel model = SampleServers.readModel(log);
    private String recoveryUid;

    @BeforeEach
    void failOver() {
        apply(new RecoveryChange.MigrateServerStatuses(NOW));
        recoveryUid = new PastRecoveries(log).addCompleted("db1", "db2", "db3");
        publishUnanalyzed(model, topology("db1:3306", failedProbe(primary("db1", ""))));
        publishUnanalyzed(model, topology("db2:3306", successfulProbe(primary("db2", "shop"))));
        publishUnanalyzed(model, topology("db3:3306", successfulProbe(primary("db3", ""))));
    }

    private void apply(Change change) {
        log.propose(change).toCompletableFuture().join();
    }

    private Optional<InstanceKey> currentPrimaryOf(String rootHost) {
        return model.view()
                .cluster(rootHost + ":3306")
                .orElseThrow()
                .leftBehindStatus()
                .map(ServerStatus::primary);
    }

    @Test
    void theStatusesOfTheFormerPrimaryAndTheLostReplicaNameTheNewPrimary() {
        assertThat(currentPrimaryOf("db1")).contains(key("db2"));
        assertThat(currentPrimaryOf("db3")).contains(key("db2"));
        assertThat(currentPrimaryOf("db2")).isEmpty();
    }

    @Test
    void aTopologyThatStillContainsTheNewPrimaryIsNotLeftBehind() {
        publishUnanalyzed(model, SampleServers.shopTopology());
        assertThat(currentPrimaryOf("db1")).isEmpty();
    }

    @Test
    void aServerWithItsOwnClusterIdIsNotLeftBehind() {
        apply(new ClusterChange.RegisterCluster("db3:3306", "c-2", "reports", new TreeSet<>()));
        assertThat(currentPrimaryOf("db3")).isEmpty();
    }

    @Test
    void releasingTheFenceMakesTheServerIndependentAndNotifiesSubscribers() {
        List<FleetEvent> events = new ArrayList<>();
        model.subscribe(events::add);
        apply(new RecoveryChange.SetServerStatus(
                recoveryUid, key("db1"), ServerStatus.Event.RELEASED, NOW, "released"));
        assertThat(currentPrimaryOf("db1")).isEmpty();
        assertThat(events).contains(new FleetEvent.MetadataChanged());
    }
}
