package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static io.quorate.demo.sandbox.ServerDistribution.MARIADB_11_4;
import static io.quorate.demo.sandbox.ServerDistribution.MYSQL_8_4;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.Instance;
import io.quorate.model.LastKnownServer;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The node detects and repairs replication settings and state that a server restart has changed. */
class RestartedServersIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(100);

    @Test
    void restoresWritabilitySemiSyncAndEventsAfterEachOfTwoCrashes() {
        try (FailoverFixture fixture = FailoverFixture.start(
                MARIADB_11_4,
                builder -> builder.replicas(1)
                        .with("rpl_semi_sync_slave_enabled=ON")
                        .primary(spec -> spec.with("read-only=ON")),
                Map.of("FailureConfirmationSeconds", 300, "InstancePollSeconds", 1))) {
            SandboxServer primary = fixture.primary();
            SandboxServer replica = fixture.server("replica1");
            fixture.load().stop();
            // Only a forced reconnect can bring the replica back within the test.
            replica.replication().retryEvery(Duration.ofHours(1));
            primary.execute(
                    "SET GLOBAL read_only = 0",
                    "CREATE TABLE app.later (id INT)",
                    "CREATE EVENT app.tidy ON SCHEDULE EVERY 1 DAY STARTS NOW() + INTERVAL 1 DAY DO DELETE FROM app.later",
                    "SET GLOBAL event_scheduler = ON",
                    "SET GLOBAL rpl_semi_sync_master_timeout = 3600000",
                    "SET GLOBAL rpl_semi_sync_master_wait_point = AFTER_SYNC",
                    "SET GLOBAL rpl_semi_sync_master_enabled = 1",
                    // MariaDB requires the SUPER privilege to start the event scheduler.
                    "GRANT SUPER ON *.* TO quorate");
            awaitRecordedSemiSync(fixture);
            fixture.node().restart(Map.of("RecoverNonWriteableMaster", true));
            fixture.awaitHealthy(primary, 1);

            for (int crash = 1; crash <= 2; crash++) {
                primary.kill();
                primary.start();

                awaitThat("the primary is writable after crash " + crash)
                        .until(() -> primary.queryOne("SELECT @@read_only").equals(Optional.of("0")));
                assertThat(primary.queryOne("SELECT CONCAT_WS(' ', @@rpl_semi_sync_master_enabled,"
                                + " @@rpl_semi_sync_master_timeout, @@rpl_semi_sync_master_wait_point)"))
                        .contains("ON 3600000 AFTER_SYNC");
                RecoveryRecord recovery = fixture.awaitRecovery(crash);
                assertThat(recovery.kind()).isEqualTo(RecoveryKind.WRITABILITY);
                assertThat(recovery.result().orElseThrow().errors()).isEmpty();
                assertThat(primary.queryOne("SELECT @@event_scheduler")).contains("ON");
                primary.execute("INSERT INTO app.later VALUES (" + crash + ")");
                assertThat(primary.queryColumn("SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_master_yes_tx'", "Value"))
                        .contains("1");
                SandboxTopology.awaitCaughtUp(replica, primary, TIMEOUT);
            }
            awaitThat("the primary has no tags left")
                    .until(() -> ReservedTags.view(fixture.member(primary).annotations())
                            .isEmpty());
        }
    }

    @Test
    void semiSyncLostInAPrimaryRestartIsReportedAndRestoredEvenAfterANodeRestart() {
        try (FailoverFixture fixture = FailoverFixture.start(
                MYSQL_8_4,
                builder -> builder.replicas(1).with(LosslessSemiSync.options(MYSQL_8_4)),
                Map.of("FailureConfirmationSeconds", 300, "InstancePollSeconds", 1))) {
            SandboxServer primary = fixture.primary();
            fixture.load().stop();
            LosslessSemiSync.setSourceEnabled(primary, true);
            awaitRecordedSemiSync(fixture);

            primary.kill();
            primary.start();

            fixture.awaitDiagnosis(primary, "MasterRoleNotRestored", "");
            awaitThat("the last known state of the primary shows semi-sync disabled")
                    .until(() -> !lastKnownStateOfPrimary(fixture)
                            .profile()
                            .semiSync()
                            .sourceEnabled());
            assertThat(LosslessSemiSync.isSourceEnabled(primary)).isFalse();

            fixture.node().restart(Map.of("RecoverNonWriteableMaster", true));

            assertThat(fixture.awaitRecovery().result().orElseThrow().errors()).isEmpty();
            assertThat(LosslessSemiSync.isSourceEnabled(primary)).isTrue();
        }
    }

    @Test
    void reportsAndUnblocksAnApplierThatWaitsForSemiSyncAcknowledgements() {
        assertApplierIsUnblocked(MYSQL_8_4);
    }

    @Test
    @Tag("long")
    void unblocksAnApplierThatWaitsForSemiSyncOnMariaDb() {
        assertApplierIsUnblocked(MARIADB_11_4);
    }

    private static void assertApplierIsUnblocked(ServerDistribution version) {
        try (FailoverFixture fixture = FailoverFixture.start(
                version,
                builder -> builder.replicas(1).with(LosslessSemiSync.options(version)),
                Map.of("InstancePollSeconds", 1, "StuckReplicaSeconds", 2))) {
            SandboxServer replica = fixture.server("replica1");
            fixture.operator().command("disable-global-recoveries");
            LosslessSemiSync.setSourceEnabled(replica, true);
            fixture.awaitMoreRows(20);

            fixture.awaitDiagnosis(replica, "ReplicaWaitsForSemiSync", "");
            awaitThat("the evidence includes the stalled applier")
                    .until(() -> fixture.diagnoses().stream()
                            .filter(diagnosis -> diagnosis.key().equals(replica.key()))
                            .anyMatch(diagnosis -> diagnosis.evidence().size() > 1));
            assertThat(LosslessSemiSync.isSourceEnabled(replica)).isTrue();

            fixture.operator().command("enable-global-recoveries");

            awaitThat("source-side semi-sync is off").until(() -> !LosslessSemiSync.isSourceEnabled(replica));
            fixture.load().stop();
            SandboxTopology.awaitCaughtUp(replica, fixture.primary(), TIMEOUT);
        }
    }

    @Test
    void failsOverWhenTheReplicasHaveExhaustedTheirConnectionRetries() {
        assertFailsOverAfterRetriesAreExhausted(MYSQL_8_4, "Replica_IO_Running");
    }

    @Test
    @Tag("long")
    void failsOverWhenMariaDbReplicasHaveExhaustedTheirConnectionRetries() {
        assertFailsOverAfterRetriesAreExhausted(MARIADB_11_4, "Slave_IO_Running", "master-retry-count=3");
    }

    private static void assertFailsOverAfterRetriesAreExhausted(
            ServerDistribution version, String ioColumn, String... options) {
        try (FailoverFixture fixture = FailoverFixture.start(
                version, builder -> builder.replicas(2).with(options), Map.of("InstancePollSeconds", 1))) {
            fixture.servers()
                    .replicas()
                    .forEach(replica -> replica.replication().retryEvery(Duration.ofSeconds(1)));
            fixture.awaitMoreRows(5);
            fixture.load().stop();
            fixture.servers().awaitCaughtUp(TIMEOUT);
            fixture.awaitHealthy(fixture.primary(), 2);
            fixture.operator().command("disable-global-recoveries");

            fixture.primary().kill();
            for (SandboxServer replica : fixture.servers().replicas()) {
                awaitThat(replica + " has used up its retries")
                        .until(() -> replica.replication().status(ioColumn).equals(Optional.of("No")));
            }
            fixture.node().restart();
            fixture.operator().command("enable-global-recoveries");

            fixture.assertThatRecovery(fixture.awaitRecovery())
                    .replicatesToAllReplicas()
                    .hasRowsUpTo(fixture.load().lastAcknowledgedRow());
        }
    }

    @ParameterizedTest
    @Tag("long")
    @EnumSource(names = {"MYSQL_5_7", "MYSQL_8_4", "MARIADB_11_4"})
    void afterASourceRestartOnlyAReplicaWithAnErrorIsDiagnosedAsStuck(ServerDistribution version) {
        try (FailoverFixture fixture = FailoverFixture.start(
                version,
                builder -> builder.replicas(1),
                Map.of("FailureConfirmationSeconds", 300, "InstancePollSeconds", 1, "StuckReplicaSeconds", 3))) {
            SandboxServer primary = fixture.primary();
            SandboxServer replica = fixture.server("replica1");
            fixture.awaitMoreRows(5);
            fixture.load().stop();
            fixture.servers().awaitCaughtUp(TIMEOUT);
            primary.restart();
            SandboxTopology.awaitReplicating(replica, TIMEOUT);
            primary.execute("FLUSH BINARY LOGS");
            fixture.awaitProbeRounds(7);
            assertThat(fixture.diagnoses())
                    .noneMatch(diagnosis -> diagnosis.key().equals(replica.key()));

            primary.execute(
                    "SET sql_log_bin = 0",
                    "CREATE TABLE app.unlogged (id INT)",
                    "SET sql_log_bin = 1",
                    "INSERT INTO app.unlogged VALUES (1)");

            fixture.awaitDiagnosis(replica, "StuckReplica", "");
            assertThat(fixture.diagnoses())
                    .filteredOn(diagnosis -> diagnosis.key().equals(replica.key()))
                    .flatExtracting(Diagnosis::evidence)
                    .anyMatch(evidence -> evidence.toString().contains("1146"));
        }
    }

    private static void awaitRecordedSemiSync(FailoverFixture fixture) {
        awaitThat("the node has recorded the primary's semi-sync settings")
                .ignoreExceptions()
                .until(() ->
                        lastKnownStateOfPrimary(fixture).profile().semiSync().sourceEnabled()
                                && fixture.member(fixture.primary())
                                        .instance()
                                        .filter(Instance::isReadOnly)
                                        .isEmpty());
    }

    private static LastKnownServer lastKnownStateOfPrimary(FailoverFixture fixture) {
        return Optional.ofNullable(fixture.node()
                        .readModel()
                        .state()
                        .fleet()
                        .lastKnown()
                        .get(fixture.primary().key()))
                .orElseThrow();
    }
}
