package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.ReplicaSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.RecoveryRecord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Servers restart, stall or block while a failover is running. */
class DuringRecoveryIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    /** The replicas reconnect to the primary before the hook lets the recovery continue. */
    @EachVersion
    @Tag("long") // Also covered in the simulation by sim.cases.DuringRecoveryTest
    void thePrimaryKeepsItsRoleIfItRestartsWhileHooksRun(ServerDistribution distribution) {
        HookGate gate = new HookGate(folder);
        Path hookOutput = folder.resolve("hook-output");
        try (FailoverFixture fixture = FailoverFixture.start(
                        distribution,
                        builder -> builder.replicas(2),
                        Map.of(
                                "PreFailoverProcesses", List.of(gate.command()),
                                "PostUnsuccessfulFailoverProcesses", List.of("touch " + hookOutput)));
                SplitBrainMonitor monitor =
                        SplitBrainMonitor.start(fixture.servers().servers())) {
            fixture.awaitMoreRows(20);
            fixture.load().stop();
            fixture.servers().awaitCaughtUp(TIMEOUT);
            SandboxServer primary = fixture.primary();
            primary.kill();
            gate.awaitStarted();

            primary.start();
            fixture.servers()
                    .replicas()
                    .forEach(replica -> replica.replication().reconnect());
            fixture.servers()
                    .replicas()
                    .forEach(replica -> FailoverFixture.awaitThat(replica + " is connected again")
                            .until(() -> replica.replication().isRunning()));
            gate.open();

            RecoveryRecord recovery = fixture.awaitRecovery();
            assertThat(monitor.splitBrains()).isEmpty();
            assertPrimaryKeptItsRole(fixture, recovery, "the primary came back before anything was done");
            FailoverFixture.awaitThat("PostUnsuccessfulFailoverProcesses has run")
                    .until(() -> Files.exists(hookOutput));
            assertThat(recovery.result().orElseThrow().participants()).isEmpty();
        }
    }

    /** The recovery has stopped the I/O threads and is waiting for a replica that a table lock blocks. */
    @EachVersion
    void thePrimaryKeepsItsRoleIfItRestartsWhileTheIoThreadsAreStopped(ServerDistribution distribution)
            throws SQLException {
        HookGate gate = new HookGate(folder);
        try (FailoverFixture fixture = FailoverFixture.start(
                        distribution,
                        builder -> builder.replicas(2),
                        Map.of("PreFailoverProcesses", List.of(gate.command())));
                SplitBrainMonitor monitor =
                        SplitBrainMonitor.start(fixture.servers().servers())) {
            SandboxServer mostAdvancedReplica = fixture.server("replica2");
            FailoverFixture.stopIoThread(fixture.server("replica1"));
            SandboxServer primary = fixture.primary();
            RecoveryRecord recovery;
            try (Connection lockHolder = mostAdvancedReplica.connect();
                    Statement statement = lockHolder.createStatement()) {
                receiveWithoutApplying(fixture, mostAdvancedReplica, statement);
                primary.kill();
                fixture.server("replica1").replication().start();
                gate.awaitStarted();
                gate.open();
                awaitIoThreadStopped(mostAdvancedReplica);
                primary.start();

                recovery = fixture.awaitRecovery();
            }

            assertThat(monitor.splitBrains()).isEmpty();
            assertPrimaryKeptItsRole(
                    fixture, recovery, "the primary came back while the replicas' I/O threads were stopped");
        }
    }

    private static void assertPrimaryKeptItsRole(FailoverFixture fixture, RecoveryRecord recovery, String reason) {
        assertThat(recovery.successor()).isEmpty();
        assertThat(recovery.result().orElseThrow().errors())
                .as("%s", fixture.steps(recovery))
                .anySatisfy(error -> assertThat(error).contains(reason));
        fixture.assertReplicasUntouched();
        fixture.servers()
                .replicas()
                .forEach(replica -> FailoverFixture.awaitThat(replica + " replicates from the restarted primary")
                        .until(() -> replica.replication().isRunning()));
        assertThat(fixture.writableServers()).containsExactly(fixture.primary());
    }

    /** The replica's new rows stay unapplied in its relay log until the statement's connection is closed. */
    private static void receiveWithoutApplying(FailoverFixture fixture, SandboxServer replica, Statement lockStatement)
            throws SQLException {
        lockStatement.execute("LOCK TABLES " + WriteLoad.TABLE + " READ");
        fixture.awaitMoreRows(30);
        fixture.load().stop();
        FailoverFixture.awaitThat("the rows are received")
                .until(() -> ServerInspector.of(replica)
                        .receivedGtids()
                        .contains(ServerInspector.of(fixture.primary()).executedGtids()));
    }

    private static void awaitIoThreadStopped(SandboxServer replica) {
        FailoverFixture.awaitThat("the recovery has stopped the replica's I/O thread")
                .until(() -> {
                    String column = replica.distribution().isMariaDb() ? "Slave_IO_Running" : "Replica_IO_Running";
                    return replica.replication().status(column).equals(Optional.of("No"));
                });
    }

    /** The stalled replica is recorded as lost. */
    @EachVersion
    void promotesAnotherReplicaWhenTheLinkToTheBestCandidateStalls(ServerDistribution distribution) {
        HookGate gate = new HookGate(folder);
        try (FailoverFixture fixture = FailoverFixture.start(
                distribution,
                builder -> builder.replica(ReplicaSpec.named("best").behindStallableLink())
                        .replicas(2),
                Map.of("PreFailoverProcesses", List.of(gate.command())))) {
            SandboxServer bestCandidate = fixture.server("best");
            List<SandboxServer> otherReplicas = List.of(fixture.server("replica2"), fixture.server("replica3"));
            otherReplicas.forEach(FailoverFixture::stopIoThread);
            fixture.awaitMoreRows(20);
            fixture.load().stop();
            SandboxTopology.awaitCaughtUp(bestCandidate, fixture.primary(), TIMEOUT);
            fixture.primary().kill();
            otherReplicas.forEach(replica -> replica.replication().start());
            gate.awaitStarted();

            bestCandidate.link().orElseThrow().stall();
            gate.open();

            RecoveryRecord recovery = fixture.awaitRecovery();
            assertThat(recovery.result().orElseThrow().lostReplicas()).contains(bestCandidate.key());
            fixture.assertThatRecovery(recovery)
                    .replicatesTo(otherReplicas)
                    .hasDowntimed(fixture.primary(), bestCandidate);
        }
    }

    /** A table lock temporarily keeps the most advanced replica from applying the rows. */
    @EachVersion
    void rowsThatOnlyOneReplicaReceivedAreAppliedBeforeThePromotion(ServerDistribution distribution)
            throws SQLException {
        HookGate gate = new HookGate(folder);
        try (FailoverFixture fixture = FailoverFixture.start(
                distribution,
                builder -> builder.replicas(3),
                Map.of("PreFailoverProcesses", List.of(gate.command())))) {
            SandboxServer mostAdvancedReplica = fixture.server("replica2");
            List<SandboxServer> otherReplicas = List.of(fixture.server("replica1"), fixture.server("replica3"));
            otherReplicas.forEach(FailoverFixture::stopIoThread);
            try (Connection lockHolder = mostAdvancedReplica.connect();
                    Statement statement = lockHolder.createStatement()) {
                receiveWithoutApplying(fixture, mostAdvancedReplica, statement);
                fixture.primary().kill();
                otherReplicas.forEach(replica -> replica.replication().start());
                gate.awaitStarted();
                gate.open();
                awaitIoThreadStopped(mostAdvancedReplica);
                assertThat(fixture.writableServers()).isEmpty();
            }

            RecoveryRecord recovery = fixture.awaitRecovery();
            fixture.assertThatRecovery(recovery)
                    .hasRowsUpTo(fixture.load().lastAcknowledgedRow())
                    .replicatesToAllReplicas();
        }
    }
}
