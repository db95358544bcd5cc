package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.RecoveryRecord;
import io.quorate.sim.Simulation;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The primary fails together with some of its replicas. */
class DoubleFailureTest {

    private static SimCluster startAndKill(Simulation sim, String... servers) {
        SimCluster cluster = new SimCluster(sim, "replica1", "replica2", "replica3");
        sim.start();
        cluster.awaitMoreRows(20);
        Stream.of(servers).forEach(sim.faults()::kill);
        return cluster;
    }

    @Test
    void failsOverWhenAReplicaDiesWithThePrimary() {
        Simulation.run(sim -> {
            SimCluster cluster = startAndKill(sim, "replica1", "primary");

            RecoveryRecord recovery = cluster.awaitRecovery();
            cluster.assertRecordedFailure(recovery, "primary", "DeadMasterAndSomeReplicas");
            cluster.assertReplicasFollowSuccessor(recovery, "replica2", "replica3");
            cluster.assertDowntimedAsLost("primary", "replica1");
        });
    }

    @Test
    void promotesTheOnlySurvivingReplica() {
        Simulation.run(sim -> {
            SimCluster cluster = startAndKill(sim, "replica1", "replica2", "primary");

            RecoveryRecord recovery = cluster.awaitRecovery();
            assertThat(recovery.successor()).contains(sim.key("replica3"));
            cluster.assertReplicasFollowSuccessor(recovery);
        });
    }

    @Test
    void promotesTheFirstReplicaToRestartAfterAllServersDied() {
        Simulation.run(sim -> {
            SimCluster cluster = startAndKill(sim, "replica1", "replica2", "replica3", "primary");
            cluster.awaitDiagnosis("primary", "DeadMasterAndReplicas", "");
            assertThat(sim.recoveries()).isEmpty();

            sim.faults().endOutage("replica2");

            RecoveryRecord recovery = cluster.awaitRecovery();
            assertThat(recovery.successor()).contains(sim.key("replica2"));
            cluster.assertReplicasFollowSuccessor(recovery);
        });
    }
}
