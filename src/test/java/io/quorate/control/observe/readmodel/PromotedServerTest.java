package io.quorate.control.observe.readmodel;

import static io.quorate.control.observe.readmodel.SampleServers.failedProbe;
import static io.quorate.control.observe.readmodel.SampleServers.key;
import static io.quorate.control.observe.readmodel.SampleServers.primary;
import static io.quorate.control.observe.readmodel.SampleServers.replica;
import static io.quorate.control.observe.readmodel.SampleServers.successfulProbe;
import static io.quorate.control.observe.readmodel.SampleServers.topology;
import static io.quorate.control.observe.readmodel.ViewPublisherFixtures.publishUnanalyzed;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.health.metrics.ClusterMetrics;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A promoted server leaves the old primary's topology before its own topology is published. */
class PromotedServerTest {

    private static final Topology OLD_PRIMARY_ONLY = topology("db1:3306", failedProbe(primary("db1", "shop")));

    private final FakeLog log = new FakeLog();
    private Instant now = SampleServers.NOW;
    private final LiveReadModel model = new LiveReadModel(
            log,
            ClusterNaming.NONE,
            () -> new NodeFacts("node1", "0".repeat(64), "1", "quorate.db", now, Optional.empty()),
            new ProbeSamples(Duration.ZERO),
            () -> now);

    @BeforeEach
    void failOver() {
        TreeSet<InstanceKey> members = new TreeSet<>(List.of(key("db1"), key("db2")));
        log.propose(new FleetChange.Discover(members));
        log.propose(new ClusterChange.RegisterCluster("db1:3306", "c-1", "shop", members));
        publishUnanalyzed(
                model,
                topology(
                        "db1:3306",
                        failedProbe(primary("db1", "shop", "db2")),
                        successfulProbe(replica("db2", "db1"))));
        log.propose(new ClusterChange.RenameCluster("db1:3306", "db2:3306", "shop"));
        assertThat(model.view().clusterByAlias("shop")).isPresent();
        publishUnanalyzed(model, OLD_PRIMARY_ONLY);
    }

    @Test
    void thePromotedServerStaysInTheViewWhileItsOwnTopologyIsPending() {
        assertThat(model.view().clusterById("c-1")).isPresent();
        assertThat(model.view().clusterByAlias("shop").flatMap(cluster -> cluster.member(key("db2"))))
                .isPresent();
        assertThat(ClusterMetrics.clusters(model.view()))
                .extracting(ClusterView::alias)
                .contains("shop");

        publishUnanalyzed(model, topology("db2:3306", successfulProbe(primary("db2", "shop"))));

        assertThat(model.view().clusterByAlias("shop")).map(ClusterView::name).contains("db2:3306");
        assertThat(model.view().cluster("db1:3306").orElseThrow().member(key("db2")))
                .isEmpty();
    }

    @Test
    void aForgottenServerIsRemovedFromTheViewImmediately() {
        assertThat(model.view().member(key("db2"))).isPresent();

        log.propose(new FleetChange.Forget(List.of(key("db2")), now));

        assertThat(model.view().member(key("db2"))).isEmpty();
    }

    @Test
    void thePromotedServerLeavesTheViewIfItsOwnTopologyIsNotPublishedInTime() {
        assertThat(model.view().member(key("db2"))).isPresent();

        now = now.plusSeconds(3);
        publishUnanalyzed(model, OLD_PRIMARY_ONLY);

        assertThat(model.view().member(key("db2"))).isEmpty();
    }
}
