package io.quorate.adapters.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.Rotation;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Blockage;
import io.quorate.model.Instance;
import io.quorate.model.ProbeFailure.Kind;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that probes detect servers that are alive but refuse clients or wait for locks. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag(Rotation.TAG)
class ServerImpairmentsIT {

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

    private static Connection connect(SandboxServer server) throws SQLException {
        return connect(server, MySqlFixture.USER);
    }

    /** The password equals the user name. */
    private static Connection connect(SandboxServer server, String user) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:mysql://" + server.key() + "/?allowPublicKeyRetrieval=true&sslMode=DISABLED", user, user);
    }

    /**
     * Opens all {@code max_connections} connections plus the one reserved for administrators, which this account may
     * use. Retries because the server still counts recently closed connections for a while.
     */
    private static List<Connection> exhaustConnections(SandboxServer server) {
        int connectionLimit =
                Integer.parseInt(server.queryOne("SELECT @@max_connections + 1").orElseThrow());
        List<Connection> openConnections = new ArrayList<>();
        Awaitility.await().atMost(TIMEOUT).until(() -> {
            try {
                openConnections.add(connect(server));
            } catch (SQLException tooManyConnections) {
                assertThat(tooManyConnections.getErrorCode()).isEqualTo(1040);
            }
            return openConnections.size() == connectionLimit;
        });
        return openConnections;
    }

    private ServerSpec specWithAdminInterface(ServerDistribution distribution) throws IOException {
        ServerSpec spec = ServerSpec.of(distribution).with("max-connections=4");
        return distribution.isMariaDb()
                ? spec.with("extra-port=" + FreePort.allocate(), "extra-max-connections=2")
                : spec.with("admin-address=127.0.0.1", "admin-port=" + FreePort.allocate());
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_11_4"})
    void probesAServerAtMaxConnectionsThroughItsAdminInterface(ServerDistribution distribution) throws Exception {
        fixture.assumeAvailable(distribution);
        try (SandboxServer server = fixture.sandbox().start(specWithAdminInterface(distribution));
                ServerGateway gatewayThatProbedEarlier = MySqlFixture.probeGateway(server.key());
                ServerGateway newGateway = MySqlFixture.probeGateway(server.key())) {
            if (!distribution.isMariaDb()) {
                server.execute("GRANT SERVICE_CONNECTION_ADMIN ON *.* TO 'quorate'@'%'");
            }
            assertThat(gatewayThatProbedEarlier.probe().impairments().refusesClients())
                    .isFalse();
            gatewayThatProbedEarlier.close();
            List<Connection> openConnections = exhaustConnections(server);
            try {
                ServerException connectionError = catchThrowableOfType(ServerException.class, newGateway::probe);
                assertThat(connectionError.failure().kind()).isEqualTo(Kind.TOO_MANY_CONNECTIONS);
                Instance instance = gatewayThatProbedEarlier.probe();
                assertThat(instance.impairments().refusesClients()).isTrue();
            } finally {
                for (Connection connection : openConnections) {
                    connection.close();
                }
            }
            gatewayThatProbedEarlier.close();
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(() -> !gatewayThatProbedEarlier.probe().impairments().refusesClients());
        }
    }

    @Test
    void offlineModeDisconnectsAndRefusesClients() throws Exception {
        ServerDistribution distribution = ServerDistribution.MYSQL_8_0;
        fixture.assumeAvailable(distribution);
        try (SandboxServer server = fixture.sandbox().start(distribution);
                ServerWriter gateway = MySqlFixture.operationsGateway(server.key())) {
            server.execute("CREATE USER app@'%' IDENTIFIED WITH mysql_native_password BY 'app'");
            try (Connection client = connect(server, "app")) {
                gateway.clients().setOfflineMode(true);
                Awaitility.await().atMost(TIMEOUT).until(() -> !client.isValid(1));
                assertThat(catchThrowableOfType(SQLException.class, () -> connect(server, "app"))
                                .getErrorCode())
                        .isEqualTo(3032);
            }
            gateway.clients().setOfflineMode(false);
            connect(server, "app").close();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_11_4"})
    void detectsAnApplierThatWaitsForALock(ServerDistribution distribution) throws Exception {
        fixture.assumeAvailable(distribution);
        try (SandboxTopology servers =
                        fixture.sandbox().topology(distribution).replicas(1).start();
                ServerGateway gateway =
                        MySqlFixture.probeGateway(servers.server("replica1").key())) {
            SandboxServer primary = servers.primary();
            SandboxServer replica = servers.server("replica1");
            primary.execute(
                    "CREATE DATABASE app",
                    "GRANT SELECT, LOCK TABLES ON app.* TO 'quorate'@'%'",
                    "CREATE TABLE app.t (id INT PRIMARY KEY)");
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(() -> replica.queryOne("SELECT 1 FROM information_schema.tables WHERE table_schema = 'app'")
                            .isPresent());
            assertDetectsLocksWhileTheApplierIsIdle(replica, gateway);
            try (Connection lockingConnection = connect(replica);
                    Statement lockStatement = lockingConnection.createStatement()) {
                lockStatement.execute("LOCK TABLES app.t READ");
                primary.execute("INSERT INTO app.t VALUES (1)");
                Awaitility.await().atMost(TIMEOUT).untilAsserted(() -> {
                    Instance instance = gateway.probe();
                    assertThat(instance.isReplicating()).isTrue();
                    assertThat(instance.impairments().applierWaitState()).startsWith("Waiting for ");
                });
                assertThat(gateway.clients().findBlockage(/* hasBacklog= */ true))
                        .contains(Blockage.APPLIER_WAITING);
                try (ServerGateway newGateway = MySqlFixture.probeGateway(replica.key())) {
                    assertThat(newGateway.probe().impairments().applierWaitState())
                            .as("a new gateway's first probe reports the waiting applier")
                            .isNotEmpty();
                }
            }
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(() ->
                            gateway.probe().impairments().applierWaitState().isEmpty());
        }
    }

    /** No applier waits for these locks, so they must be detected directly. */
    private static void assertDetectsLocksWhileTheApplierIsIdle(SandboxServer replica, ServerGateway gateway)
            throws Exception {
        boolean isMariaDb = replica.distribution().isMariaDb();
        Map<String, Blockage> blockageByLockSql = isMariaDb
                ? Map.of(
                        "FLUSH TABLES WITH READ LOCK", Blockage.GLOBAL_READ_LOCK,
                        "BACKUP STAGE START;BACKUP STAGE BLOCK_COMMIT", Blockage.GLOBAL_READ_LOCK)
                : Map.of(
                        "FLUSH TABLES WITH READ LOCK", Blockage.GLOBAL_READ_LOCK,
                        "LOCK INSTANCE FOR BACKUP", Blockage.BACKUP_LOCK,
                        "LOCK TABLES app.t READ", Blockage.TABLE_LOCK);
        Awaitility.await()
                .atMost(TIMEOUT)
                .until(() -> gateway.probe().channel().orElseThrow().isSqlThreadUpToDate());
        Optional<BinlogCoordinates> binlogEndBefore = gateway.readBinlogEnd();
        for (Map.Entry<String, Blockage> lock : blockageByLockSql.entrySet()) {
            try (Connection lockingConnection = replica.connect();
                    Statement statement = lockingConnection.createStatement()) {
                for (String sql : lock.getKey().split(";", -1)) {
                    statement.execute(sql);
                }
                assertThat(gateway.clients().findBlockage(/* hasBacklog= */ false))
                        .as(lock.getKey())
                        .contains(lock.getValue());
                if (!isMariaDb) {
                    assertThat(gateway.probe().impairments().heldLock()).contains(lock.getValue());
                }
            }
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(() -> gateway.clients()
                            .findBlockage(/* hasBacklog= */ true)
                            .isEmpty());
        }
        assertThat(gateway.readBinlogEnd())
                .as("the lock checks write nothing to the binary log")
                .isEqualTo(binlogEndBefore);
    }
}
