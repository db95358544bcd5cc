package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.ClassificationKeys;
import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.model.WriteCheckResult;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.Simulation;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Failures that are diagnosed but never recovered automatically. An empty last argument makes {@code awaitDiagnosis}
 * accept any reason for not recovering.
 */
class DiagnosisOnlyTest {

    private static void start(Simulation sim) {
        sim.configure(RecoveryKeys.RECOVER_INTERMEDIATE_MASTER_CLUSTER_FILTERS, List.of("*"));
        sim.configure(DiscoveryKeys.INSTANCE_POLL_SECONDS, 1);
        sim.start();
    }

    private static void assertNoRecovery(Simulation sim, SimCluster cluster) {
        sim.sleep(Duration.ofSeconds(3));
        assertThat(sim.recoveries()).isEmpty();
        assertThat(cluster.writableServers()).containsExactly("primary");
    }

    @Test
    void aReachablePrimaryKeepsItsRoleWhenItsReplicasFail() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, "replica1", "replica2");
            start(sim);

            cluster.disconnectReplicas("primary", "replica1", "replica2");
            cluster.awaitDiagnosis("primary", "AllMasterReplicasNotReplicating", "");
            cluster.awaitDiagnosis("replica1", "FirstTierReplicaFailingToConnectToMaster", "");

            sim.faults().kill("replica2");
            cluster.awaitDiagnosis("primary", "AllMasterReplicasNotReplicatingOrDead", "");

            assertNoRecovery(sim, cluster);
        });
    }

    /** The wait ends between two probes, so only the supervisor's timer can notice it. */
    @Test
    void failedWriteProbesBecomeADiagnosisByTimeAlone() {
        for (int offset = 0; offset < 5; offset++) {
            Duration delay = Duration.ofSeconds(offset);
            Simulation.run(sim -> {
                SimCluster cluster = new SimCluster(sim, "replica1", "replica2");
                sim.start();
                cluster.awaitHealthy("primary", 2);
                cluster.stopLoad();
                sim.sleep(delay);

                for (int i = 0; i < 2; i++) {
                    WriteCheckResult timeout = new WriteCheckResult(
                            sim.key("primary"), sim.clock().instant(), WriteCheckResult.Result.FAILED, "timed out");
                    sim.awaitLeader().controlPlane().supervisors().observeWrite(timeout);
                    sim.sleep(Duration.ofSeconds(1));
                }

                cluster.awaitDiagnosis("primary", "MasterCannotWrite", "");
                assertNoRecovery(sim, cluster);
            });
        }
    }

    @Test
    void anIntermediateSourceKeepsItsReplicasWhileNoneConfirmsItsFailure() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, "middle");
            sim.addReplica("low1", "middle");
            sim.addReplica("low2", "middle");
            start(sim);

            cluster.stopReplication("middle");
            cluster.awaitDiagnosis("primary", "MasterSingleReplicaNotReplicating", "");
            cluster.startReplication("middle");

            cluster.stopReplication("low1", "low2");
            cluster.awaitDiagnosis("middle", "AllIntermediateMasterReplicasNotReplicating", "");
            cluster.startReplication("low1", "low2");
            cluster.awaitHealthy("middle", 2);

            sim.faults().beginOutage("middle", Outage.CUT_FROM_NODES);
            cluster.awaitDiagnosis("middle", "UnreachableIntermediateMaster", "");
            cluster.awaitDiagnosis("primary", "MasterSingleReplicaDead", "");

            sim.faults().kill("low1");
            sim.faults().kill("low2");
            cluster.awaitDiagnosis("middle", "DeadIntermediateMasterAndReplicas", "");

            assertNoRecovery(sim, cluster);
        });
    }

    @Test
    void unreachableSourcesKeepTheirConnectedButLaggingReplicas() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, "middle");
            sim.addReplica("low", "middle");
            sim.configure(ClassificationKeys.REASONABLE_REPLICATION_LAG_SECONDS, 1);
            start(sim);

            assertDiagnosedWhileUnreachableAndLagging(
                    sim, cluster, "primary", "middle", "UnreachableMasterWithLaggingReplicas");
            assertDiagnosedWhileUnreachableAndLagging(
                    sim, cluster, "middle", "low", "UnreachableIntermediateMasterWithLaggingReplicas");

            cluster.stopReplication("low");
            sim.faults().kill("middle");
            cluster.awaitDiagnosis("middle", "DeadIntermediateMasterWithSingleReplica", "");

            assertNoRecovery(sim, cluster);
            assertThat(sim.server("low").source()).contains(sim.key("middle"));
        });
    }

    private static void assertDiagnosedWhileUnreachableAndLagging(
            Simulation sim, SimCluster cluster, String source, String replica, String code) {
        sim.faults().slowApplier(replica, Duration.ofSeconds(1));
        sim.faults().beginOutage(source, Outage.CUT_FROM_NODES);
        cluster.awaitDiagnosis(source, code, "");

        sim.faults().endOutage(source);
        sim.faults().slowApplier(replica, Duration.ofMillis(1));
        cluster.awaitHealthy(source, 1);
    }
}
