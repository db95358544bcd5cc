package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import io.quorate.readmodel.BlockedRecovery;
import io.quorate.sandbox.ReplicaSpec;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.ServerDistribution;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what follows a failover: a second failure, or a restart of the node. */
class RepeatedFailureIT {

    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.RepeatedFailureTest
    void aSecondFailoverIsBlockedUntilTheFirstIsAcknowledged() {
        try (FailoverFixture fixture =
                FailoverFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(3))) {
            fixture.primary().kill();
            RecoveryRecord firstFailover = fixture.awaitRecovery();
            SandboxServer newPrimary = fixture.assertThatRecovery(firstFailover)
                    .replicatesToAllReplicas()
                    .promoted();
            fixture.awaitHealthy(newPrimary, 2);

            newPrimary.kill();

            FailoverFixture.waiting("the second recovery is refused")
                    .until(() -> !fixture.node()
                            .readModel()
                            .view()
                            .blockedRecoveries(Instant.now())
                            .isEmpty());
            fixture.awaitDiagnosis(newPrimary, "DeadMaster", "replicas confirm the failure");
            fixture.awaitLogged("DeadMaster of " + newPrimary.key() + " is not recovered", "promoted by recovery");
            fixture.awaitProbeRounds(1);
            BlockedRecovery blocked = fixture.node()
                    .readModel()
                    .view()
                    .blockedRecoveries(Instant.now())
                    .get(0);
            assertThat(blocked.failed()).isEqualTo(newPrimary.key());
            assertThat(blocked.blockingRecoveryId()).isEqualTo(firstFailover.id());
            assertThat(fixture.recoveries()).hasSize(1);

            fixture.operator().acknowledgeAllRecoveries();
            RecoveryRecord secondFailover = fixture.awaitRecovery(2);
            List<SandboxServer> remaining = otherReplicas(newPrimary, fixture);
            fixture.assertThatRecovery(secondFailover)
                    .isRecordedAs(newPrimary.key(), "DeadMaster")
                    .replicatesTo(remaining);
        }
    }

    /** The node may not yet have probed the new primary since its source was removed. */
    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.RepeatedFailureTest
    void aServerThatHangsRightAfterItsPromotionIsReplacedToo() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0, builder -> builder.replicas(3), Map.of("PrimaryStallSeconds", 0))) {
            SandboxServer newPrimary = fixture.server("replica1");
            fixture.setPromotionRule("replica1", PromotionRule.PREFER);
            fixture.primary().kill();
            List<SandboxServer> remaining = otherReplicas(newPrimary, fixture);
            FailoverFixture.waiting("the other replicas replicate from " + newPrimary)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> remaining.stream().allMatch(server -> replicatesFrom(server, newPrimary)));
            assertReplacedWhenItHangs(newPrimary, fixture);
        }
    }

    /**
     * The slow link lets the test pause the new primary while the recovery is still reading its binlog coordinates,
     * before any replica has connected.
     */
    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.RepeatedFailureTest
    void aNewPrimaryThatHangsBeforeAnyReplicaConnectsIsReplaced() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder ->
                        builder.replica(ReplicaSpec.named("best").behindLink()).replicas(2),
                Map.of("PrimaryStallSeconds", 0))) {
            SandboxServer newPrimary = fixture.server("best");
            fixture.setPromotionRule("best", PromotionRule.PREFER);
            newPrimary.link().orElseThrow().slowBy(Duration.ofMillis(150));
            fixture.primary().kill();
            FailoverFixture.waiting(newPrimary + " is promoted")
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> fixture.recoveries().stream()
                            .flatMap(recovery -> fixture.steps(recovery).stream())
                            .anyMatch(step -> step.startsWith(newPrimary.key() + " is promoted")));
            assertReplacedWhenItHangs(newPrimary, fixture);
        }
    }

    /** Pauses the promoted server, acknowledges the first recovery, and asserts that a second failover replaces it. */
    private static void assertReplacedWhenItHangs(SandboxServer promoted, FailoverFixture fixture) {
        promoted.pause();
        try {
            RecoveryRecord firstFailover = fixture.awaitRecovery();
            assertThat(firstFailover.successor()).contains(promoted.key());
            fixture.operator().acknowledgeAllRecoveries();
            RecoveryRecord secondFailover = fixture.awaitRecovery(2);
            fixture.assertThatRecovery(secondFailover)
                    .isRecordedAs(promoted.key(), "DeadMaster")
                    .replicatesTo(otherReplicas(promoted, fixture));
        } finally {
            promoted.resume();
        }
    }

    private static List<SandboxServer> otherReplicas(SandboxServer promoted, FailoverFixture fixture) {
        return fixture.servers().replicas().stream()
                .filter(server -> server != promoted)
                .toList();
    }

    private static boolean replicatesFrom(SandboxServer replica, SandboxServer source) {
        return replica.replication().isRunning()
                && replica.replication().source().equals(Optional.of(source.key()));
    }

    @Test
    void aRestartedNodeKnowsItsServersAndItsHistory() {
        try (FailoverFixture fixture =
                FailoverFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(2))) {
            fixture.primary().kill();
            RecoveryRecord recovery = fixture.awaitHooksFinished(fixture.awaitRecovery());
            SandboxServer promoted = fixture.assertThatRecovery(recovery)
                    .replicatesToAllReplicas()
                    .promoted();
            List<String> steps = fixture.steps(recovery);

            fixture.node().restart();
            fixture.assertNotLogged("recovery steps not recorded");

            assertThat(fixture.recoveries()).containsExactly(recovery);
            assertThat(fixture.steps(recovery)).containsExactlyElementsOf(steps);
            fixture.awaitHealthy(promoted, 1);
            fixture.assertThatRecovery(recovery).hasDowntimed(fixture.primary());
            assertThat(fixture.recoveries()).hasSize(1);
        }
    }
}
