package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.ReplicaSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TopologyBuilder;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An intermediate source dies under load. Its replicas are repointed to another server and lose no rows. */
class IntermediateIT {

    private static final Map<String, ?> SETTINGS = Map.of("RecoverIntermediateMasterClusterFilters", List.of("*"));
    private static final List<String> LEAF_REPLICAS = List.of("low1", "low2", "low3");

    private static TopologyBuilder addIntermediateSource(TopologyBuilder builder) {
        return addIntermediateSource(builder, ReplicaSpec.named("middle"));
    }

    private static TopologyBuilder addIntermediateSource(TopologyBuilder builder, ReplicaSpec intermediateSource) {
        builder.replica(intermediateSource);
        LEAF_REPLICAS.forEach(name -> builder.replica(ReplicaSpec.named(name).below("middle")));
        return builder;
    }

    private static FailoverFixture start(ServerDistribution distribution, boolean withSibling) {
        return FailoverFixture.start(
                distribution,
                builder -> addIntermediateSource(withSibling ? builder.replica(ReplicaSpec.named("sibling")) : builder),
                SETTINGS);
    }

    private static void assertAllReplicateFrom(FailoverFixture fixture, List<String> names, SandboxServer source) {
        fixture.awaitMoreRows(20);
        long lastRow = fixture.load().lastAcknowledgedRow();
        for (String name : names) {
            SandboxServer server = fixture.server(name);
            assertThat(server.replication().source()).as("source of " + name).contains(source.key());
            FailoverFixture.awaitThat(name + " has all rows up to " + lastRow)
                    .until(() -> ServerInspector.of(server).countRowsUpTo(lastRow) == lastRow);
            assertThat(server.replication().isRunning()).as(name).isTrue();
            assertThat(ServerInspector.of(server).isReadOnly()).as(name).isTrue();
        }
    }

    private static List<SandboxServer> replicasExceptIntermediateSource(FailoverFixture fixture) {
        return fixture.servers().replicas().stream()
                .filter(server -> !server.equals(fixture.server("middle")))
                .toList();
    }

    private static RecoveryRecord.Result assertSucceeded(
            FailoverFixture fixture, RecoveryRecord recovery, String code) {
        RecoveryRecord.Result result = recovery.result().orElseThrow();
        assertThat(result.isSuccessful()).as("%s", fixture.steps(recovery)).isTrue();
        assertThat(recovery.kind()).isEqualTo(RecoveryKind.INTERMEDIATE_SOURCE);
        assertThat(recovery.failure().analysis()).isEqualTo(code);
        return result;
    }

    @EachVersion
    void movesAllReplicasToASiblingOfTheDeadSource(ServerDistribution distribution) {
        try (FailoverFixture fixture = start(distribution, /* withSibling= */ true)) {
            fixture.awaitMoreRows(20);
            fixture.server("middle").kill();

            RecoveryRecord recovery = fixture.awaitRecovery();
            RecoveryRecord.Result result = assertSucceeded(fixture, recovery, "DeadIntermediateMaster");
            assertThat(result.successor()).contains(fixture.server("sibling").key());
            assertThat(result.lostReplicas()).isEmpty();
            assertThat(result.errors()).isEmpty();
            assertAllReplicateFrom(fixture, LEAF_REPLICAS, fixture.server("sibling"));
            assertThat(fixture.writableServers()).containsExactly(fixture.primary());
        }
    }

    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.IntermediateTest
    void recoversAHungIntermediateSourceLikeADeadOne() {
        try (FailoverFixture fixture = start(ServerDistribution.MYSQL_8_0, /* withSibling= */ true)) {
            fixture.server("middle").pause();
            RecoveryRecord recovery = fixture.awaitRecovery();
            assertSucceeded(fixture, recovery, "DeadIntermediateMaster");
            assertAllReplicateFrom(fixture, LEAF_REPLICAS, fixture.server("sibling"));
            fixture.server("middle").resume();
            assertAllReplicateFrom(fixture, LEAF_REPLICAS, fixture.server("sibling"));
        }
    }

    /** Moving the delayed replica last shortens the interruption for readers of the other replicas. */
    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.IntermediateTest
    void movesADelayedReplicaLast() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> addIntermediateSource(builder.replica(ReplicaSpec.named("sibling")))
                        .replica(ReplicaSpec.named("late").below("middle").delayedBy(Duration.ofHours(1))),
                Map.of(
                        "RecoverIntermediateMasterClusterFilters",
                        List.of("*"),
                        "PostponeReplicaRecoveryOnLagMinutes",
                        5))) {
            fixture.awaitMoreRows(20);
            fixture.server("middle").kill();

            RecoveryRecord recovery = fixture.awaitRecovery();
            assertSucceeded(fixture, recovery, "DeadIntermediateMaster");
            assertAllReplicateFrom(fixture, LEAF_REPLICAS, fixture.server("sibling"));
            String delayedReplicaKey = fixture.server("late").key().toString();
            List<String> movedReplicaKeys = fixture.steps(recovery).stream()
                    .filter(step -> step.contains(": replicate from "))
                    .map(step -> step.substring(0, step.indexOf(": ")))
                    .toList();
            assertThat(movedReplicaKeys).hasSize(LEAF_REPLICAS.size() + 1).endsWith(delayedReplicaKey);
        }
    }

    /** Simulates a firewall rule that admits Quorate but rejects the replicas. */
    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.IntermediateTest
    void movesReplicasAwayFromASourceThatOnlyQuorateCanReach() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> addIntermediateSource(
                        builder.replica(ReplicaSpec.named("sibling")),
                        ReplicaSpec.named("middle").behindStallableLink()),
                Map.of("RecoverIntermediateMasterClusterFilters", List.of("*"), "InstancePollSeconds", 1))) {
            fixture.awaitMoreRows(20);
            SandboxServer intermediateSource = fixture.server("middle");
            intermediateSource.link().orElseThrow().reject("repl");

            assertSucceeded(fixture, fixture.awaitRecovery(), "AllIntermediateMasterReplicasFailingToConnectOrDead");
            assertAllReplicateFrom(fixture, LEAF_REPLICAS, fixture.server("sibling"));
            assertThat(intermediateSource.replication().isRunning()).isTrue();
            assertThat(fixture.member(intermediateSource).isLastCheckValid()).isTrue();
            assertThat(fixture.writableServers()).containsExactly(fixture.primary());
        }
    }

    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.IntermediateTest
    void withoutASiblingPromotesAReplicaAndLeavesAStoppedReplicaStopped() {
        try (FailoverFixture fixture = start(ServerDistribution.MYSQL_8_0, /* withSibling= */ false)) {
            fixture.awaitMoreRows(20);
            fixture.stopReplicas(List.of(fixture.server("low3")));
            fixture.server("middle").kill();

            RecoveryRecord recovery = fixture.awaitRecovery();
            RecoveryRecord.Result result = assertSucceeded(fixture, recovery, "DeadIntermediateMaster");
            SandboxServer successor = fixture.server(result.successor().orElseThrow());
            SandboxServer otherReplica =
                    successor.equals(fixture.server("low1")) ? fixture.server("low2") : fixture.server("low1");
            assertThat(successor.replication().source())
                    .contains(fixture.primary().key());
            assertThat(otherReplica.replication().source()).contains(successor.key());
            SandboxServer stoppedReplica = fixture.server("low3");
            assertThat(stoppedReplica.replication().source()).contains(successor.key());
            assertThat(stoppedReplica.replication().isRunning()).isFalse();
            fixture.awaitMoreRows(20);
            long lastRow = fixture.load().lastAcknowledgedRow();
            for (SandboxServer server : List.of(successor, otherReplica)) {
                FailoverFixture.awaitThat(server + " has all rows")
                        .until(() -> ServerInspector.of(server).countRowsUpTo(lastRow) == lastRow);
            }
            stoppedReplica.replication().start();
            FailoverFixture.awaitThat("the restarted replica has all rows")
                    .until(() -> ServerInspector.of(stoppedReplica).countRowsUpTo(lastRow) == lastRow);
        }
    }

    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.IntermediateTest
    void replacesAPrimaryThatDiesRightAfterAnIntermediateRecovery() {
        try (FailoverFixture fixture = start(ServerDistribution.MYSQL_8_0, /* withSibling= */ true)) {
            fixture.awaitMoreRows(20);
            fixture.server("middle").kill();
            assertSucceeded(fixture, fixture.awaitRecovery(), "DeadIntermediateMaster");
            fixture.primary().kill();
            RecoveryRecord primaryRecovery = fixture.awaitRecovery(2);
            assertThat(primaryRecovery.failure().analysis()).isEqualTo("DeadMasterAndSomeReplicas");
            fixture.assertThatRecovery(primaryRecovery)
                    .replicatesTo(replicasExceptIntermediateSource(fixture))
                    .hasDowntimed(fixture.primary());
        }
    }

    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.CancelledRecoveryTest
    void aPrimaryFailureCancelsARunningIntermediateRecovery() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> addIntermediateSource(builder.replica(ReplicaSpec.named("sibling"))),
                Map.of(
                        "RecoverIntermediateMasterClusterFilters",
                        List.of("*"),
                        "PreFailoverProcesses",
                        List.of("case {failureType} in DeadIntermediate*) sleep 45;; esac")))) {
            fixture.awaitMoreRows(20);
            fixture.server("middle").kill();
            FailoverFixture.awaitThat("the intermediate recovery has started")
                    .until(() -> fixture.recoveries().size() == 1);
            fixture.primary().kill();

            RecoveryRecord intermediateRecovery = fixture.awaitRecovery();
            assertThat(intermediateRecovery.result().orElseThrow().isSuccessful())
                    .isFalse();
            assertThat(intermediateRecovery.result().orElseThrow().errors())
                    .anySatisfy(error -> assertThat(error).contains("cancelled", "takes priority"));
            RecoveryRecord primaryRecovery = fixture.awaitRecovery(2);
            assertThat(primaryRecovery.kind()).isEqualTo(RecoveryKind.PRIMARY);
            assertThat(Duration.between(
                            primaryRecovery.startedAt(), primaryRecovery.ended().orElseThrow()))
                    .isLessThan(Duration.ofSeconds(40));
            fixture.assertThatRecovery(primaryRecovery).replicatesTo(replicasExceptIntermediateSource(fixture));
        }
    }

    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.IntermediateTest
    void recoversAnIntermediateSourceThatDiesWithOneOfItsReplicas() {
        try (FailoverFixture fixture = start(ServerDistribution.MYSQL_8_0, /* withSibling= */ true)) {
            fixture.awaitMoreRows(20);
            fixture.server("low2").kill();
            fixture.server("middle").kill();

            RecoveryRecord recovery = fixture.awaitRecovery();
            assertSucceeded(fixture, recovery, "DeadIntermediateMasterAndSomeReplicas");
            assertAllReplicateFrom(fixture, List.of("low1", "low3"), fixture.server("sibling"));
        }
    }

    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.IntermediateTest
    void movesTheOnlyReplicaOfADeadIntermediateSource() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.replica(ReplicaSpec.named("sibling"))
                        .replica(ReplicaSpec.named("middle"))
                        .replica(ReplicaSpec.named("low1").below("middle")),
                SETTINGS)) {
            fixture.awaitMoreRows(20);
            fixture.server("middle").kill();

            assertSucceeded(
                    fixture, fixture.awaitRecovery(), "DeadIntermediateMasterWithSingleReplicaFailingToConnect");
            assertAllReplicateFrom(fixture, List.of("low1"), fixture.server("sibling"));
        }
    }
}
