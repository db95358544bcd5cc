package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static io.quorate.app.FailoverFixture.stopIoThread;
import static io.quorate.app.ThreeServerFixture.assertCode;
import static io.quorate.app.ThreeServerFixture.awaitReceived;
import static io.quorate.app.ThreeServerFixture.hostPortPath;
import static io.quorate.app.ThreeServerFixture.purgeBinaryLogs;
import static io.quorate.demo.sandbox.ServerDistribution.MARIADB_11_4;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.StallableLink;
import io.quorate.demo.sandbox.TopologyBuilder;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Transactions that exist only in relay logs survive failovers, takeovers and moves. */
@Tag("long")
class UnappliedRelayLogsIT {

    // https://github.com/vitessio/vitess/issues/21092
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void noReplicaIsPromotedWhileAnApplierErrorBlocksAcknowledgedRows(ServerDistribution distribution) {
        try (ThreeServerFixture cluster = ThreeServerFixture.withLosslessSemiSync(distribution)) {
            List<SandboxServer> replicas = List.of(cluster.replica1, cluster.replica2);
            replicas.forEach(
                    replica -> executeWithoutBinlog(replica, "INSERT INTO " + WriteLoad.TABLE + " VALUES (-1)"));
            cluster.originalPrimary.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (-1)");
            cluster.rows.write(cluster.originalPrimary, 20);
            replicas.forEach(replica -> awaitReceived(replica, cluster.originalPrimary));
            cluster.fixture.awaitProbeRounds(3);
            assertThat(cluster.readiness(cluster.originalPrimary).path("state").asText())
                    .isEqualTo("not_ready");

            cluster.originalPrimary.kill();
            cluster.fixture.awaitFailingFor(cluster.originalPrimary, Duration.ofSeconds(15));

            assertThat(cluster.fixture.writableServers()).isEmpty();
            assertThat(cluster.fixture.recoveries())
                    .allMatch(recovery -> recovery.successor().isEmpty());
            executeWithoutBinlog(cluster.replica1, "DELETE FROM " + WriteLoad.TABLE + " WHERE id = -1");
            cluster.replica1.execute("START REPLICA SQL_THREAD");
            cluster.rows.awaitAllPresentOn(cluster.replica1);
        }
    }

    // https://github.com/vitessio/vitess/issues/21092
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void aRefusedFailoverKeepsTheRelayLogsOfTheOnlyAcknowledgingReplica(ServerDistribution distribution) {
        try (ThreeServerFixture cluster = ThreeServerFixture.withLosslessSemiSync(distribution)) {
            stopIoThread(cluster.replica2);
            executeWithoutBinlog(cluster.replica1, "INSERT INTO " + WriteLoad.TABLE + " VALUES (-1)");
            cluster.originalPrimary.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (-1)");
            cluster.rows.write(cluster.originalPrimary, 20);
            cluster.fixture.awaitProbeRounds(3);

            RecoveryRecord recovery = cluster.killAndAwaitRecovery(cluster.originalPrimary);

            assertThat(recovery.successor())
                    .as("%s", cluster.fixture.steps(recovery))
                    .isEmpty();
            executeWithoutBinlog(cluster.replica1, "DELETE FROM " + WriteLoad.TABLE + " WHERE id = -1");
            cluster.replica1.execute("START REPLICA SQL_THREAD");
            cluster.rows.awaitAllPresentOn(cluster.replica1);
        }
    }

    // https://github.com/vitessio/vitess/issues/21147
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_11_4"})
    void aMoveDoesNotDiscardTheLastCopyOfATransaction(ServerDistribution distribution) {
        try (ThreeServerFixture cluster = ThreeServerFixture.of(distribution)) {
            cluster.fixture.operator().disableRecoveries();
            stopIoThread(cluster.replica2);
            cluster.replica1.execute("STOP REPLICA SQL_THREAD");
            cluster.rows.write(cluster.originalPrimary, 20);
            awaitReceived(cluster.replica1, cluster.originalPrimary);
            cluster.originalPrimary.kill();
            cluster.fixture.awaitFailingFor(cluster.originalPrimary, Duration.ofSeconds(2));

            assertCode(
                    cluster.fixture
                            .operator()
                            .read("relocate/" + hostPortPath(cluster.replica1) + "/" + hostPortPath(cluster.replica2)),
                    "ERROR");
            assertCode(cluster.fixture.operator().read("repoint/" + hostPortPath(cluster.replica1)), "ERROR");

            cluster.replica1.execute("START REPLICA SQL_THREAD");
            cluster.rows.awaitAllPresentOn(cluster.replica1);
        }
    }

    // https://github.com/vitessio/vitess/issues/13276
    @Test
    void aRestartOrDetachDoesNotDiscardTheLastCopyOfATransaction() {
        try (ThreeServerFixture cluster = ThreeServerFixture.of(MARIADB_11_4)) {
            cluster.fixture.operator().disableRecoveries();
            stopIoThread(cluster.replica2);
            cluster.replica1.execute("STOP REPLICA SQL_THREAD");
            cluster.rows.write(cluster.originalPrimary, 20);
            awaitReceived(cluster.replica1, cluster.originalPrimary);
            cluster.originalPrimary.kill();
            cluster.fixture.awaitFailingFor(cluster.originalPrimary, Duration.ofSeconds(2));

            assertCode(cluster.fixture.operator().read("restart-replica/" + hostPortPath(cluster.replica1)), "ERROR");
            assertCode(
                    cluster.fixture.operator().read("detach-replica-master-host/" + hostPortPath(cluster.replica1)),
                    "ERROR");

            cluster.replica1.execute("START REPLICA SQL_THREAD");
            cluster.rows.awaitAllPresentOn(cluster.replica1);
        }
    }

    // https://github.com/cybozu-go/moco/issues/731
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_10_11"})
    void refusesATakeoverIfTheTargetPurgedTransactionsThatAReplicaHasNotApplied(ServerDistribution distribution) {
        try (ThreeServerFixture cluster = ThreeServerFixture.of(distribution)) {
            cluster.replica2.execute("STOP REPLICA SQL_THREAD");
            cluster.rows.write(cluster.originalPrimary, 20);
            awaitReceived(cluster.replica2, cluster.originalPrimary);
            cluster.rows.awaitAllPresentOn(cluster.replica1);
            purgeBinaryLogs(cluster.replica1);
            cluster.fixture.awaitProbeRounds(2);

            assertCode(cluster.requestTakeover(cluster.originalPrimary, cluster.replica1), "ERROR");

            assertThat(cluster.fixture.writableServers()).containsExactly(cluster.originalPrimary);
            cluster.rows.write(cluster.originalPrimary, 5);
            cluster.replica2.execute("START REPLICA");
            cluster.rows.awaitAllPresentOn(cluster.originalPrimary, cluster.replica1, cluster.replica2);
        }
    }

    // https://mariadb.atlassian.net/browse/MDEV-6589
    @Test
    void noTransactionIsSkippedAfterAParallelApplierStopsWithALaggingGtidDomain() throws SQLException {
        try (ThreeServerFixture cluster = ThreeServerFixture.of(MARIADB_11_4)) {
            cluster.replica1.execute("STOP SLAVE", "SET GLOBAL slave_parallel_threads = 4", "START SLAVE");
            stopIoThread(cluster.replica2);
            try (Connection lockHolder = cluster.replica1.connect();
                    Statement lockStatement = lockHolder.createStatement()) {
                lockStatement.execute("BEGIN");
                lockStatement.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (-1)");
                cluster.originalPrimary.execute(
                        "SET gtid_domain_id = 1", "INSERT INTO " + WriteLoad.TABLE + " VALUES (-1)");
                cluster.rows.write(cluster.originalPrimary, 10, "SET gtid_domain_id = 2");
                cluster.rows.awaitAllPresentOn(cluster.replica1);
                cluster.rows.write(cluster.originalPrimary, 10, "SET gtid_domain_id = 1");
                awaitReceived(cluster.replica1, cluster.originalPrimary);
                cluster.replica1.execute("KILL "
                        + cluster.replica1
                                .queryOne("SELECT id FROM information_schema.processlist WHERE user = 'system user'"
                                        + " AND state LIKE '%Write_rows%' ORDER BY time_ms DESC")
                                .orElseThrow());
                awaitThat("the applier stops")
                        .until(() -> cluster.replica1
                                .replication()
                                .status("Slave_SQL_Running")
                                .orElseThrow()
                                .equals("No"));
                lockStatement.execute("ROLLBACK");
            }
            cluster.replica1.execute("START SLAVE SQL_THREAD");

            SandboxServer newPrimary = cluster.failOver(cluster.originalPrimary);

            assertThat(ServerInspector.of(newPrimary).hasRow(-1)).isTrue();
        }
    }

    // https://github.com/signal18/replication-manager/issues/73
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_11_4"})
    void theSuccessorGetsRowsFromTheRelayLogOfAStoppedApplier(ServerDistribution distribution) {
        try (ThreeServerFixture cluster = ThreeServerFixture.of(distribution, TopologyBuilder::behindStallableLinks)) {
            cluster.fixture.setPromotionRule("replica2", PromotionRule.PREFER);
            cluster.replica1.execute("STOP REPLICA SQL_THREAD");
            stopIoThread(cluster.replica2);
            cluster.rows.write(cluster.originalPrimary, 20);
            awaitReceived(cluster.replica1, cluster.originalPrimary);
            cluster.originalPrimary.link().orElseThrow().cut();
            cluster.replica2.execute("START REPLICA IO_THREAD");

            cluster.failOver(cluster.originalPrimary);
        }
    }

    // https://jira.mariadb.org/browse/MDEV-6462
    @Test
    void aPartiallyReceivedTransactionLeavesNoRowsOnMariaDb() {
        try (ThreeServerFixture cluster = ThreeServerFixture.of(MARIADB_11_4, TopologyBuilder::behindStallableLinks)) {
            cluster.originalPrimary.execute("CREATE TABLE app.large (id INT PRIMARY KEY, content LONGTEXT)");
            cluster.rows.write(cluster.originalPrimary, 1);
            cluster.rows.awaitAllPresentOn(cluster.replica1, cluster.replica2);
            long startPosition = readPosition(cluster.replica1);
            StallableLink link = cluster.originalPrimary.link().orElseThrow();
            link.slowBy(Duration.ofMillis(50));
            cluster.originalPrimary.execute(
                    "INSERT INTO app.large SELECT seq, REPEAT('x', 20000) FROM app.seq_1_to_1000");
            awaitThat("the replica has received part of the transaction")
                    .until(() -> readPosition(cluster.replica1) > startPosition + 50_000);
            cluster.originalPrimary.kill();
            link.cut();

            SandboxServer newPrimary = cluster.fixture
                    .assertThatRecovery(cluster.fixture.awaitRecovery())
                    .promotedServer();

            cluster.rows.write(newPrimary, 5);
            cluster.rows.awaitAllPresentOn(cluster.replica1, cluster.replica2);
            assertThat(cluster.replica1.queryOne("SELECT COUNT(*) FROM app.large"))
                    .contains("0");
            assertThat(cluster.replica2.queryOne("SELECT COUNT(*) FROM app.large"))
                    .contains("0");
        }
    }

    private static long readPosition(SandboxServer replica) {
        return Long.parseLong(
                replica.replication().status("Read_Master_Log_Pos").orElseThrow());
    }

    private static void executeWithoutBinlog(SandboxServer replica, String statement) {
        if (!replica.distribution().isMariaDb()) {
            replica.execute("SET GLOBAL super_read_only = OFF");
        }
        replica.execute("SET sql_log_bin = 0", statement);
    }
}
