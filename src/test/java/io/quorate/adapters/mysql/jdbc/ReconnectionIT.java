package io.quorate.adapters.mysql.jdbc;

import static io.quorate.adapters.mysql.jdbc.JdbcServerGatewaysFixtures.singleAccountGateways;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.Accounts;
import io.quorate.adapters.mysql.MySqlFixture;
import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.MySqlSettingsFixtures;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.TestClaims;
import io.quorate.adapters.mysql.connection.ConnectionFactory;
import io.quorate.adapters.mysql.connection.ServerConnection;
import io.quorate.adapters.mysql.connection.TlsContext;
import io.quorate.adapters.mysql.resolve.SystemNameService;
import io.quorate.adapters.mysql.sql.CallDeadline;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.InstanceKey;
import io.quorate.model.Secret;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Forced reconnects of a replica, which lower {@code slave_net_timeout} and must restore it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReconnectionIT {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @SuppressWarnings("NullAway.Init") // set before the first test
    private MySqlFixture fixture;

    @BeforeAll
    void open() {
        fixture = new MySqlFixture();
    }

    @AfterAll
    void close() {
        fixture.close();
    }

    private SandboxTopology startTopology(ServerDistribution distribution) {
        fixture.assumeAvailable(distribution);
        return fixture.sandbox().topology(distribution).replicas(1).start();
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_11_4"})
    void reconnectsWithoutThePrivilegeToLowerTheNetTimeout(ServerDistribution distribution) throws Exception {
        try (SandboxTopology servers = startTopology(distribution)) {
            SandboxServer replica = servers.server("replica1");
            if (!distribution.isMariaDb()) {
                replica.execute("SET GLOBAL super_read_only = OFF");
            }
            replica.execute(
                    "SET SESSION sql_log_bin = 0",
                    "CREATE USER 'restricted'@'%' IDENTIFIED BY 'restricted'",
                    distribution.isMariaDb()
                            ? "GRANT REPLICATION SLAVE ADMIN, SLAVE MONITOR ON *.* TO 'restricted'@'%'"
                            : "GRANT REPLICATION_SLAVE_ADMIN, REPLICATION CLIENT ON *.* TO 'restricted'@'%'");
            try (ServerWriter gateway = gatewayAs("restricted", replica.key())) {
                assertThat(gateway.reconnectReplication("", CONNECT_TIMEOUT, () -> true))
                        .isTrue();
            }
            Awaitility.await().atMost(TIMEOUT).until(() -> replica.replication().isRunning());
        }
    }

    /** Runs only on MySQL, because MariaDB does not record which account set a variable. */
    @Test
    void restoresANetTimeoutThatACrashedNodeLeftLowered() throws Exception {
        try (SandboxTopology servers = startTopology(ServerDistribution.MYSQL_8_0)) {
            SandboxServer replica = servers.server("replica1");
            MySqlSettings settings = MySqlFixture.settings();
            ConnectionFactory connectionFactory = new ConnectionFactory(
                    settings,
                    key -> List.of(new Accounts.Account(settings.user(), settings.password())),
                    new SystemNameService(),
                    new TlsContext(settings.tls()));
            ServerConnection crashedNodeConnection =
                    connectionFactory.open(replica.key(), TIMEOUT, CallDeadline.in(TIMEOUT), pendingIo -> {});
            crashedNodeConnection.query(NetTimeoutOverride.assignment("1"));
            crashedNodeConnection.close();
            try (ServerWriter gateway = MySqlFixture.operationsGateway(replica.key())) {
                assertThat(gateway.reconnectReplication("", CONNECT_TIMEOUT, () -> true))
                        .isTrue();
            }
            assertThat(replica.queryOne("SELECT @@global.slave_net_timeout")).contains("60");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_11_4"})
    void restoresTheNetTimeoutAfterAReconnect(ServerDistribution distribution) throws Exception {
        try (SandboxTopology servers = startTopology(distribution)) {
            SandboxServer replica = servers.server("replica1");
            for (String seconds : List.of("47", "4", "9", "1")) {
                replica.execute("SET GLOBAL slave_net_timeout = " + seconds);
                try (ServerWriter gateway = MySqlFixture.operationsGateway(replica.key())) {
                    assertThat(gateway.reconnectReplication("", CONNECT_TIMEOUT, () -> true))
                            .isTrue();
                }
                assertThat(replica.queryOne("SELECT @@global.slave_net_timeout"))
                        .contains(seconds);
            }
        }
    }

    /**
     * With the default {@code slave_net_timeout} of 60 s, the I/O thread would report no error for a minute, and
     * MariaDB could not stop the thread during that time.
     */
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_11_4"})
    void aReplicaStartedWithAShortTimeoutDetectsAHungSource(ServerDistribution distribution) throws Exception {
        try (SandboxTopology servers = startTopology(distribution)) {
            SandboxServer replica = servers.server("replica1");
            try (ServerWriter gateway = MySqlFixture.operationsGateway(replica.key())) {
                gateway.stopReplication("", ReplicationThreads.BOTH);
                servers.primary().pause();
                gateway.startReplicationWithShortTimeout("");
                assertThat(replica.queryOne("SELECT @@global.slave_net_timeout"))
                        .contains("60");
                Awaitility.await()
                        .atMost(TIMEOUT.dividedBy(2))
                        .until(() -> gateway.readStatus()
                                .channel("")
                                .filter(channel -> channel.ioError().isLostConnection())
                                .isPresent());
                gateway.stopReplication("", ReplicationThreads.BOTH);
            } finally {
                servers.primary().resume();
            }
        }
    }

    @Test
    void aProbeRestoresTheNetTimeoutAfterAnInterruptedCall() throws Exception {
        JdbcServerGateways gateways = singleAccountGateways(MySqlFixture.settings(), InstantSource.system());
        try (SandboxTopology servers = startTopology(ServerDistribution.MARIADB_11_4)) {
            SandboxServer replica = servers.server("replica1");
            String netTimeoutQuery = "SELECT @@global.slave_net_timeout";
            replica.replication().stop();
            replica.execute("SET GLOBAL slave_net_timeout = 47");
            servers.primary().pause();
            FutureTask<Boolean> call;
            try (ServerWriter gateway = gateways.forChanges(replica.key(), TestClaims.CLAIM)) {
                call = new FutureTask<>(() -> gateway.reconnectReplication("", Duration.ofSeconds(30), () -> true));
                new Thread(call).start();
                Awaitility.await()
                        .atMost(TIMEOUT)
                        .untilAsserted(() ->
                                assertThat(replica.queryOne(netTimeoutQuery)).contains("30"));
            }
            assertThat(call).failsWithin(TIMEOUT);
            assertThat(replica.queryOne(netTimeoutQuery)).contains("30");

            try (ServerGateway probeGateway = gateways.forProbing(replica.key())) {
                probeGateway.probe();
            }
            assertThat(replica.queryOne(netTimeoutQuery)).contains("47");
        }
    }

    private static ServerWriter gatewayAs(String user, InstanceKey key) {
        return singleAccountGateways(MySqlSettingsFixtures.withAccount(user, Secret.of(user)), InstantSource.system())
                .forChanges(key, TestClaims.CLAIM);
    }
}
