package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.Simulation;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A failover requires a replica that confirms the primary's failure. */
class FailureConfirmationTest {

    private static final String[] REPLICAS = {"replica1", "replica2"};

    private static void assertNotConfirmed(Simulation sim, SimCluster cluster) {
        sim.sleep(SimCluster.OBSERVATION_PERIOD);
        cluster.assertNothingWasDone();
        cluster.awaitDiagnosis("primary", "DeadMaster", "No replica confirms the failure: 2 stopped");
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aDeadPrimaryIsNotReplacedWhenAnOperatorHadStoppedAllReplicas(Flavor flavor) {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, flavor, REPLICAS);
            sim.start();
            cluster.stopLoad();
            cluster.stopReplication(REPLICAS);

            sim.faults().kill("primary");

            assertNotConfirmed(sim, cluster);
            // The same replicas confirm the failure once they try to connect.
            cluster.startReplication(REPLICAS);
            cluster.assertReplicasFollowSuccessor(cluster.awaitRecovery(), REPLICAS);
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void anUnreachablePrimaryIsNotReplacedWhileAllReplicasAreStopped(Flavor flavor) {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, flavor, REPLICAS);
            sim.configure(RecoveryKeys.PRIMARY_STALL_SECONDS, 0);
            sim.start();
            cluster.stopReplication(REPLICAS);

            sim.faults().beginOutage("primary", Outage.ISOLATE);

            assertNotConfirmed(sim, cluster);
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aDeadPrimaryIsReplacedWhenOneOfItsReplicasHadBeenStopped(Flavor flavor) {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, flavor, "replica1", "replica2", "replica3");
            sim.start();
            cluster.stopReplication("replica2");

            sim.faults().kill("primary");

            RecoveryRecord recovery = cluster.awaitRecovery();
            cluster.assertRecordedFailure(recovery, "primary", "DeadMaster");
            cluster.assertReplicasFollowSuccessor(recovery, "replica1", "replica3");
            SimServer stoppedReplica = sim.server("replica2");
            assertThat(cluster.successorOf(recovery)).isNotEqualTo(stoppedReplica);
            cluster.await(
                    "the stopped replica to be repointed",
                    () -> stoppedReplica.source().equals(recovery.successor()));
            assertThat(stoppedReplica.isReplicating()).isFalse();
            cluster.startReplication("replica2");
            cluster.assertReplicasFollowSuccessor(recovery, "replica1", "replica2", "replica3");
        });
    }

    /** Only MySQL records when the replica's error occurred. */
    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aConnectionErrorFromJustBeforeTheFailureConfirmsNothing(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            sim.addCluster("primary", "replica1");
            sim.start();
            sim.sleep(SimCluster.OBSERVATION_PERIOD);
            SimServer primary = sim.server("primary");
            SimServer replica = sim.server("replica1");
            replica.setConnectRetry(Duration.ofMinutes(1));
            primary.setRejecting(/* replicas= */ true, /* nodes= */ false);
            replica.stopReplication(ReplicationThreads.IO);
            replica.startReplication(ReplicationThreads.IO);
            sim.sleep(Duration.ofMillis(500));

            primary.setRejecting(/* replicas= */ false, /* nodes= */ true);

            assertThat(sim.awaitRecovery().successor()).isEmpty();
            assertThat(replica.isReplicating()).isTrue();
            assertThat(replica.isReadOnly()).isTrue();
        });
    }
}
