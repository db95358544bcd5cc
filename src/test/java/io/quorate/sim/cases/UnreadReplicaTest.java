package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingCode;
import io.quorate.sim.Faults;
import io.quorate.sim.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The primary lists db3 as its replica, but no node has ever read it. */
class UnreadReplicaTest {

    private static void start(Simulation sim) {
        sim.addCluster("db1", "db2", "db3");
        sim.faults().beginOutage("db3", Faults.Outage.CUT_FROM_NODES);
        sim.start();
        sim.sleep(Duration.ofSeconds(10));
    }

    private static List<Finding> findingsOfReplica(Simulation sim) {
        return sim.awaitLeader().services().ports().findings().report().all().stream()
                .filter(finding -> finding.server().equals(Optional.of(sim.key("db3"))))
                .toList();
    }

    private static void assertReportedInClusterOf(Simulation sim, String primary) {
        assertThat(LeftBehindServers.clusters(sim.awaitLeader().view()))
                .extracting(ClusterView::name)
                .containsExactly(sim.key(primary).toString());
        assertThat(findingsOfReplica(sim))
                .extracting(Finding::code, Finding::cluster)
                .containsExactly(tuple(
                        FindingCode.SERVER_UNREACHABLE.apiName(),
                        Optional.of(sim.cluster(primary).alias())));
    }

    @Test
    void isReportedInItsSourcesClusterUntilItIsRead() {
        Simulation.run(sim -> {
            start(sim);
            assertReportedInClusterOf(sim, "db1");

            sim.faults().endOutage("db3");

            sim.await("the end of the finding", () -> findingsOfReplica(sim).isEmpty());
            assertThat(sim.cluster("db1").size()).isEqualTo(3);
        });
    }

    @Test
    void isStillReportedAfterAFailover() {
        Simulation.run(sim -> {
            start(sim);

            sim.faults().kill("db1");
            sim.awaitRecovery();
            sim.sleep(Duration.ofSeconds(10));

            assertReportedInClusterOf(sim, "db2");
            sim.faults().endOutage("db3");
        });
    }

    @Test
    void isNamedByATakeover() {
        Simulation.run(sim -> {
            start(sim);

            sim.await(sim.takeOver("db1", Optional.of("db2")));

            assertThat(sim.timeline(sim.recoveries().getFirst())).contains("db3:3306");
        });
    }
}
