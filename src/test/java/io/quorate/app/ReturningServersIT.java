package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static io.quorate.app.FailoverFixture.stopIoThread;
import static io.quorate.app.ThreeServerFixture.assertCode;
import static io.quorate.app.ThreeServerFixture.awaitReceived;
import static io.quorate.app.ThreeServerFixture.hostPortPath;
import static io.quorate.app.ThreeServerFixture.isSuccessful;
import static io.quorate.demo.sandbox.ServerDistribution.MARIADB_11_4;
import static io.quorate.demo.sandbox.ServerDistribution.MYSQL_8_0;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.StallableLink;
import io.quorate.demo.sandbox.TopologyBuilder;
import io.quorate.model.Acknowledgers;
import io.quorate.model.IncompleteData;
import io.quorate.model.RecoveryRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The node notices when a server returns with more or fewer transactions than the rest of its cluster. */
@Tag("long")
class ReturningServersIT {

    /** With these options, MariaDB's crash recovery removes unacknowledged commits from the binary log. */
    private static final String[] TRUNCATE_AFTER_CRASH_OPTIONS = {
        "init-rpl-role=SLAVE", "sync-binlog=1", "innodb-flush-log-at-trx-commit=1"
    };

    // https://github.com/signal18/replication-manager/issues/46
    @Test
    void aMariaDbPrimaryWithUnsentRowsCannotRejoinEvenIfItsSuccessorHasAHigherGtid() {
        try (ThreeServerFixture cluster = ThreeServerFixture.of(
                MARIADB_11_4, builder -> builder.with("gtid-strict-mode=OFF").behindStallableLinks())) {
            cluster.originalPrimary.link().orElseThrow().cut();
            cluster.originalPrimary.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (-1)");
            cluster.originalPrimary.kill();
            SandboxServer promotedServer = cluster.fixture
                    .assertThatRecovery(cluster.fixture.awaitRecovery())
                    .promotedServer();
            cluster.rows.write(promotedServer, 20);
            cluster.originalPrimary.link().orElseThrow().restore();

            assertCode(cluster.startAndRejoin(cluster.originalPrimary), "ERROR");

            assertThat(cluster.originalPrimary.replication().source()).isEmpty();
            assertThat(ServerInspector.of(cluster.originalPrimary).hasRow(-1)).isTrue();
            assertThat(cluster.fixture.writableServers()).containsExactly(promotedServer);
        }
    }

    // https://jira.mariadb.org/browse/MDEV-21117
    @Test
    void aPrimaryThatTruncatedAnUnacknowledgedCommitRejoins() {
        try (ThreeServerFixture cluster =
                ThreeServerFixture.withLosslessSemiSync(MARIADB_11_4, TRUNCATE_AFTER_CRASH_OPTIONS)) {
            CompletableFuture<Boolean> wasAcknowledged = startUnacknowledgedCommit(cluster);
            cluster.originalPrimary.kill();
            cluster.replica1.replication().start();
            cluster.replica2.replication().start();
            SandboxServer promotedServer = cluster.fixture
                    .assertThatRecovery(cluster.fixture.awaitRecovery())
                    .promotedServer();
            cluster.rows.write(promotedServer, 5);

            assertCode(cluster.startAndRejoin(cluster.originalPrimary), "OK");

            cluster.rows.awaitAllPresentOn(cluster.originalPrimary, cluster.replica1, cluster.replica2);
            assertThat(wasAcknowledged.join()).isFalse();
            assertThat(List.of(cluster.originalPrimary, cluster.replica1, cluster.replica2))
                    .noneMatch(server -> ServerInspector.of(server).hasRow(-1));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MARIADB_10_11", "MARIADB_11_4"})
    void aLosslessPrimaryThatTruncatedAcknowledgedCommitsFetchesThemBack(
            ServerDistribution distribution, @TempDir Path earlierData) throws IOException {
        try (ThreeServerFixture cluster =
                ThreeServerFixture.withLosslessDurability(distribution, TRUNCATE_AFTER_CRASH_OPTIONS)) {
            SandboxServer formerPrimary = cluster.originalPrimary;
            // InnoDB then keeps the record of its last commit in memory.
            formerPrimary.execute("SET GLOBAL innodb_flush_log_at_timeout = 2700");
            // On tmpfs, the redo log is mapped into memory and a crash loses nothing, so earlier files stand in for the
            // loss.
            boolean isOnTmpfs =
                    Files.getFileStore(formerPrimary.dataFolder()).type().equals("tmpfs");
            if (isOnTmpfs) {
                formerPrimary.pause();
                copyFiles(formerPrimary.dataFolder(), earlierData);
                formerPrimary.resume();
            }
            cluster.rows.write(formerPrimary, 20);
            SandboxServer successor = cluster.failOver(formerPrimary);
            if (isOnTmpfs) {
                copyFiles(earlierData, formerPrimary.dataFolder());
            }
            cluster.rows.write(successor, 5);
            cluster.fixture.operator().disableRecoveries();
            formerPrimary.start();
            String ownGtid = formerPrimary.queryOne("SELECT @@gtid_binlog_pos").orElseThrow();
            assertThat(successor
                            .queryOne("SELECT @@gtid_binlog_state")
                            .orElseThrow()
                            .split(","))
                    .as("the crash recovery has cut a commit")
                    .doesNotContain(ownGtid);

            cluster.fixture.operator().command("enable-global-recoveries");

            // MariaDB may hold back the fetched events until the next acknowledgement.
            awaitThat("the former primary replicates again").until(() -> {
                cluster.rows.write(successor, 1);
                return formerPrimary
                        .queryOne("SELECT @@gtid_binlog_pos")
                        .orElseThrow()
                        .contains("-" + successor.port() + "-");
            });
            cluster.rows.awaitAllPresentOn(formerPrimary);
            awaitThat("the former primary acknowledges")
                    .until(() -> Acknowledgers.of(cluster.fixture.member(successor))
                            .filter(record -> record.servers().contains(formerPrimary.key()))
                            .isPresent());
            assertThat(ReservedTags.view(cluster.fixture.member(formerPrimary).annotations()))
                    .doesNotContainKey(IncompleteData.TAG);
        }
    }

    private static void copyFiles(Path from, Path to) throws IOException {
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                Path target = to.resolve(from.relativize(file));
                Files.createDirectories(target.getParent());
                Files.copy(file, target, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    // https://github.com/MariaDB/server/pull/3099 (MDEV-33465)
    @Test
    void aPrimaryThatTruncatedAReplicatedCommitIsDiagnosed() {
        try (ThreeServerFixture cluster =
                ThreeServerFixture.withLosslessSemiSync(MARIADB_11_4, TRUNCATE_AFTER_CRASH_OPTIONS)) {
            cluster.fixture.operator().disableRecoveries();
            cluster.replica1.execute("SET GLOBAL rpl_semi_sync_slave_enabled = OFF");
            cluster.replica2.execute("SET GLOBAL rpl_semi_sync_slave_enabled = OFF");
            CompletableFuture<Boolean> wasAcknowledged = startUnacknowledgedCommit(cluster);
            for (SandboxServer replica : List.of(cluster.replica1, cluster.replica2)) {
                replica.replication().start();
                awaitThat(replica + " has the commit")
                        .until(() -> ServerInspector.of(replica).hasRow(-1));
            }
            cluster.originalPrimary.kill();
            assertThat(wasAcknowledged.join()).isFalse();
            // The replicas are stopped while the primary reuses the GTID. They therefore mistake the new transaction
            // for the truncated transaction and report no error.
            cluster.fixture.stopReplicas(List.of(cluster.replica1, cluster.replica2));

            cluster.originalPrimary.start();
            cluster.rows.write(cluster.originalPrimary, 5);
            cluster.replica1.replication().start();
            cluster.replica2.replication().start();

            assertThat(ServerInspector.of(cluster.originalPrimary).hasRow(-1)).isFalse();
            cluster.fixture.awaitDiagnosis(cluster.originalPrimary, "MasterIdentityChanged", "");
        }
    }

    // https://github.com/cybozu-go/moco/issues/813
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void anUnreplicatedCommitInAForcedFailoverIsNotAcknowledgedAndPreventsRejoin(ServerDistribution distribution) {
        try (ThreeServerFixture cluster = ThreeServerFixture.withLosslessSemiSync(distribution)) {
            CompletableFuture<Boolean> wasAcknowledged = startUnacknowledgedCommit(cluster);

            cluster.fixture.operator().command("force-master-failover/" + hostPortPath(cluster.originalPrimary));

            RecoveryRecord recovery = cluster.fixture.awaitRecovery();
            SandboxServer promotedServer =
                    cluster.fixture.server(recovery.successor().orElseThrow());
            cluster.rows.assertAllPresentOn(promotedServer);
            awaitThat("the old primary is read-only").until(cluster.originalPrimary::reportsReadOnly);
            boolean isOnSuccessor = ServerInspector.of(promotedServer).hasRow(-1);
            assertThat(wasAcknowledged.orTimeout(100, TimeUnit.SECONDS).join() && !isOnSuccessor)
                    .as("the commit was acknowledged but is missing on the successor")
                    .isFalse();
            assertCode(
                    cluster.fixture.operator().read("rejoin/" + hostPortPath(cluster.originalPrimary)),
                    isOnSuccessor ? "OK" : "ERROR");
        }
    }

    // https://github.com/signal18/replication-manager/issues/306
    @Test
    void aFailoverToAStaleReplicaAfterAFullOutageIsUnsuccessful() {
        try (ThreeServerFixture cluster = ThreeServerFixture.withLosslessSemiSync(MARIADB_11_4)) {
            cluster.replica2.kill();
            cluster.rows.write(cluster.originalPrimary, 20);
            cluster.rows.awaitAllPresentOn(cluster.replica1);
            cluster.fixture.awaitProbeRounds(3);
            cluster.replica1.kill();
            cluster.originalPrimary.kill();
            cluster.fixture.awaitDiagnosis(cluster.originalPrimary, "DeadMasterAndReplicas", "");

            cluster.replica2.start();

            RecoveryRecord recovery = cluster.fixture.awaitRecovery();
            assertThat(cluster.rows.areAllPresentOn(cluster.replica2)).isFalse();
            assertThat(isSuccessful(recovery))
                    .as("%s", cluster.fixture.steps(recovery))
                    .isFalse();
        }
    }

    // https://github.com/signal18/replication-manager/issues/1696
    @Test
    void aFailoverToAReplicaThatLostItsRelayLogsIsUnsuccessful() {
        try (ThreeServerFixture cluster = ThreeServerFixture.of(MYSQL_8_0)) {
            cluster.replica2.kill();
            cluster.replica1.execute("STOP REPLICA SQL_THREAD");
            cluster.rows.write(cluster.originalPrimary, 20);
            awaitReceived(cluster.replica1, cluster.originalPrimary);
            cluster.fixture.awaitProbeRounds(3);
            cluster.replica1.kill();
            cluster.originalPrimary.kill();
            cluster.fixture.awaitDiagnosis(cluster.originalPrimary, "DeadMasterAndReplicas", "");

            cluster.replica1.start();

            RecoveryRecord recovery = cluster.fixture.awaitRecovery();
            assertThat(cluster.rows.areAllPresentOn(cluster.replica1)).isFalse();
            assertThat(isSuccessful(recovery))
                    .as("%s", cluster.fixture.steps(recovery))
                    .isFalse();
        }
    }

    // https://github.com/signal18/replication-manager/issues/1696, with two servers as in that issue
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recordsTheLossWhenTheOnlyReplicaLosesItsRelayLogs(boolean isSemiSync) {
        try (FailoverFixture fixture = FailoverFixture.start(
                MARIADB_11_4,
                builder -> (isSemiSync ? builder.with(LosslessSemiSync.options(MARIADB_11_4)) : builder).replicas(1),
                Map.of("InstancePollSeconds", 1))) {
            SandboxServer primary = fixture.primary();
            SandboxServer replica = fixture.server("replica1");
            if (isSemiSync) {
                LosslessSemiSync.setSourceEnabled(primary, true);
            }
            NumberedRows rows = NumberedRows.create(fixture);
            rows.write(primary, 1);
            rows.awaitAllPresentOn(replica);
            replica.execute("STOP REPLICA SQL_THREAD");
            rows.write(primary, 20);
            awaitReceived(replica, primary);
            fixture.awaitProbeRounds(3);
            replica.kill();
            primary.kill();
            fixture.awaitDiagnosis(primary, "DeadMasterAndReplicas", "");

            replica.start();

            assertThat(fixture.awaitRecovery().successor()).isEmpty();
            fixture.operator().read("recover/127.0.0.1/" + primary.port() + "/127.0.0.1/" + replica.port());
            RecoveryRecord.Result result = fixture.awaitRecovery(2).result().orElseThrow();
            assertThat(rows.areAllPresentOn(replica)).isFalse();
            assertThat(result.loss().flatMap(RecoveryRecord.Loss::count)).contains(20L);
            assertThat(result.isSuccessful()).isFalse();
        }
    }

    // https://github.com/signal18/replication-manager/issues/145
    @Test
    void aReplicaThatWasDownDuringTheFailoverRejoinsTheSuccessor() {
        try (ThreeServerFixture cluster = ThreeServerFixture.of(MARIADB_11_4)) {
            cluster.replica1.kill();
            cluster.rows.write(cluster.originalPrimary, 5);
            cluster.rows.awaitAllPresentOn(cluster.replica2);
            cluster.rows.write(cluster.failOver(cluster.originalPrimary), 5);

            assertCode(cluster.startAndRejoin(cluster.replica1), "OK");
            assertCode(cluster.startAndRejoin(cluster.originalPrimary), "OK");

            cluster.rows.awaitAllPresentOn(cluster.originalPrimary, cluster.replica1);
            assertThat(cluster.replica1.replication().source()).contains(cluster.replica2.key());
            assertThat(cluster.fixture.writableServers()).containsExactly(cluster.replica2);
        }
    }

    // https://github.com/signal18/replication-manager/issues/345
    @ParameterizedTest
    @EnumSource(names = {"MARIADB_10_11", "MARIADB_11_4", "MARIADB_11_8"})
    void theFirstPrimaryRejoinsAfterTwoFailovers(ServerDistribution distribution) {
        try (ThreeServerFixture cluster = ThreeServerFixture.of(distribution)) {
            SandboxServer secondPrimary = cluster.failOver(cluster.originalPrimary);
            SandboxServer thirdPrimary = cluster.otherReplica(secondPrimary);
            cluster.rows.write(secondPrimary, 5);
            cluster.rows.awaitAllPresentOn(thirdPrimary);
            cluster.fixture.awaitHealthy(secondPrimary, 1);
            cluster.rows.write(cluster.failOver(secondPrimary), 5);

            assertCode(cluster.startAndRejoin(cluster.originalPrimary), "OK");
            assertCode(cluster.startAndRejoin(secondPrimary), "OK");

            cluster.rows.awaitAllPresentOn(cluster.originalPrimary, secondPrimary);
            assertThat(cluster.fixture.writableServers()).containsExactly(thirdPrimary);
        }
    }

    // https://github.com/yandex/mysync/pull/185
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_11_4"})
    void aReplicaMovedToALessAdvancedSourceAppliesNoTransactionTwice(ServerDistribution distribution) {
        try (ThreeServerFixture cluster = ThreeServerFixture.of(distribution)) {
            stopIoThread(cluster.replica1);
            cluster.rows.write(cluster.originalPrimary, 20);
            cluster.rows.awaitAllPresentOn(cluster.replica2);
            cluster.fixture.awaitProbeRounds(2);

            JsonNode response = cluster.fixture
                    .operator()
                    .read("relocate/" + hostPortPath(cluster.replica2) + "/" + hostPortPath(cluster.replica1));

            SandboxServer source =
                    response.path("Code").asText().equals("OK") ? cluster.replica1 : cluster.originalPrimary;
            assertThat(cluster.replica2.replication().source()).contains(source.key());
            cluster.replica1.replication().start();
            cluster.rows.write(cluster.originalPrimary, 5);
            cluster.rows.awaitAllPresentOn(cluster.replica1, cluster.replica2);
        }
    }

    // https://github.com/cybozu-go/moco/issues/419
    @Test
    void replicasAreNotReportedAsErrantWhileThePrimaryIsBrieflyUnreachable() {
        try (ThreeServerFixture cluster = ThreeServerFixture.of(MYSQL_8_0, TopologyBuilder::behindStallableLinks)) {
            StallableLink link = cluster.originalPrimary.link().orElseThrow();
            cluster.fixture.awaitProbeRounds(2);
            // While probes of the primary fail, the replicas receive GTIDs that the node has not seen on the primary.
            link.reject("quorate");
            cluster.rows.write(cluster.originalPrimary, 20);
            cluster.rows.awaitAllPresentOn(cluster.replica1, cluster.replica2);
            cluster.fixture.awaitProbeRounds(2);
            assertThat(cluster.readiness(cluster.originalPrimary).findValuesAsText("kind"))
                    .doesNotContain("last_resort");
            link.resume();
            cluster.fixture.awaitHealthy(cluster.originalPrimary, 2);

            cluster.fixture.assertNothingWasDone();
            cluster.takeOver(cluster.originalPrimary, cluster.replica1);
            cluster.rows.write(cluster.replica1, 5);
            cluster.rows.awaitAllPresentOn(cluster.originalPrimary, cluster.replica2);
        }
    }

    /** Stops both I/O threads, and returns once the INSERT of row -1 is waiting for a semi-sync acknowledgement. */
    private static CompletableFuture<Boolean> startUnacknowledgedCommit(ThreeServerFixture cluster) {
        stopIoThread(cluster.replica1);
        stopIoThread(cluster.replica2);
        CompletableFuture<Boolean> wasAcknowledged = new CompletableFuture<>();
        Thread client = new Thread(() -> {
            try (Connection connection = cluster.originalPrimary.connect();
                    Statement statement = connection.createStatement()) {
                statement.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (-1)");
                wasAcknowledged.complete(true);
            } catch (SQLException notAcknowledged) {
                wasAcknowledged.complete(false);
            }
        });
        client.setDaemon(true);
        client.start();
        awaitThat("the commit waits for a semi-sync acknowledgement")
                .until(() -> cluster.originalPrimary
                        .queryOne("SELECT id FROM information_schema.processlist WHERE state LIKE '%semi-sync ACK%'")
                        .isPresent());
        return wasAcknowledged;
    }
}
