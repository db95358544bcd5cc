package io.quorate.demo.sandbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.Rotation;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag(Rotation.TAG)
class SandboxIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @ParameterizedTest
    @EnumSource
    void replicationResumesAfterAKillAPauseAndARestart(ServerDistribution distribution) {
        try (SandboxTopology topology =
                TestServers.topology(distribution).replicas(1).start()) {
            SandboxServer primary = topology.primary();
            SandboxServer replica = topology.server("replica1");
            assertThat(primary.queryOne(
                            distribution.isMariaDb() ? "SELECT @@gtid_current_pos" : "SELECT @@gtid_executed"))
                    .contains("");
            assertThat(serverIdentity(replica)).isPresent().isNotEqualTo(serverIdentity(primary));

            primary.execute("CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)");
            primary.execute("INSERT INTO shop.orders VALUES (1)");
            topology.awaitCaughtUp(TIMEOUT);
            assertThat(countOrders(replica)).contains("1");
            assertThat(replica.queryOne("SELECT @@read_only")).contains("1");

            primary.kill();
            assertThat(primary.isRunning()).isFalse();
            primary.start();
            replica.replication().reconnect();
            primary.execute("INSERT INTO shop.orders VALUES (2)");
            SandboxTopology.awaitReplicating(replica, TIMEOUT);
            topology.awaitCaughtUp(TIMEOUT);
            assertThat(countOrders(replica)).contains("2");

            replica.pause();
            primary.execute("INSERT INTO shop.orders VALUES (3)");
            assertThat(replica.isRunning()).isTrue();
            replica.resume();
            topology.awaitCaughtUp(TIMEOUT);
            assertThat(countOrders(replica)).contains("3");

            replica.replication().stop();
            assertThat(replica.replication().isRunning()).isFalse();
            assertThat(replica.replication().source()).contains(primary.key());
            replica.restart();
            SandboxTopology.awaitReplicating(replica, TIMEOUT);
            assertThat(countOrders(replica)).contains("3");
        }
    }

    @Test
    void aQueryIsRepeatedIfItsConnectionIsKilled() throws SQLException {
        try (SandboxTopology topology =
                TestServers.topology(ServerDistribution.MYSQL_8_0).replicas(0).start()) {
            SandboxServer server = topology.primary();
            server.execute("CREATE DATABASE shop", "CREATE TABLE shop.orders (id INT PRIMARY KEY)");
            String query = "SELECT COUNT(*) FROM shop.orders";
            String waitingSession = "SELECT id FROM information_schema.processlist WHERE info = '" + query + "'";
            CompletableFuture<Optional<String>> count;
            try (Connection locker = server.connect();
                    Statement lock = locker.createStatement()) {
                lock.execute("LOCK TABLES shop.orders WRITE");
                count = CompletableFuture.supplyAsync(() -> server.queryOne(query));
                String id = await().atMost(TIMEOUT)
                        .until(() -> server.queryOne(waitingSession), Optional::isPresent)
                        .orElseThrow();
                server.execute("KILL " + id);
            }
            assertThat(count.join()).contains("0");
        }
    }

    private static Optional<String> serverIdentity(SandboxServer server) {
        return server.queryOne(server.distribution().isMariaDb() ? "SELECT @@server_id" : "SELECT @@server_uuid");
    }

    private static Optional<String> countOrders(SandboxServer server) {
        return server.queryOne("SELECT COUNT(*) FROM shop.orders");
    }

    /** The documented privileges suffice for each statement of a failover. */
    @ParameterizedTest
    @EnumSource
    void theMonitoringAccountHasThePrivilegesForAFailover(ServerDistribution distribution) throws SQLException {
        try (SandboxTopology topology =
                        TestServers.topology(distribution).replicas(1).start();
                Connection connection = connectAsMonitor(topology.server("replica1"));
                Statement statement = connection.createStatement()) {
            SandboxServer replica = topology.server("replica1");
            ReplicationSql sql = new ReplicationSql(replica.installation());
            statement.execute(sql.status());
            statement.execute("SHOW PROCESSLIST");
            statement.execute(sql.stop());
            statement.execute(sql.changeSource(topology.primary().key(), ChannelSpec.standard()));
            statement.execute(sql.start());
            statement.execute(sql.stop());
            statement.execute(sql.reset());
            if (!distribution.isMariaDb()) {
                statement.execute("SET GLOBAL super_read_only = 0");
                statement.execute("SELECT * FROM performance_schema.replication_group_members");
            }
            statement.execute("SET GLOBAL read_only = 0");
            assertThat(replica.queryOne("SELECT @@read_only")).contains("0");
        }
    }

    private static Connection connectAsMonitor(SandboxServer server) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:mysql://" + server.key() + "/?sslMode=DISABLED&allowPublicKeyRetrieval=true",
                "quorate",
                "quorate");
    }

    @Test
    void replicatesThroughAChainOfAscendingVersions() {
        TestServers.sandbox(ServerDistribution.MYSQL_8_0_12, ServerDistribution.MYSQL_8_0, ServerDistribution.MYSQL_9);
        try (SandboxTopology topology = TestServers.topology(ServerDistribution.MYSQL_5_7)
                .replica(ReplicaSpec.named("middle").withDistribution(ServerDistribution.MYSQL_8_0_12))
                .replica(ReplicaSpec.named("delayed")
                        .withDistribution(ServerDistribution.MYSQL_8_0)
                        .delayedBy(Duration.ofHours(1)))
                .replica(ReplicaSpec.named("low")
                        .withDistribution(ServerDistribution.MYSQL_8_0)
                        .below("middle"))
                .replica(ReplicaSpec.named("lowest")
                        .withDistribution(ServerDistribution.MYSQL_9)
                        .below("low"))
                .start()) {
            topology.primary().execute("CREATE DATABASE shop");
            SandboxTopology.awaitCaughtUp(topology.server("lowest"), topology.primary(), TIMEOUT);

            String schemaCountQuery = "SELECT COUNT(*) FROM information_schema.schemata WHERE schema_name = 'shop'";
            await("the last replica of the chain has the database")
                    .atMost(TIMEOUT)
                    .until(() ->
                            topology.server("lowest").queryOne(schemaCountQuery).equals(Optional.of("1")));
            assertThat(topology.server("delayed").queryOne(schemaCountQuery)).contains("0");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_11_4"})
    void aStalledLinkBlocksTheMonitoringAccountButNotReplication(ServerDistribution distribution) throws SQLException {
        try (SandboxTopology topology = TestServers.topology(distribution)
                .primary(ServerSpec::behindLink)
                .replicas(1)
                .start()) {
            SandboxServer primary = topology.primary();
            StallableLink link = primary.link().orElseThrow();
            try (Connection openedBeforeStall = connectAsMonitor(primary)) {
                link.stallAllExceptAccount(SandboxAccounts.REPLICATION);
                primary.execute("CREATE DATABASE shop");
                topology.awaitCaughtUp(TIMEOUT);
                openedBeforeStall.setNetworkTimeout(Runnable::run, 300);
                assertThat(openedBeforeStall.isValid(1)).isFalse();
            }
            link.resume();
            try (Connection openedAfterResume = connectAsMonitor(primary)) {
                assertThat(openedAfterResume.isValid(5)).isTrue();
            }
        }
    }

    @Test
    void closingTheSandboxLeavesNoProcessesOrFiles(@TempDir Path workFolder) {
        TestServers.sandbox(ServerDistribution.MARIADB_11_4);
        SandboxFolders standardFolders = SandboxFolders.standard();
        ProcessHandle process;
        try (Sandbox sandbox = Sandbox.open(
                new SandboxFolders(standardFolders.archives(), standardFolders.cache(), workFolder), message -> {})) {
            process = ProcessHandle.of(
                            sandbox.start(ServerDistribution.MARIADB_11_4).pid())
                    .orElseThrow();
            assertThat(process.isAlive()).isTrue();
            assertThat(workFolder).isNotEmptyDirectory();
        }
        assertThat(process.isAlive()).isFalse();
        assertThat(workFolder).isEmptyDirectory();
    }

    @Test
    void explainsWhyAVersionIsUnavailable(@TempDir Path emptyFolder) {
        SandboxFolders emptyFolders =
                new SandboxFolders(emptyFolder.resolve("none"), emptyFolder.resolve("cache"), emptyFolder);
        try (Sandbox sandbox = Sandbox.open(emptyFolders, message -> {})) {
            assertThat(sandbox.unavailabilityReason(ServerDistribution.MYSQL_8_0))
                    .hasValueSatisfying(reason -> assertThat(reason)
                            .contains("MySQL 8.0.31 is not available here")
                            .contains("mysql-8.0.31.jar")
                            .doesNotContain("\n"));
            assertThat(sandbox.unavailabilityReason(ServerDistribution.MYSQL_9))
                    .hasValueSatisfying(reason -> assertThat(reason).contains("bin/fetch-servers"));
        }
    }

    @Test
    void aStartupFailureIncludesTheServerLog() {
        Sandbox sandbox = TestServers.sandbox(ServerDistribution.MARIADB_11_4);
        ServerSpec invalidSpec = ServerSpec.of(ServerDistribution.MARIADB_11_4).with("no-such-option=1");
        assertThatThrownBy(() -> sandbox.start(invalidSpec))
                .isInstanceOf(SandboxException.class)
                .hasMessageContaining("no-such-option");
    }

    @Test
    void picksTheFirstAvailableVersion() {
        assertThat(TestServers.sandbox(ServerDistribution.MYSQL_8_0)
                        .firstAvailable(List.of(ServerDistribution.MYSQL_8_0, ServerDistribution.MARIADB_11_4)))
                .isEqualTo(ServerDistribution.MYSQL_8_0);
    }
}
