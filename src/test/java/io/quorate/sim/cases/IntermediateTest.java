package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.RecoveryKeys;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.Simulation;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.StatementOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** An intermediate source fails under load. Its replicas are repointed to another server and lose no rows. */
class IntermediateTest {

    private static final String[] LEAVES = {"low1", "low2", "low3"};

    private static SimCluster start(Simulation sim, boolean hasSibling, String... leaves) {
        SimCluster cluster = create(sim, hasSibling, leaves);
        sim.start();
        cluster.awaitMoreRows(20);
        return cluster;
    }

    private static SimCluster create(Simulation sim, boolean hasSibling, String... leaves) {
        SimCluster cluster = hasSibling ? new SimCluster(sim, "sibling", "middle") : new SimCluster(sim, "middle");
        Stream.of(leaves).forEach(leaf -> sim.addReplica(leaf, "middle"));
        sim.configure(RecoveryKeys.RECOVER_INTERMEDIATE_MASTER_CLUSTER_FILTERS, List.of("*"));
        return cluster;
    }

    private static RecoveryRecord awaitSuccess(SimCluster cluster, String diagnosisCode) {
        RecoveryRecord recovery = cluster.awaitRecovery();
        assertThat(recovery.result().orElseThrow().isSuccessful()).as("success").isTrue();
        assertThat(recovery.kind()).isEqualTo(RecoveryKind.INTERMEDIATE_SOURCE);
        assertThat(recovery.failure().analysis()).isEqualTo(diagnosisCode);
        return recovery;
    }

    @Test
    void recoversAHungIntermediateSourceLikeADeadOne() {
        Simulation.run(sim -> {
            SimCluster cluster = start(sim, /* hasSibling= */ true, LEAVES);

            sim.faults().beginOutage("middle", Outage.HANG);

            awaitSuccess(cluster, "DeadIntermediateMaster");
            cluster.assertReplicateFrom("sibling", LEAVES);
            sim.faults().endOutage("middle");
            cluster.assertReplicateFrom("sibling", LEAVES);
        });
    }

    /** The delayed replica's name sorts first, so the test fails if replicas are simply moved in name order. */
    @Test
    void movesADelayedReplicaLast() {
        Simulation.run(sim -> {
            SimCluster cluster = create(sim, /* hasSibling= */ true, LEAVES);
            sim.addReplica("late", "middle").setSqlDelay(Duration.ofHours(1));
            sim.configure(RecoveryKeys.POSTPONE_REPLICA_RECOVERY_ON_LAG_MINUTES, 5);
            sim.start();
            cluster.awaitMoreRows(20);
            List<String> replicasMovedEarlier = new ArrayList<>();
            sim.faults()
                    .beforeStatement(
                            statement -> statement.server().name().equals("late"),
                            () -> Stream.of(LEAVES)
                                    .filter(leaf -> sim.server(leaf).source().equals(Optional.of(sim.key("sibling"))))
                                    .forEach(replicasMovedEarlier::add));

            sim.faults().kill("middle");

            awaitSuccess(cluster, "DeadIntermediateMaster");
            cluster.assertReplicateFrom("sibling", LEAVES);
            assertThat(replicasMovedEarlier).containsExactly(LEAVES);
            assertThat(sim.server("late").source()).contains(sim.key("sibling"));
        });
    }

    @Test
    void movesReplicasAwayFromASourceThatOnlyQuorateCanReach() {
        Simulation.run(sim -> {
            SimCluster cluster = start(sim, /* hasSibling= */ true, LEAVES);

            cluster.disconnectReplicas("middle", LEAVES);

            awaitSuccess(cluster, "AllIntermediateMasterReplicasFailingToConnectOrDead");
            cluster.assertReplicateFrom("sibling", LEAVES);
            assertThat(sim.server("middle").isReplicating()).isTrue();
            assertThat(cluster.member("middle").isLastCheckValid()).isTrue();
            assertThat(cluster.writableServers()).containsExactly("primary");
        });
    }

    @Test
    void withoutASiblingPromotesAReplicaAndLeavesAStoppedReplicaStopped() {
        Simulation.run(sim -> {
            SimCluster cluster = start(sim, /* hasSibling= */ false, LEAVES);
            cluster.stopReplication("low3");

            sim.faults().kill("middle");

            String successor = cluster.successorOf(awaitSuccess(cluster, "DeadIntermediateMaster"))
                    .name();
            cluster.assertReplicateFrom("primary", successor);
            cluster.assertReplicateFrom(successor, successor.equals("low1") ? "low2" : "low1");
            assertThat(sim.server("low3").source()).contains(sim.key(successor));
            assertThat(sim.server("low3").isReplicating()).isFalse();
            cluster.startReplication("low3");
            cluster.assertReplicateFrom(successor, "low3");
        });
    }

    @Test
    void replacesAPrimaryThatDiesRightAfterAnIntermediateRecovery() {
        Simulation.run(sim -> {
            SimCluster cluster = start(sim, /* hasSibling= */ true, LEAVES);
            sim.faults().kill("middle");
            awaitSuccess(cluster, "DeadIntermediateMaster");

            sim.faults().kill("primary");

            RecoveryRecord failover = cluster.awaitRecovery();
            cluster.assertRecordedFailure(failover, "primary", "DeadMasterAndSomeReplicas");
            cluster.assertReplicasFollowSuccessor(failover, "sibling", "low1", "low2", "low3");
            cluster.assertDowntimedAsLost("primary");
        });
    }

    @Test
    void recoversAnIntermediateSourceThatDiesWithOneOfItsReplicas() {
        Simulation.run(sim -> {
            SimCluster cluster = start(sim, /* hasSibling= */ true, LEAVES);

            sim.faults().kill("low2");
            sim.faults().kill("middle");

            awaitSuccess(cluster, "DeadIntermediateMasterAndSomeReplicas");
            cluster.assertReplicateFrom("sibling", "low1", "low3");
        });
    }

    @Test
    void movesTheOnlyReplicaOfADeadIntermediateSource() {
        Simulation.run(sim -> {
            SimCluster cluster = start(sim, /* hasSibling= */ true, "low1");

            sim.faults().kill("middle");

            awaitSuccess(cluster, "DeadIntermediateMasterWithSingleReplicaFailingToConnect");
            cluster.assertReplicateFrom("sibling", "low1");
        });
    }

    @Test
    void aReplicaThatCannotBeMovedLaterReturnsToItsSource() {
        Simulation.run(sim -> {
            sim.network().hideSessions();
            SimCluster cluster = start(sim, /* hasSibling= */ true, LEAVES);
            sim.faults()
                    .onStatement(
                            statement -> statement.server() == sim.server("low1")
                                    && statement.kind() == Statement.Kind.STOP_REPLICATION,
                            StatementOutcome.LOSE_REPLY);
            sim.faults().kill("middle");
            cluster.awaitRecovery();
            sim.faults().kill("sibling");
            sim.sleep(Duration.ofSeconds(40));

            sim.faults().restart("middle", /* isWritable= */ false, 0);

            sim.await("low1 to replicate", sim.server("low1")::isReplicating);
            assertThat(sim.server("low1").source()).contains(sim.key("middle"));
        });
    }
}
