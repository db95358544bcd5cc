package io.quorate.app;

import static io.quorate.app.FailoverFixture.stopReceiving;
import static io.quorate.app.FailoverFixture.waiting;
import static io.quorate.app.ThreeServers.assertCode;
import static io.quorate.app.ThreeServers.awaitReceived;
import static io.quorate.app.ThreeServers.path;
import static io.quorate.app.ThreeServers.purgeBinaryLogs;
import static io.quorate.sandbox.ServerDistribution.MARIADB_11_4;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.ServerDistribution;
import io.quorate.sandbox.StallableLink;
import io.quorate.sandbox.TopologyBuilder;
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
    void acknowledgedRowsBehindAnApplierErrorPreventAPromotion(ServerDistribution distribution) {
        try (ThreeServers s = ThreeServers.lossless(distribution)) {
            List<SandboxServer> replicas = List.of(s.b, s.c);
            replicas.forEach(replica -> executeUnlogged(replica, "INSERT INTO " + WriteLoad.TABLE + " VALUES (-1)"));
            s.a.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (-1)");
            s.rows.write(s.a, 20);
            replicas.forEach(replica -> awaitReceived(replica, s.a));
            s.fixture.awaitProbeRounds(3);
            assertThat(s.readiness(s.a).path("state").asText()).isEqualTo("not_ready");

            s.a.kill();
            s.fixture.awaitFailingFor(s.a, Duration.ofSeconds(15));

            assertThat(s.fixture.writable()).isEmpty();
            assertThat(s.fixture.recoveries())
                    .allMatch(recovery -> recovery.successor().isEmpty());
            executeUnlogged(s.b, "DELETE FROM " + WriteLoad.TABLE + " WHERE id = -1");
            s.b.execute("START REPLICA SQL_THREAD");
            s.rows.awaitOn(s.b);
        }
    }

    // https://github.com/vitessio/vitess/issues/21092
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void aRefusedFailoverKeepsTheRelayLogsOfTheOnlyAcknowledgingReplica(ServerDistribution distribution) {
        try (ThreeServers s = ThreeServers.lossless(distribution)) {
            stopReceiving(s.c);
            executeUnlogged(s.b, "INSERT INTO " + WriteLoad.TABLE + " VALUES (-1)");
            s.a.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (-1)");
            s.rows.write(s.a, 20);
            s.fixture.awaitProbeRounds(3);

            RecoveryRecord recovery = s.kill(s.a);

            assertThat(recovery.successor()).as("%s", s.fixture.steps(recovery)).isEmpty();
            executeUnlogged(s.b, "DELETE FROM " + WriteLoad.TABLE + " WHERE id = -1");
            s.b.execute("START REPLICA SQL_THREAD");
            s.rows.awaitOn(s.b);
        }
    }

    // https://github.com/vitessio/vitess/issues/21147
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_11_4"})
    void aMoveDoesNotDiscardTheLastCopyOfATransaction(ServerDistribution distribution) {
        try (ThreeServers s = ThreeServers.of(distribution)) {
            s.fixture.operator().disableRecoveries();
            stopReceiving(s.c);
            s.b.execute("STOP REPLICA SQL_THREAD");
            s.rows.write(s.a, 20);
            awaitReceived(s.b, s.a);
            s.a.kill();
            s.fixture.awaitFailingFor(s.a, Duration.ofSeconds(2));

            assertCode(s.fixture.operator().read("relocate/" + path(s.b) + "/" + path(s.c)), "ERROR");
            assertCode(s.fixture.operator().read("repoint/" + path(s.b)), "ERROR");

            s.b.execute("START REPLICA SQL_THREAD");
            s.rows.awaitOn(s.b);
        }
    }

    // https://github.com/vitessio/vitess/issues/13276
    @Test
    void aRestartOrDetachDoesNotDiscardTheLastCopyOfATransaction() {
        try (ThreeServers s = ThreeServers.of(MARIADB_11_4)) {
            s.fixture.operator().disableRecoveries();
            stopReceiving(s.c);
            s.b.execute("STOP REPLICA SQL_THREAD");
            s.rows.write(s.a, 20);
            awaitReceived(s.b, s.a);
            s.a.kill();
            s.fixture.awaitFailingFor(s.a, Duration.ofSeconds(2));

            assertCode(s.fixture.operator().read("restart-replica/" + path(s.b)), "ERROR");
            assertCode(s.fixture.operator().read("detach-replica-master-host/" + path(s.b)), "ERROR");

            s.b.execute("START REPLICA SQL_THREAD");
            s.rows.awaitOn(s.b);
        }
    }

    // https://github.com/cybozu-go/moco/issues/731
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_10_11"})
    void aTakeoverKeepsRelayLogsThatTheTargetCannotSendAgain(ServerDistribution distribution) {
        try (ThreeServers s = ThreeServers.of(distribution)) {
            s.c.execute("STOP REPLICA SQL_THREAD");
            s.rows.write(s.a, 20);
            awaitReceived(s.c, s.a);
            s.rows.awaitOn(s.b);
            purgeBinaryLogs(s.b);
            s.fixture.awaitProbeRounds(2);

            assertCode(s.requestTakeover(s.a, s.b), "ERROR");

            assertThat(s.fixture.writable()).containsExactly(s.a);
            s.rows.write(s.a, 5);
            s.c.execute("START REPLICA");
            s.rows.awaitOn(s.a, s.b, s.c);
        }
    }

    // https://mariadb.atlassian.net/browse/MDEV-6589
    @Test
    void aParallelApplierThatStoppedWithOneDomainBehindSkipsNothing() throws SQLException {
        try (ThreeServers s = ThreeServers.of(MARIADB_11_4)) {
            s.b.execute("STOP SLAVE", "SET GLOBAL slave_parallel_threads = 4", "START SLAVE");
            stopReceiving(s.c);
            try (Connection holder = s.b.connect();
                    Statement lock = holder.createStatement()) {
                lock.execute("BEGIN");
                lock.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (-1)");
                s.a.execute("SET gtid_domain_id = 1", "INSERT INTO " + WriteLoad.TABLE + " VALUES (-1)");
                s.rows.write(s.a, 10, "SET gtid_domain_id = 2");
                s.rows.awaitOn(s.b);
                s.rows.write(s.a, 10, "SET gtid_domain_id = 1");
                awaitReceived(s.b, s.a);
                s.b.execute("KILL "
                        + s.b.queryOne("SELECT id FROM information_schema.processlist WHERE user = 'system user'"
                                        + " AND state LIKE '%Write_rows%' ORDER BY time_ms DESC")
                                .orElseThrow());
                waiting("the applier stops")
                        .until(() -> s.b.replication()
                                .status("Slave_SQL_Running")
                                .orElseThrow()
                                .equals("No"));
                lock.execute("ROLLBACK");
            }
            s.b.execute("START SLAVE SQL_THREAD");

            SandboxServer promoted = s.failOver(s.a);

            assertThat(ServerInspector.of(promoted).hasRow(-1)).isTrue();
        }
    }

    // https://github.com/signal18/replication-manager/issues/73
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_11_4"})
    void rowsThatOnlyAStoppedApplierHoldsReachTheSuccessor(ServerDistribution distribution) {
        try (ThreeServers s = ThreeServers.of(distribution, TopologyBuilder::behindLinks)) {
            s.fixture.setPromotionRule("replica2", PromotionRule.PREFER);
            s.b.execute("STOP REPLICA SQL_THREAD");
            stopReceiving(s.c);
            s.rows.write(s.a, 20);
            awaitReceived(s.b, s.a);
            s.a.link().orElseThrow().cut();
            s.c.execute("START REPLICA IO_THREAD");

            s.failOver(s.a);
        }
    }

    // https://jira.mariadb.org/browse/MDEV-6462
    @Test
    void aPartiallyReceivedTransactionLeavesNoRowsOnMariaDb() {
        try (ThreeServers s = ThreeServers.of(MARIADB_11_4, TopologyBuilder::behindLinks)) {
            s.a.execute("CREATE TABLE app.large (id INT PRIMARY KEY, content LONGTEXT)");
            s.rows.write(s.a, 1);
            s.rows.awaitOn(s.b, s.c);
            long start = readPosition(s.b);
            StallableLink link = s.a.link().orElseThrow();
            link.slowBy(Duration.ofMillis(50));
            s.a.execute("INSERT INTO app.large SELECT seq, REPEAT('x', 20000) FROM app.seq_1_to_1000");
            waiting("the replica has received part of the transaction").until(() -> readPosition(s.b) > start + 50_000);
            s.a.kill();
            link.cut();

            SandboxServer promoted =
                    s.fixture.assertThatRecovery(s.fixture.awaitRecovery()).promoted();

            s.rows.write(promoted, 5);
            s.rows.awaitOn(s.b, s.c);
            assertThat(s.b.queryOne("SELECT COUNT(*) FROM app.large")).contains("0");
            assertThat(s.c.queryOne("SELECT COUNT(*) FROM app.large")).contains("0");
        }
    }

    private static long readPosition(SandboxServer replica) {
        return Long.parseLong(
                replica.replication().status("Read_Master_Log_Pos").orElseThrow());
    }

    private static void executeUnlogged(SandboxServer replica, String statement) {
        if (!replica.distribution().isMariaDb()) {
            replica.execute("SET GLOBAL super_read_only = OFF");
        }
        replica.execute("SET sql_log_bin = 0", statement);
    }
}
