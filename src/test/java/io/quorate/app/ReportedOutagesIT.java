package io.quorate.app;

import static io.quorate.model.findings.FindingCode.DURABILITY_DEGRADED;
import static io.quorate.model.findings.FindingCode.FAILOVER_BLOCKED;
import static io.quorate.model.findings.FindingCode.PRIMARY_CANNOT_WRITE;
import static io.quorate.model.findings.FindingCode.PRIMARY_READ_ONLY;
import static io.quorate.model.findings.FindingCode.REPLICAS_NOT_REPLICATING;
import static io.quorate.model.findings.FindingCode.TOO_MANY_CONNECTIONS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.app.IncidentFixture.Durability;
import io.quorate.demo.sandbox.SandboxHaProxy;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Outages that users of other failover managers and proxies have reported, under the recommended configuration.
 * {@link FailingDiskIT} has those with a full or stalled disk.
 */
@Tag("long")
@SuppressWarnings("NullAway.Init") // set by start(), which each test calls
class ReportedOutagesIT {

    private IncidentFixture shop;

    @TempDir
    private Path folder;

    private void start() {
        start(ServerDistribution.MYSQL_8_4);
    }

    private void start(ServerDistribution distribution) {
        shop = new IncidentFixture(distribution, Durability.LOSSLESS, Map.of("InstancePollSeconds", 5));
    }

    @AfterEach
    void stop() {
        if (shop != null) {
            shop.close();
        }
    }

    // https://github.com/openark/orchestrator/issues/522 and https://github.com/sysown/proxysql/issues/789
    @Test
    void thePrimaryHangsAndReturnsWritableBehindAProxy() throws IOException {
        start();
        try (SandboxHaProxy haproxy = startProxy()) {
            shop.db(1).pause();
            SandboxServer successor = awaitSuccessor();
            shop.db(1).resume();

            assertWritesThrough(haproxy, successor);
            assertThat(shop.awaitWrites()).isEqualTo(successor);
            shop.fixture.writers.assertAcknowledgedRowsAreOn(successor);
        }
    }

    // https://github.com/sysown/proxysql/issues/2590
    @Test
    void aProxyLeavesAConnectionOnTheDemotedPrimary() throws IOException, SQLException {
        start();
        try (SandboxHaProxy haproxy = startProxy()) {
            Path configuration = folder.resolve("haproxy.cfg");
            Files.writeString(configuration, Files.readString(configuration).replaceFirst(".*setenv.*", ""));
            haproxy.restart();
            assertWritesThrough(haproxy, shop.db(1));
            try (Connection pooled = ProxiedLoad.connect(haproxy.writerAddress())) {
                haproxy.reload();
                assertWritesThrough(haproxy, shop.db(1));

                assertThat(shop.run("takeover shop --to db2:3306")).containsPattern("unavailable for \\d");

                assertThat(pooled.isValid(10)).isFalse();
                assertWritesThrough(haproxy, shop.db(2));
            }
        }
    }

    // https://github.com/openark/orchestrator/issues/1197 and https://github.com/openark/orchestrator/issues/906
    @Test
    void thePrimaryIsOutOfConnectionsAndThenReadOnly() throws SQLException {
        start();
        List<Connection> leaked = new ArrayList<>();
        try (Connection administrator = shop.db(1).connect()) {
            execute(administrator, "SET GLOBAL max_connections = 10");
            shop.await("refused clients are critical", () -> {
                try {
                    leaked.add(ConcurrentWriters.connect(shop.db(1)));
                } catch (SQLException refused) {
                    assertThat(refused.getErrorCode()).isEqualTo(1040);
                }
                assertThat(shop.findings(TOO_MANY_CONNECTIONS))
                        .anyMatch(finding -> finding.path("severity").asText().equals("critical"));
            });
            execute(administrator, "SET GLOBAL max_connections = 150");
        }
        for (Connection connection : leaked) {
            connection.close();
        }

        shop.db(1).execute("SET GLOBAL super_read_only = 1");
        shop.awaitCritical(PRIMARY_READ_ONLY);
        shop.run("force-master-failover shop");
        shop.fixture.writers.assertAcknowledgedRowsAreOn(shop.awaitWrites());
    }

    // https://github.com/patroni/patroni/issues/1371
    // MySQL exits under the same limit, which is an ordinary failure.
    @Test
    void thePrimaryServesItsConnectionsButAcceptsNoNewOne() throws Exception {
        start(ServerDistribution.MARIADB_11_4);
        shop.stopWrites();
        limitOpenFiles(shop.db(1), 10);
        try (Socket client =
                new Socket(InetAddress.getLoopbackAddress(), shop.db(1).port())) {
            shop.awaitCritical(TOO_MANY_CONNECTIONS);
            assertThat(client.getInputStream().available()).isZero();
        } finally {
            limitOpenFiles(shop.db(1), 1000);
        }
        assertThat(shop.awaitWrites()).isEqualTo(shop.db(1));
    }

    private static void limitOpenFiles(SandboxServer server, int limit) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("prlimit", "--pid", Long.toString(server.pid()), "--nofile=" + limit + ":")
                        .start()
                        .waitFor())
                .isZero();
    }

    // https://github.com/alestic/ec2-consistent-snapshot/issues/23
    @ParameterizedTest
    @CsvSource({"MYSQL_8_4, FLUSH LOCAL TABLES", "MARIADB_11_4, ALTER TABLE shop.orders COMMENT 'new'"})
    void aFlushOrASchemaChangeWaitsBehindALongQuery(ServerDistribution distribution, String statement)
            throws SQLException {
        start(distribution);
        shop.fixture.awaitMoreRows();
        try (Connection report = shop.db(1).connect();
                Connection backup = shop.db(1).connect()) {
            CompletableFuture<?> query = executeInBackground(report, "SELECT SLEEP(600) FROM shop.orders LIMIT 1");
            String queryId = awaitSession("SELECT SLEEP%");
            CompletableFuture<?> flush = executeInBackground(backup, statement);

            try {
                shop.awaitCritical(PRIMARY_CANNOT_WRITE);
            } finally {
                shop.db(1).execute("KILL QUERY " + queryId);
                CompletableFuture.allOf(query, flush).join();
            }
        }
        assertThat(shop.awaitWrites()).isEqualTo(shop.db(1));
    }

    // https://github.com/signal18/replication-manager/issues/1814 and
    // https://github.com/mariadb-operator/mariadb-operator/issues/1852
    @Test
    void aTakeoverThatCannotFinishLeavesThePrimaryWritable() throws SQLException {
        start();
        try (Connection batch = shop.db(1).connect()) {
            CompletableFuture<?> write = executeInBackground(batch, "INSERT INTO shop.orders VALUES (-1, SLEEP(600))");
            String writeId = awaitSession("INSERT%SLEEP%");
            assertThat(shop.tryToRun("takeover shop --to db2:3306").exitCode()).isOne();
            assertThat(shop.awaitWrites()).isEqualTo(shop.db(1));
            shop.db(1).execute("KILL " + writeId);
            write.join();
        }
        try (Connection backup = shop.db(2).connect()) {
            execute(backup, "FLUSH TABLES WITH READ LOCK");
            assertThat(shop.tryToRun("takeover shop --to db2:3306").exitCode()).isOne();
            assertThat(shop.awaitWrites()).isEqualTo(shop.db(1));
        }
    }

    // https://github.com/vitessio/vitess/issues/10785, https://github.com/vitessio/vitess/issues/19921 and
    // https://github.com/vitessio/vitess/issues/20011
    @Test
    void theIoThreadsStopAndThePrimaryTurnsReadOnly() {
        start();
        FailoverFixture.stopIoThread(shop.db(2));
        FailoverFixture.stopIoThread(shop.db(3));
        shop.awaitCritical(DURABILITY_DEGRADED);
        shop.fixture.awaitMoreRows();
        shop.db(1).execute("SET GLOBAL super_read_only = 1");

        shop.follow(PRIMARY_READ_ONLY, "set-writeable db1:3306");
        shop.awaitWrites();
        shop.follow(REPLICAS_NOT_REPLICATING, "start-replica");
        shop.await(
                "commits are acknowledged again",
                () -> assertThat(shop.findings(DURABILITY_DEGRADED)).isEmpty());
    }

    // https://github.com/vitessio/vitess/issues/13108
    @Test
    void thePrimaryDiesAfterTheRecoveryOfAReplica() {
        start();
        shop.run("relocate db3:3306 db2:3306");
        shop.db(2).kill();
        shop.fixture.cluster.awaitRecovery();
        shop.fixture.awaitGuarantee(shop.db(1), List.of(shop.db(3)), 1);

        shop.db(1).kill();

        assertThat(shop.awaitWrites()).isEqualTo(shop.db(3));
    }

    // https://github.com/vitessio/vitess/issues/21092
    @Test
    void theAppliersFailWhileTheReplicasKeepAcknowledging() {
        start();
        shop.db(1).execute("INSERT INTO shop.orders VALUES (-1, 1)");
        shop.stopWrites();
        List<SandboxServer> replicas = List.of(shop.db(2), shop.db(3));
        replicas.forEach(replica -> changeLocally(replica, "DELETE FROM shop.orders WHERE writer = -1"));
        shop.db(1).execute("UPDATE shop.orders SET id = 2 WHERE writer = -1");
        shop.awaitWrites();
        shop.awaitCritical(REPLICAS_NOT_REPLICATING);
        shop.db(1).kill();

        shop.awaitCritical(FAILOVER_BLOCKED);
        assertThat(shop.fixture.cluster.writableServers()).isEmpty();

        replicas.forEach(replica -> changeLocally(replica, "INSERT INTO shop.orders VALUES (-1, 1)"));
        shop.run("disable-global-recoveries");
        replicas.forEach(replica -> replica.replication().start());
        shop.run("ack-cluster-recoveries shop --reason repaired");
        shop.run("enable-global-recoveries");
        shop.fixture.writers.assertAcknowledgedRowsAreOn(shop.awaitWrites());
    }

    private static void changeLocally(SandboxServer replica, String statement) {
        replica.execute(
                "SET sql_log_bin = 0", "SET GLOBAL super_read_only = 0", statement, "SET GLOBAL super_read_only = 1");
    }

    // https://github.com/mariadb-operator/mariadb-operator/issues/1628
    @Test
    void theFailoverStartsLongAfterTheReplicasLagHasBecomeUnknown() {
        start(ServerDistribution.MARIADB_11_4);
        shop.run("disable-global-recoveries");
        shop.db(1).kill();
        shop.awaitCritical(FAILOVER_BLOCKED);
        shop.fixture.cluster.awaitProbeRounds(3);

        shop.follow(FAILOVER_BLOCKED, "enable-global-recoveries");

        shop.fixture.writers.assertAcknowledgedRowsAreOn(shop.awaitWrites());
    }

    /** MariaDB counts a waiting commit in its position, so a position that kept growing would hide the outage. */
    @Test
    void newClientsKeepArrivingWhileTheOnlyAcknowledgerHangs() {
        shop = new IncidentFixture(
                ServerDistribution.MARIADB_11_4, Durability.BLOCKING, Map.of("InstancePollSeconds", 5));
        shop.db(3).kill();
        shop.fixture.awaitGuarantee(shop.db(1), List.of(shop.db(2)), 1);
        shop.db(2).pause();
        try {
            shop.fixture.cluster.awaitFailingFor(shop.db(2), Duration.ZERO);
            Optional<String> position = shop.db(1).queryOne("SELECT @@gtid_binlog_pos");
            shop.fixture.writers.connectTo(shop.db(1));

            shop.awaitCritical(DURABILITY_DEGRADED);
            assertThat(shop.db(1).queryOne("SELECT @@gtid_binlog_pos")).isEqualTo(position);
        } finally {
            shop.db(2).resume();
        }
    }

    private SandboxHaProxy startProxy() throws IOException {
        assumeTrue(SandboxHaProxy.findProgram().isPresent(), "HAProxy is not installed");
        ProxiedLoad.prepare(shop.db(1));
        SandboxHaProxy haproxy = SandboxHaProxy.start(
                folder,
                "shop",
                List.of(shop.db(1).key(), shop.db(2).key(), shop.db(3).key()));
        shop.fixture.cluster.node().editConfiguration(Map.of("Proxies", Map.of("lb", haproxy.definition())));
        shop.fixture.cluster.node().reload();
        assertWritesThrough(haproxy, shop.db(1));
        return haproxy;
    }

    private void assertWritesThrough(SandboxHaProxy haproxy, SandboxServer primary) {
        shop.await("the proxy leads to " + primary, () -> {
            try (Connection connection = ProxiedLoad.connect(haproxy.writerAddress());
                    Statement statement = connection.createStatement();
                    var row = statement.executeQuery("SELECT @@port, @@read_only")) {
                row.next();
                assertThat(List.of(row.getInt(1), row.getInt(2))).containsExactly(primary.port(), 0);
            } catch (SQLException e) {
                throw new AssertionError(e);
            }
        });
    }

    private SandboxServer awaitSuccessor() {
        return shop.fixture.cluster.server(
                shop.fixture.cluster.awaitRecovery().successor().orElseThrow());
    }

    /** Returns the ID of the primary's session that runs such a statement. */
    private String awaitSession(String statementPattern) {
        String query = "SELECT id FROM information_schema.processlist WHERE info LIKE '" + statementPattern + "'";
        shop.await(
                "the statement runs",
                () -> assertThat(shop.db(1).queryOne(query)).isPresent());
        return shop.db(1).queryOne(query).orElseThrow();
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static CompletableFuture<?> executeInBackground(Connection connection, String sql) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        execute(connection, sql);
                    } catch (SQLException killed) {
                        // The test ends the statement.
                    }
                },
                task -> new Thread(task, "background-statement").start());
    }
}
