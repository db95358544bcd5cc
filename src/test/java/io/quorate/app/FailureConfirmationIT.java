package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.model.RecoveryRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;

/** A failover requires a replica that confirms the primary's failure (docs/internals/adr/0003). */
class FailureConfirmationIT {

    private static final int PROBE_ROUNDS = 2;
    private static final Duration OBSERVATION_PERIOD = Duration.ofSeconds(6);

    @EachVersion
    @Tag("long") // Also covered in the simulation by sim.cases.FailureConfirmationTest
    void aDeadPrimaryIsNotReplacedWhenAnOperatorHadStoppedAllReplicas(ServerDistribution distribution) {
        try (FailoverFixture fixture = FailoverFixture.start(distribution, builder -> builder.replicas(2))) {
            fixture.load().stop();
            fixture.servers()
                    .replicas()
                    .forEach(replica ->
                            SandboxTopology.awaitCaughtUp(replica, fixture.primary(), Duration.ofSeconds(60)));
            fixture.stopReplicas(fixture.servers().replicas());

            fixture.primary().kill();

            fixture.awaitDiagnosis(fixture.primary(), "DeadMaster", "No replica confirms the failure: 2 stopped");
            fixture.awaitProbeRounds(PROBE_ROUNDS);
            fixture.awaitFailingFor(fixture.primary(), OBSERVATION_PERIOD);
            fixture.assertNothingWasDone();

            // The same replicas confirm the failure once they try to connect.
            fixture.servers()
                    .replicas()
                    .forEach(replica -> replica.replication().start());
            RecoveryRecord recovery = fixture.awaitRecovery();
            fixture.assertThatRecovery(recovery).replicatesToAllReplicas();
        }
    }

    @EachVersion
    @Tag("long") // Also covered in the simulation by sim.cases.FailureConfirmationTest
    void anUnreachablePrimaryIsNotReplacedWhileAllReplicasAreStopped(ServerDistribution distribution) {
        try (FailoverFixture fixture = FailoverFixture.start(
                distribution,
                builder -> builder.primary(ServerSpec::behindLink).replicas(2),
                Map.of("PrimaryStallSeconds", 0))) {
            fixture.stopReplicas(fixture.servers().replicas());

            fixture.primary().link().orElseThrow().stall();

            fixture.awaitDiagnosis(fixture.primary(), "DeadMaster", "No replica confirms the failure: 2 stopped");
            fixture.awaitProbeRounds(PROBE_ROUNDS);
            fixture.awaitFailingFor(fixture.primary(), OBSERVATION_PERIOD);
            fixture.assertNothingWasDone();
        }
    }

    @EachVersion
    void anUnreachablePrimaryIsNotReplacedWhileItsReplicasStillReplicate(ServerDistribution distribution) {
        try (FailoverFixture fixture = FailoverFixture.start(
                distribution,
                builder -> builder.primary(ServerSpec::behindLink).replicas(2),
                Map.of("PrimaryStallSeconds", 0))) {
            fixture.primary().link().orElseThrow().stallAllExceptAccount("repl");

            fixture.awaitDiagnosis(fixture.primary(), "UnreachableMaster", "");
            fixture.awaitProbeRounds(PROBE_ROUNDS);
            fixture.awaitFailingFor(fixture.primary(), OBSERVATION_PERIOD);
            fixture.assertNothingWasDone();

            long lastRowBefore = fixture.load().lastAcknowledgedRow();
            fixture.awaitMoreRows(10);
            SandboxServer replica = fixture.server("replica1");
            FailoverFixture.awaitThat("the replica still replicates")
                    .until(() -> ServerInspector.of(replica).hasRow(lastRowBefore + 1));
        }
    }

    @EachVersion
    @Tag("long") // Also covered in the simulation by sim.cases.FailureConfirmationTest
    void aDeadPrimaryIsReplacedWhenOneOfItsReplicasHadBeenStopped(ServerDistribution distribution) {
        try (FailoverFixture fixture = FailoverFixture.start(distribution, builder -> builder.replicas(3))) {
            SandboxServer stoppedReplica = fixture.server("replica2");
            fixture.stopReplicas(List.of(stoppedReplica));

            fixture.primary().kill();

            RecoveryRecord recovery = fixture.awaitRecovery();
            List<SandboxServer> otherReplicas = fixture.servers().replicas().stream()
                    .filter(replica -> !replica.equals(stoppedReplica))
                    .toList();
            RecoveryAssertions assertions = fixture.assertThatRecovery(recovery)
                    .isRecordedAs(fixture.primary().key(), "DeadMaster")
                    .replicatesTo(otherReplicas);
            SandboxServer promotedServer = assertions.promotedServer();
            assertThat(promotedServer).isNotEqualTo(stoppedReplica);
            FailoverFixture.awaitThat("the stopped replica is pointed to the new primary")
                    .until(() -> stoppedReplica.replication().source().equals(Optional.of(promotedServer.key())));
            stoppedReplica.replication().start();
            assertions.replicatesToAllReplicas();
        }
    }
}
