package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.app.FailingDisk.Fault;
import io.quorate.cli.InProcessClient;
import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real volumes that fill up, freeze or become read-only, under the recommended configuration and four writers. */
class FailingDiskIT {

    @Test
    void replacesAPrimaryWithAFullDisk() {
        replacesAPrimaryWhoseDiskFails(ServerDistribution.MYSQL_8_4, Fault.FULL_LOGS);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({
        "MYSQL_8_4, FULL",
        "MYSQL_8_4, FULL_DATA",
        "MYSQL_8_4, READ_ONLY",
        "MARIADB_11_4, FULL",
        "MARIADB_11_4, FULL_LOGS",
        "MARIADB_11_4, FULL_DATA"
    })
    void replacesAPrimaryWhoseDiskFails(ServerDistribution distribution, Fault fault) {
        try (FailingDisk disk = FailingDisk.start(distribution, "primary", fault, Map.of())) {
            disk.failAndAwaitFailover();
        }
    }

    /** The fence ends the wait for space, and MariaDB keeps the GTIDs of the commits that fail. */
    @Tag("long")
    @Test
    void theAdvisedRebuildNeedsNoExportOfCommitsThatWereNeverLogged(@TempDir Path exports) {
        Map<String, ?> settings = Map.of(
                "ErrantTransactionsDirectory",
                exports.toString(),
                "CopyProcesses",
                List.of("touch " + exports.resolve("copied") + "; false"));
        try (FailingDisk disk =
                FailingDisk.start(ServerDistribution.MARIADB_10_11, "primary", Fault.FULL_LOGS, settings)) {
            disk.fail();
            disk.assertOldPrimaryAcknowledgesNothingMore(disk.awaitSuccessor());
            disk.awaitFinding("unacknowledged_transactions", "info");
            disk.repair();
            disk.fixture.cluster.awaitRejoinRefused(disk.primary);

            InProcessClient.Result rebuild = new InProcessClient(
                            disk.fixture.cluster.operator().uri())
                    .run("rebuild " + disk.primary.key() + " --erase --yes");

            FailoverFixture.awaitThat("the copy hook runs: " + rebuild.output())
                    .until(() -> Files.exists(exports.resolve("copied")));
        }
    }

    @Tag("long")
    @Test
    void aRestartDropsTheGtidsOfThoseCommitsAndTheServerRejoins() {
        try (FailingDisk disk =
                FailingDisk.start(ServerDistribution.MARIADB_10_11, "primary", Fault.FULL_LOGS, Map.of())) {
            // The log can hold the first commits of a group whole, and a restart keeps those.
            disk.fixture.writers.keepOnlyOne();
            disk.fail();
            SandboxServer successor = disk.awaitSuccessor();
            disk.awaitFinding("unacknowledged_transactions", "info");
            disk.primary.kill();
            disk.repair();

            disk.primary.start();
            disk.primary.execute("SET GLOBAL innodb_flush_log_at_trx_commit = 1");

            disk.fixture.awaitAsserted(
                    "the server rejoins",
                    () -> assertThat(disk.primary.replication().isRunning()).isTrue());
            String checksum = "CHECKSUM TABLE shop.orders";
            disk.fixture.awaitAsserted(
                    "the tables are equal",
                    () -> assertThat(disk.primary.queryColumn(checksum, "Checksum"))
                            .isEqualTo(successor.queryColumn(checksum, "Checksum")));
        }
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"MYSQL_8_4", "MARIADB_11_4"})
    void aBriefStallOfTheDiskCausesNoFailover(ServerDistribution distribution) {
        try (FailingDisk disk = FailingDisk.start(distribution, "primary", Fault.FROZEN, Map.of())) {
            disk.fail();
            disk.awaitFinding("primary_cannot_write", "critical");
            disk.assertNoRecoveryDuring(
                    Duration.ofSeconds(5),
                    () -> assertThat(disk.criticalCodes()).isNotEmpty());

            disk.repair();
            disk.fixture.awaitMoreRows();
        }
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"MYSQL_8_4", "MARIADB_11_4"})
    void fullTablesAreCriticalButNotReplacedWhileAHeartbeatCommits(ServerDistribution distribution) {
        try (FailingDisk disk = FailingDisk.start(distribution, "primary", Fault.FULL_DATA, Map.of())) {
            disk.primary.execute("CREATE TABLE shop.heartbeat (beat INT)", "INSERT INTO shop.heartbeat VALUES (0)");
            disk.fail();
            disk.assertNoRecoveryDuring(
                    Duration.ofSeconds(45), () -> disk.primary.execute("UPDATE shop.heartbeat SET beat = beat + 1"));

            assertThat(disk.criticalCodes()).contains("primary_cannot_write");
        }
    }

    /** Without the write probe, MariaDB does not show why the inserts fail. */
    @Tag("long")
    @Test
    void reportsFailingInsertsAndTheAdvisedFailoverEndsThem() {
        try (FailingDisk disk = FailingDisk.start(
                ServerDistribution.MARIADB_11_4, "primary", Fault.FULL_DATA, Map.of("WriteProbeSeconds", 0))) {
            DurabilityFixture fixture = disk.fixture;
            disk.fail();
            disk.awaitFinding("writes_impaired", "warning");
            assertThat(fixture.cluster.recoveries()).isEmpty();

            InProcessClient client =
                    new InProcessClient(fixture.cluster.operator().uri());
            InProcessClient.Result takeover = client.run("takeover " + disk.primary.key());
            assertThat(takeover.exitCode()).isOne();
            assertThat(takeover.output()).contains("force-master-failover");
            InProcessClient.Result failover = client.run("force-master-failover " + disk.primary.key());

            assertThat(failover.exitCode()).as(failover.output()).isZero();
            SandboxServer successor = disk.awaitSuccessor();
            disk.assertOldPrimaryAcknowledgesNothingMore(successor);
            fixture.writers.connectTo(successor);
            fixture.awaitMoreRows();
            assertThat(fixture.findings().findValuesAsText("code")).doesNotContain("writes_impaired");
        }
    }

    @Tag("long")
    @Test
    void aFullMemoryTableIsNoOutage() throws InterruptedException {
        try (FailingDisk disk = FailingDisk.start(ServerDistribution.MYSQL_8_4, "", Fault.FULL_LOGS, Map.of())) {
            disk.primary.execute(
                    "CREATE TABLE shop.cache (text CHAR(255)) ENGINE = MEMORY MAX_ROWS = 1",
                    "CREATE TABLE shop.digits AS SELECT 1 AS digit UNION SELECT 2 UNION SELECT 3");
            String overflow = "INSERT INTO shop.cache SELECT 'x' FROM shop.digits a, shop.digits b, shop.digits c,"
                    + " shop.digits d, shop.digits e, shop.digits f";
            for (int i = 0; i < 60; i++) {
                assertThatThrownBy(() -> disk.primary.execute("SET sql_log_bin = 0", overflow))
                        .hasMessageContaining("'cache' is full");
                // Only a rollback makes the probe look for full tables.
                disk.primary.execute("BEGIN", "SELECT * FROM shop.digits", "ROLLBACK");
                assertThat(disk.criticalCodes()).isEmpty();
                Thread.sleep(200);
            }
        }
    }

    /** The hook runs after the replicas have been stopped, and before the promotion. */
    @Tag("long")
    @ParameterizedTest
    @CsvSource({"MYSQL_8_4", "MARIADB_11_4"})
    void losesNothingIfTheDiskRecoversDuringTheFailover(ServerDistribution distribution, @TempDir Path folder)
            throws SQLException {
        HookGate gate = new HookGate(folder);
        // MariaDB 11.4 does not resume a write to its binary log when space is freed.
        Fault fault = distribution.isMariaDb() ? Fault.FULL_DATA : Fault.FULL_LOGS;
        try (FailingDisk disk = FailingDisk.start(
                        distribution, "primary", fault, Map.of("FencingProcesses", List.of(gate.command())));
                Connection connection = disk.primary.connect();
                Statement holder = connection.createStatement()) {
            // The lock keeps the failover from setting read_only.
            holder.execute("CREATE TABLE shop.stock (id INT)");
            holder.execute("LOCK TABLES shop.stock WRITE");
            disk.fail();
            gate.awaitStarted();

            disk.repair();
            disk.fixture.awaitAsserted(
                    "a commit waits, or offline_mode has disconnected the clients",
                    () -> assertThat(disk.fixture.writers.haveAllFailed()
                                    || DurabilityFixture.statusOf(disk.primary, "wait_sessions") > 0)
                            .isTrue());
            gate.open();

            disk.assertOldPrimaryAcknowledgesNothingMore(disk.awaitSuccessor());
        }
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"MYSQL_8_4, FULL", "MYSQL_8_4, FROZEN", "MYSQL_8_4, READ_ONLY", "MARIADB_11_4, FULL"})
    void commitsContinueAndAReplicaWhoseDiskHasFailedIsNotPromoted(ServerDistribution distribution, Fault fault) {
        try (FailingDisk disk = FailingDisk.start(distribution, "replica1", fault, Map.of("StuckReplicaSeconds", 3))) {
            DurabilityFixture fixture = disk.fixture;

            disk.fail();
            fixture.awaitAsserted(
                    "the replica is reported",
                    () -> assertThat(fixture.findings().findValuesAsText("server"))
                            .contains(disk.replicas.get(0).key().toString()));
            fixture.awaitMoreRows();
            fixture.awaitReadyForFailover();
            disk.primary.kill();

            assertThat(disk.awaitSuccessor()).isEqualTo(disk.replicas.get(1));
            fixture.writers.assertAcknowledgedRowsAreOn(disk.replicas.get(1));
        }
    }

    @Tag("long")
    @Test
    void reportsAPrimaryThatHasStoppedLoggingAndPromotesNoReplicaWithoutItsRows() throws IOException {
        try (FailingDisk disk = FailingDisk.start(ServerDistribution.MARIADB_11_4, "", Fault.FULL_LOGS, Map.of())) {
            DurabilityFixture fixture = disk.fixture;
            Files.createDirectory(disk.primary.dataFolder().resolve("binlog.~rec~"));
            assertThatThrownBy(() -> disk.primary.execute("FLUSH LOCAL BINARY LOGS"))
                    .hasMessageContaining("binlog.~rec~");

            fixture.awaitAsserted(
                    "the finding appears",
                    () -> assertThat(disk.criticalCodes()).contains("primary_not_logging"));
            fixture.awaitAsserted(
                    "the replicas are tagged",
                    () -> assertThat(disk.replicas)
                            .allMatch(replica -> ReservedTags.view(
                                            fixture.cluster.member(replica).annotations())
                                    .containsKey("incomplete-data")));
            disk.primary.kill();

            fixture.awaitAsserted(
                    "the failover is blocked",
                    () -> assertThat(disk.criticalCodes()).contains("failover_blocked"));
            assertThat(fixture.cluster.writableServers()).isEmpty();
        }
    }
}
