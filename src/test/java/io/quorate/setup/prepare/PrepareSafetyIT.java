package io.quorate.setup.prepare;

import static io.quorate.setup.prepare.PrepareStockIT.executed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.gtid.GtidSet;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code quorate prepare} on servers that a careless run would harm. The tests share two servers of each flavor. */
@SuppressWarnings("NullAway.Init") // Each test calls use().
class PrepareSafetyIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Map<ServerDistribution, List<SandboxServer>> PAIRS = new EnumMap<>(ServerDistribution.class);

    private static final String[] DUMP = {
        "CREATE DATABASE IF NOT EXISTS shop",
        "CREATE TABLE IF NOT EXISTS shop.payments (amount INT)",
        "INSERT INTO shop.payments VALUES (200), (300)"
    };

    @TempDir
    private Path folder;

    private PrepareRun prepare;
    private List<SandboxServer> servers;
    private SandboxServer first;
    private SandboxServer second;
    private boolean isMariaDb;

    @AfterAll
    static void stopServers() {
        PAIRS.values().forEach(pair -> pair.forEach(SandboxServer::close));
        PAIRS.clear();
    }

    /** Two empty, writable servers that need no restart. */
    private void use(ServerDistribution distribution) {
        prepare = new PrepareRun(folder);
        isMariaDb = distribution.isMariaDb();
        ServerSpec stock = ServerSpec.stock(distribution).with("report-host=127.0.0.1", "log-bin=logs");
        ServerSpec spec = isMariaDb
                ? stock.with("log-slave-updates=ON", "gtid-strict-mode=ON", "sync-binlog=1", "binlog-format=ROW")
                : stock.with("gtid-mode=ON", "enforce-gtid-consistency=ON");
        servers = PAIRS.computeIfAbsent(
                distribution,
                _ -> Stream.of(11, 12)
                        .parallel()
                        .map(id -> TestServers.sandbox(distribution).start(spec.with("server-id=" + id)))
                        .toList());
        first = servers.get(0);
        second = servers.get(1);
        second.replication().stop();
        second.replication().reset();
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> {
            Optional<String> reader =
                    first.queryOne("SELECT id FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%'");
            reader.ifPresent(id -> first.execute("KILL " + id));
            return reader.isEmpty();
        });
        for (SandboxServer server : servers) {
            server.execute(
                    "SET GLOBAL read_only = OFF",
                    "DROP DATABASE IF EXISTS shop",
                    "DROP DATABASE IF EXISTS quorate",
                    "DROP USER IF EXISTS orc@'127.0.0.1', orc@'127.0.0.2', copier@'127.0.0.1', repl, app",
                    "DELETE FROM mysql.time_zone_name",
                    isMariaDb ? "RESET MASTER" : "RESET BINARY LOGS AND GTIDS");
            if (isMariaDb) {
                server.execute("SET GLOBAL gtid_slave_pos = ''");
            }
        }
    }

    private static void unlogged(SandboxServer server, String... statements) {
        server.execute(Stream.of(List.of("SET sql_log_bin = 0"), List.of(statements), List.of("SET sql_log_bin = 1"))
                .flatMap(List::stream)
                .toArray(String[]::new));
    }

    /** From the present end of the first server's binary log. */
    private void replicateByPosition() {
        unlogged(first, "CREATE USER repl IDENTIFIED BY 'repl'", "GRANT REPLICATION SLAVE ON *.* TO repl");
        String status = isMariaDb ? "SHOW MASTER STATUS" : "SHOW BINARY LOG STATUS";
        String options = "MASTER_HOST = '127.0.0.1', MASTER_USER = 'repl', MASTER_PASSWORD = 'repl', MASTER_PORT = "
                + first.port() + ", MASTER_LOG_FILE = '"
                + first.queryColumn(status, "File").orElseThrow()
                + "', MASTER_LOG_POS = " + first.queryColumn(status, "Position").orElseThrow();
        second.execute(
                "SET GLOBAL read_only = ON",
                isMariaDb
                        ? "CHANGE MASTER TO MASTER_SSL = 0, " + options
                        : "CHANGE REPLICATION SOURCE TO GET_SOURCE_PUBLIC_KEY = 1, "
                                + options.replace("MASTER", "SOURCE"));
        second.replication().start();
        await().atMost(TIMEOUT).until(() -> second.replication().isRunning());
    }

    private void assertReplicatesEachRowOnce() {
        first.execute("INSERT INTO shop.payments VALUES (1)");
        String sum = "SELECT SUM(amount) FROM shop.payments";
        await().atMost(Duration.ofSeconds(20))
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(second.queryOne(sum)).isEqualTo(first.queryOne(sum)));
        assertThat(first.reportsReadOnly()).isFalse();
    }

    @Test
    void refusesGtidsForAReplicaThatHasRowsWithoutTheirGtids() throws IOException {
        use(ServerDistribution.MYSQL_8_4);
        first.execute(DUMP);
        second.execute(DUMP);
        GtidSet dumped = executed(first);
        replicateByPosition();

        assertThat(prepare.on(servers, "--yes", "--enable-gtids").expect(1).output())
                .contains(dumped.toLine());
        assertThat(executed(first)).isEqualTo(dumped);
        first.execute("FLUSH BINARY LOGS");
        assertReplicatesEachRowOnce();

        first.execute("PURGE BINARY LOGS TO 'logs.000002'");
        prepare.on(servers, "--yes", "--enable-gtids").expect(1);
        assertThat(second.replication().status("Auto_Position")).contains("0");
        assertReplicatesEachRowOnce();

        second.execute("SET GLOBAL gtid_purged = '+" + dumped.toLine() + "'");
        prepare.on(servers, "--yes", "--enable-gtids").expect(0);
        assertReplicatesEachRowOnce();
    }

    @Test
    void derivesTheGtidPositionOfARestoredMariaDbReplica() throws IOException {
        use(ServerDistribution.MARIADB_11_4);
        first.execute(DUMP);
        unlogged(second, DUMP);
        replicateByPosition();

        prepare.on(servers, "--yes", "--enable-gtids").expect(0);

        assertThat(second.replication().status("Using_Gtid")).contains("Slave_Pos");
        assertReplicatesEachRowOnce();
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void undoesAFailedSwitch(ServerDistribution distribution) throws IOException {
        use(distribution);
        if (!isMariaDb) {
            // A source rejects a replica that has more of the source's GTIDs than the source itself.
            second.execute("SET GLOBAL gtid_purged = '"
                    + first.queryOne("SELECT @@server_uuid").orElseThrow() + ":900'");
        }
        replicateByPosition();
        if (isMariaDb) {
            unlogged(first, "ALTER USER repl ACCOUNT LOCK");
        }

        prepare.on(servers, "--yes", "--enable-gtids").expect(1);

        assertThat(second.replication().status(isMariaDb ? "Using_Gtid" : "Auto_Position"))
                .contains(isMariaDb ? "No" : "0");
        if (isMariaDb) {
            unlogged(first, "ALTER USER repl ACCOUNT UNLOCK");
            second.replication().reconnect();
        }
        first.execute(DUMP);
        assertReplicatesEachRowOnce();
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void refusesToJoinServersWhoseSystemTablesDiffer(ServerDistribution distribution) throws IOException {
        use(distribution);
        servers.forEach(server -> server.execute("CREATE USER app"));
        for (String change : List.of(
                "GRANT SELECT ON shop.* TO app",
                "ALTER USER app ACCOUNT LOCK",
                "INSERT INTO mysql.time_zone_name VALUES ('Europe/Oslo', 1)",
                "ALTER USER app IDENTIFIED BY 'app-s3cret'")) {
            first.execute(change);
            GtidSet logged = executed(first);
            prepare.on(servers, "--yes", "--replicate").expect(1);
            assertThat(executed(first)).isEqualTo(logged);
            assertThat(second.replication().source()).isEmpty();
            second.execute(change);
        }
        if (!isMariaDb) {
            // Salted hashes do not show that the passwords are the same.
            prepare.on(servers, "--yes", "--replicate").expect(1);
            second.execute("ALTER USER app IDENTIFIED WITH caching_sha2_password AS 0x"
                    + first.queryOne("SELECT HEX(authentication_string) FROM mysql.user WHERE user = 'app'")
                            .orElseThrow());
        }
        prepare.on(servers, "--yes", "--replicate").expect(0);
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void leavesAReplicaThatWasPromotedByHandWritable(ServerDistribution distribution) throws IOException {
        use(distribution);
        prepare.on(servers, "--yes", "--replicate").expect(0);
        first.execute("SET GLOBAL read_only = ON");
        second.replication().stop();
        second.execute("SET GLOBAL read_only = OFF");
        second.execute(DUMP);

        prepare.on(servers, "--yes").expect(3);
        assertThat(servers).filteredOn(SandboxServer::reportsReadOnly).containsExactly(first);

        second.replication().start();
        await().atMost(TIMEOUT).until(() -> second.replication().isRunning());
        prepare.on(servers, "--yes").expect(3);
        assertThat(servers).filteredOn(SandboxServer::reportsReadOnly).containsExactly(first);

        first.execute("SET GLOBAL read_only = OFF");
        prepare.on(servers, "--yes").expect(3);
        assertThat(second.reportsReadOnly()).isFalse();
    }

    @Test
    void reportsAStoppedReplicaAlthoughNothingIsMissing() throws IOException {
        use(ServerDistribution.MARIADB_11_4);
        prepare.on(servers, "--yes", "--replicate").expect(0);
        second.replication().stop();

        assertThat(prepare.on(servers, "--yes").expect(3).statements()).isEmpty();
        assertThat(second.replication().isRunning()).isFalse();
    }

    @Test
    void failsIfThePrimaryTurnsReadOnlyMeanwhile() throws Exception {
        use(ServerDistribution.MYSQL_8_4);
        prepare.on(servers, "--yes", "--replicate").expect(0);
        FutureTask<PrepareRun.Result> run =
                new FutureTask<>(() -> prepare.on(servers, "--yes", "--with", "pseudo-gtid"));
        first.execute(DUMP);
        assertReplicatesEachRowOnce();
        try (Connection connection = second.connect();
                Statement statement = connection.createStatement()) {
            // The command waits for the replica until the lock is released.
            statement.execute("LOCK TABLES shop.payments READ");
            first.execute("ALTER TABLE shop.payments COMMENT 'blocked'");
            new Thread(run).start();
            await().atMost(TIMEOUT)
                    .until(() -> first.queryOne("SELECT db FROM mysql.db WHERE db LIKE '%pseudo%'")
                            .isPresent());
            first.execute("SET GLOBAL read_only = ON");
        }

        run.get().expect(1);
        assertThat(servers).allMatch(SandboxServer::reportsReadOnly);
    }

    @Test
    void refusesOneServerUnderTwoNames() throws IOException {
        use(ServerDistribution.MARIADB_11_4);
        prepare.with("--yes", "--replicate", first.key().toString(), "localhost:" + first.port())
                .expect(1);
        assertThat(first.reportsReadOnly()).isFalse();
        assertThat(first.replication().source()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void addsTheWriteProbeTableToAPreparedCluster(ServerDistribution distribution) throws IOException {
        use(distribution);
        prepare.on(servers, "--yes", "--with", "write-probe").expect(0);
        prepare.on(servers, "--yes", "--replicate", "--without", "write-probe").expect(0);
        assertThat(servers).noneMatch(PrepareStockIT::hasProbeTable);

        prepare.on(servers, "--yes").expect(0);

        assertThat(servers).allMatch(PrepareStockIT::hasProbeTable);
        assertThat(executed(second)).isEqualTo(executed(first));
        assertThat(prepare.on(servers, "--yes", "--replicate").expect(0).statements())
                .isEmpty();
    }

    @Test
    @Tag("long")
    void failsIfARunningReplicaAppliesNothing() throws IOException, SQLException {
        use(ServerDistribution.MARIADB_11_4);
        prepare.on(servers, "--yes", "--replicate").expect(0);
        first.execute(DUMP);
        assertReplicatesEachRowOnce();
        prepare.on(servers, "--yes").expect(0);
        try (Connection connection = second.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("LOCK TABLES shop.payments READ");
            first.execute("INSERT INTO shop.payments VALUES (2)");
            prepare.on(servers, "--yes").expect(1);
        }
        prepare.on(servers, "--yes").expect(0);
    }
}
