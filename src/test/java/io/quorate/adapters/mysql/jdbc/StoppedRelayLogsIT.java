package io.quorate.adapters.mysql.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.adapters.mysql.MySqlFixture;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.demo.sandbox.ChannelSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.gtid.GtidSet;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A stopped MariaDB replica has three rows only in its relay logs, and its primary is gone. */
@SuppressWarnings("NullAway.Init") // set by each test
class StoppedRelayLogsIT {

    /** Larger than the smallest relay log file. */
    private static final String LONG_CHANGE = "INSERT INTO d.wide VALUES ('" + "x".repeat(5000) + "')";

    private int maxRelayLogBytes = 1 << 30;
    private SandboxServer primary;
    private SandboxServer replica;

    private void stopWithBacklog(ServerDistribution version, String useGtid, int workers) {
        stopWithBacklog(version, useGtid, workers, /* secondDomain= */ 0);
    }

    private void stopWithBacklog(ServerDistribution version, String useGtid, int workers, int secondDomain) {
        String useSecondDomain = "SET gtid_domain_id = " + secondDomain;
        primary = TestServers.sandbox(version).start(version);
        replica = TestServers.sandbox(version).start(version);
        replica.replication().replicateFrom(primary, ChannelSpec.standard());
        replica.execute(
                "STOP SLAVE",
                "SET GLOBAL max_relay_log_size = " + maxRelayLogBytes,
                "SET SESSION max_relay_log_size = " + maxRelayLogBytes,
                "SET GLOBAL slave_parallel_threads = " + workers,
                "CHANGE MASTER TO MASTER_HEARTBEAT_PERIOD = 7, MASTER_USE_GTID = " + useGtid,
                "START SLAVE");
        primary.execute("CREATE DATABASE d", "CREATE TABLE d.t (id INT)", "CREATE TABLE d.wide (text TEXT)");
        await().until(() -> replica.queryOne("SELECT @@gtid_slave_pos").equals(committed()));
        primary.execute(useSecondDomain, "BEGIN", "INSERT INTO d.t VALUES (1)", LONG_CHANGE, LONG_CHANGE, "COMMIT");
        await().until(() -> replica.queryOne("SELECT @@gtid_slave_pos").equals(committed()));
        // The next rotation makes the server release the relay log files that it has applied.
        primary.execute(LONG_CHANGE);
        await().until(() -> replica.queryOne("SELECT @@gtid_slave_pos").equals(committed()));
        replica.execute("STOP SLAVE SQL_THREAD");
        primary.execute(
                "INSERT INTO d.t VALUES (2)",
                "FLUSH LOGS",
                useSecondDomain,
                "INSERT INTO d.t VALUES (3)",
                "INSERT INTO d.t VALUES (4)");
        await().until(() ->
                status("Gtid_IO_Pos").map(GtidSet::parse).equals(committed().map(GtidSet::parse)));
        replica.execute("STOP SLAVE");
        primary.kill();
    }

    private Optional<String> committed() {
        return primary.queryOne("SELECT @@gtid_binlog_pos");
    }

    private Optional<String> status(String column) {
        return replica.queryColumn("SHOW ALL SLAVES STATUS", column);
    }

    private Optional<String> rows() {
        return replica.queryOne("SELECT GROUP_CONCAT(id ORDER BY id) FROM d.t");
    }

    private void startSqlThread() throws ServerException {
        try (ServerWriter gateway = MySqlFixture.operationsGateway(replica.key())) {
            gateway.startReplication("", ReplicationThreads.SQL);
        }
    }

    @AfterEach
    void closeServers() {
        Optional.ofNullable(primary).ifPresent(SandboxServer::close);
        Optional.ofNullable(replica).ifPresent(SandboxServer::close);
    }

    @ParameterizedTest
    @CsvSource({"MARIADB_10_11, Current_Pos, 0", "MARIADB_11_8, Slave_Pos, 4"})
    void appliesEachRowOnceAndKeepsTheSettings(ServerDistribution version, String useGtid, int workers)
            throws Exception {
        stopWithBacklog(version, useGtid, workers);

        startSqlThread();

        assertThat(rows()).contains("1,2,3,4");
        assertThat(status("Slave_SQL_Running")).contains("Yes");
        assertThat(status("Using_Gtid")).contains(useGtid);
        assertThat(status("Slave_heartbeat_period").map(Double::valueOf)).contains(7.0);
    }

    @Test
    void keepsTheRelayLogsIfALockOutlastsTheWait() throws Exception {
        stopWithBacklog(ServerDistribution.MARIADB_11_4, "Slave_Pos", 0);
        Optional<String> received = status("Gtid_IO_Pos");

        try (Connection backup = replica.connect();
                Statement statement = backup.createStatement()) {
            statement.execute("LOCK TABLES d.t READ");
            startSqlThread();
            assertThat(status("Using_Gtid")).contains("No");
            assertThat(status("Gtid_IO_Pos")).isEqualTo(received);
        }

        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(rows()).contains("1,2,3,4"));
    }

    /** A failover can take the replica over during the wait. */
    @Test
    void doesNotStartAThreadAgainThatHasStoppedDuringTheWait() throws Exception {
        stopWithBacklog(ServerDistribution.MARIADB_11_4, "Slave_Pos", 0);
        replica.execute("SET sql_log_bin = 0", "RENAME TABLE d.t TO d.away");
        CompletableFuture<?> repair = CompletableFuture.runAsync(
                () -> {
                    await().until(() -> status("Last_SQL_Errno").equals(Optional.of("1146")));
                    replica.execute("SET sql_log_bin = 0", "RENAME TABLE d.away TO d.t");
                },
                task -> Thread.ofVirtual().start(task));

        startSqlThread();

        repair.get();
        assertThat(status("Slave_SQL_Running")).contains("No");
        assertThat(rows()).contains("1");
    }

    @ParameterizedTest
    @CsvSource({"MARIADB_10_11, 4", "MARIADB_11_8, 4", "MARIADB_11_8, 0"})
    void appliesEachRowOfSeveralDomainsOnce(ServerDistribution version, int workers) throws Exception {
        stopWithBacklog(version, "Slave_Pos", workers, /* secondDomain= */ 2);

        startSqlThread();

        assertThat(rows()).contains("1,2,3,4");
        assertThat(status("Using_Gtid")).contains("Slave_Pos");
    }

    /** Parallel workers have left the coordinates at the start of a file that holds applied events. */
    @ParameterizedTest
    @CsvSource({"4096, 4", "4096, 0", "1000000, 0"})
    void skipsTheAppliedStartOfAFile(int fileBytes, int laterWorkers) throws Exception {
        maxRelayLogBytes = fileBytes;
        stopWithBacklog(ServerDistribution.MARIADB_11_8, "Slave_Pos", 4, /* secondDomain= */ 2);
        replica.execute("SET GLOBAL slave_parallel_threads = " + laterWorkers);

        startSqlThread();

        assertThat(rows()).contains("1,2,3,4");
        assertThat(replica.queryOne("SELECT COUNT(*) FROM d.wide")).contains("3");
    }

    @Test
    void appliesTheRelayLogsOfOneOfSeveralSourcesUnlessDuplicatesAreExpected() throws Exception {
        stopWithBacklog(ServerDistribution.MARIADB_11_8, "Slave_Pos", 0);
        try (SandboxServer other =
                TestServers.sandbox(ServerDistribution.MARIADB_11_8).start(ServerDistribution.MARIADB_11_8)) {
            replica.execute(
                    "CHANGE MASTER 'other' TO MASTER_HOST = '127.0.0.1', MASTER_USER = 'none', MASTER_PORT = "
                            + other.port(),
                    "SET GLOBAL gtid_ignore_duplicates = ON");
            assertThatThrownBy(this::startSqlThread).isInstanceOf(ServerException.class);
            replica.execute("SET GLOBAL gtid_ignore_duplicates = OFF", "START SLAVE 'other' SQL_THREAD");

            startSqlThread();

            assertThat(rows()).contains("1,2,3,4");
            assertThat(status("Using_Gtid")).contains("Slave_Pos");
        }
    }
}
