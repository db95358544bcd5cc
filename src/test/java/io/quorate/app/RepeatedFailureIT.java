package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.observe.readmodel.BlockedRecovery;
import io.quorate.demo.sandbox.ReplicaSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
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
                    .promotedServer();
            fixture.awaitHealthy(newPrimary, 2);

            newPrimary.kill();

            FailoverFixture.awaitThat("the second recovery is refused")
                    .until(() -> !fixture.node()
                            .readModel()
                            .view()
                            .blockedRecoveries(Instant.now())
                            .isEmpty());
            fixture.awaitDiagnosis(newPrimary, "DeadMaster", "replicas confirm the failure");
            fixture.awaitLogged("DeadMaster of " + newPrimary.key() + " is not recovered", "promoted by recovery");
            fixture.awaitProbeRounds(1);
            BlockedRecovery blockedRecovery = fixture.node()
                    .readModel()
                    .view()
                    .blockedRecoveries(Instant.now())
                    .get(0);
            assertThat(blockedRecovery.failedServer()).isEqualTo(newPrimary.key());
            assertThat(blockedRecovery.blockingRecoveryId()).isEqualTo(firstFailover.id());
            assertThat(fixture.recoveries()).hasSize(1);

            fixture.operator().acknowledgeAllRecoveries();
            RecoveryRecord secondFailover = fixture.awaitRecovery(2);
            List<SandboxServer> remainingReplicas = otherReplicas(newPrimary, fixture);
            fixture.assertThatRecovery(secondFailover)
                    .isRecordedAs(newPrimary.key(), "DeadMaster")
                    .replicatesTo(remainingReplicas);
        }
    }

    /** The node's last probe of the new primary may be from before the promotion and still show it as a replica. */
    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.RepeatedFailureTest
    void aServerThatHangsRightAfterItsPromotionIsReplacedToo() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0, builder -> builder.replicas(3), Map.of("PrimaryStallSeconds", 0))) {
            SandboxServer newPrimary = fixture.server("replica1");
            fixture.setPromotionRule("replica1", PromotionRule.PREFER);
            fixture.primary().kill();
            List<SandboxServer> remainingReplicas = otherReplicas(newPrimary, fixture);
            FailoverFixture.awaitThat("the other replicas replicate from " + newPrimary)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> remainingReplicas.stream().allMatch(server -> replicatesFrom(server, newPrimary)));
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
                builder -> builder.replica(ReplicaSpec.named("best").behindStallableLink())
                        .replicas(2),
                Map.of("PrimaryStallSeconds", 0))) {
            SandboxServer newPrimary = fixture.server("best");
            fixture.setPromotionRule("best", PromotionRule.PREFER);
            newPrimary.link().orElseThrow().slowBy(Duration.ofMillis(150));
            fixture.primary().kill();
            FailoverFixture.awaitThat(newPrimary + " is promoted")
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> fixture.recoveries().stream()
                            .flatMap(recovery -> fixture.steps(recovery).stream())
                            .anyMatch(step -> step.startsWith(newPrimary.key() + " is promoted")));
            assertReplacedWhenItHangs(newPrimary, fixture);
        }
    }

    /** Pauses the promoted server, acknowledges the first recovery, and asserts that a second failover replaces it. */
    private static void assertReplacedWhenItHangs(SandboxServer promotedServer, FailoverFixture fixture) {
        promotedServer.pause();
        try {
            RecoveryRecord firstFailover = fixture.awaitRecovery();
            assertThat(firstFailover.successor()).contains(promotedServer.key());
            fixture.operator().acknowledgeAllRecoveries();
            RecoveryRecord secondFailover = fixture.awaitRecovery(2);
            fixture.assertThatRecovery(secondFailover)
                    .isRecordedAs(promotedServer.key(), "DeadMaster")
                    .replicatesTo(otherReplicas(promotedServer, fixture));
        } finally {
            promotedServer.resume();
        }
    }

    private static List<SandboxServer> otherReplicas(SandboxServer promotedServer, FailoverFixture fixture) {
        return fixture.servers().replicas().stream()
                .filter(server -> !server.equals(promotedServer))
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
            SandboxServer promotedServer = fixture.assertThatRecovery(recovery)
                    .replicatesToAllReplicas()
                    .promotedServer();
            List<String> steps = fixture.steps(recovery);

            fixture.node().restart();
            fixture.assertNotLogged("recovery steps not recorded");

            assertThat(fixture.recoveries()).containsExactly(recovery);
            assertThat(fixture.steps(recovery)).containsExactlyElementsOf(steps);
            fixture.awaitHealthy(promotedServer, 1);
            fixture.assertThatRecovery(recovery).hasDowntimed(fixture.primary());
            assertThat(fixture.recoveries()).hasSize(1);
        }
    }
}
