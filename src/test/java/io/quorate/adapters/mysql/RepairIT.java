package io.quorate.adapters.mysql;

import static io.quorate.adapters.mysql.jdbc.JdbcServerGatewaysFixtures.singleAccountGateways;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mysql.cj.jdbc.JdbcConnection;
import io.quorate.Rotation;
import io.quorate.adapters.mysql.jdbc.JdbcServerGateways;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationError;
import io.quorate.model.Secret;
import io.quorate.model.gtid.GtidSet;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Breaks real replicas of each version and repairs them with the privileges that the manual recommends. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag(Rotation.TAG)
class RepairIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /**
     * The UUID of these GTIDs sorts after every server's UUID. This exposes code that assumes that the last entry of
     * {@code gtid_executed} belongs to the source.
     */
    private static final String ERRANT_GTIDS = "ffffffff-ffff-4fff-8fff-ffffffffffff:1-3";

    /**
     * The errors "access denied", "plugin not loaded" and "plugin requires a secure connection". Any of them can
     * occur, because MySQL 8 hides that an account does not exist by choosing a random authentication plugin.
     */
    private static final Object[] LOGIN_ERRORS = {1045, 1524, 2061};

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

    @ParameterizedTest
    @EnumSource
    void repairsAReplica(ServerDistribution distribution) throws Exception {
        fixture.assumeAvailable(distribution);
        try (SandboxTopology topology =
                        fixture.sandbox().topology(distribution).replicas(1).start();
                ServerWriter replica = MySqlFixture.operationsGateway(
                        topology.server("replica1").key())) {
            SandboxServer primary = topology.primary();
            SandboxServer replicaServer = topology.server("replica1");
            primary.execute("CREATE DATABASE work", "CREATE TABLE work.t (id INT PRIMARY KEY)");
            awaitCaughtUp(primary, replica);
            assertThat(replica.history().failingTransaction("")).isEmpty();
            if (!distribution.isMariaDb()) {
                commitErrantTransactions(replicaServer);
            }
            assertSkipsTheFailingTransaction(primary, replicaServer, replica, setWorkersSql(distribution, 0));
            assertSkipsTheFailingTransaction(primary, replicaServer, replica, setWorkersSql(distribution, 4));
            assertSetsTheDelay(replica, distribution);
            assertChangesTheAccount(replica, distribution);
            assertKillsAQuery(replicaServer, replica);
            if (!distribution.isMariaDb()) {
                assertResetsGtidHistory(replica);
            }
        }
    }

    private static String setWorkersSql(ServerDistribution distribution, int count) {
        boolean usesReplicaKeywords = TestServers.refusesLegacyKeywords(distribution);
        String variableName = usesReplicaKeywords ? "replica_parallel_workers" : "slave_parallel_workers";
        int effectiveCount = usesReplicaKeywords ? Math.max(1, count) : count;
        return "SET GLOBAL " + variableName + " = " + effectiveCount;
    }

    private static void commitErrantTransactions(SandboxServer replicaServer) {
        for (int i = 1; i <= 3; i++) {
            replicaServer.execute(
                    "SET SESSION GTID_NEXT = '" + ERRANT_GTIDS.replace("1-3", String.valueOf(i)) + "'",
                    "BEGIN",
                    "COMMIT",
                    "SET SESSION GTID_NEXT = 'AUTOMATIC'");
        }
    }

    private static void assertSkipsTheFailingTransaction(
            SandboxServer primary, SandboxServer replicaServer, ServerWriter replica, String setWorkersSql)
            throws Exception {
        replica.stopReplication("", ReplicationThreads.BOTH);
        replicaServer.execute(setWorkersSql);
        long id = Long.parseLong(primary.queryOne("SELECT COUNT(*) FROM work.t").orElseThrow()) + 1;
        String setReadOnlySql = replicaServer.distribution().isMariaDb()
                ? "SET GLOBAL read_only = 1"
                : "SET GLOBAL super_read_only = 1";
        replicaServer.execute(
                setReadOnlySql.replace("= 1", "= 0"),
                "SET SESSION sql_log_bin = 0",
                "INSERT INTO work.t VALUES (" + id + ")",
                setReadOnlySql);
        replica.startReplication("", ReplicationThreads.BOTH);
        primary.execute("INSERT INTO work.t VALUES (" + id + ")", "INSERT INTO work.t VALUES (" + (id + 1) + ")");
        Awaitility.await()
                .atMost(TIMEOUT)
                .until(() -> replica.history().failingTransaction("").isPresent());
        FailingTransaction failingTransaction =
                replica.history().failingTransaction("").orElseThrow();
        assertThat(failingTransaction.errorNumber()).isIn(1062, 1032);
        assertProbeExplainsTheError(replica, failingTransaction, id);
        if (replicaServer.distribution().isMariaDb()) {
            assertThat(failingTransaction.gtid()).isEmpty();
            replica.stopReplication("", ReplicationThreads.BOTH);
            skipNextAsRoot(replicaServer, replica);
            replica.startReplication("", ReplicationThreads.BOTH);
        } else {
            replica.history().injectEmpty(failingTransaction.gtid().orElseThrow());
            replica.startReplication("", ReplicationThreads.SQL);
        }
        awaitCaughtUp(primary, replica);
        assertThat(replica.history().failingTransaction("")).isEmpty();
        assertThat(replicaServer.queryOne("SELECT COUNT(*) FROM work.t"))
                .isEqualTo(primary.queryOne("SELECT COUNT(*) FROM work.t"));
    }

    private static void assertProbeExplainsTheError(
            ServerWriter replica, FailingTransaction transaction, long duplicateId) throws ServerException {
        String message = replica.probe().channel().orElseThrow().sqlError().message();
        assertThat(message).contains("Duplicate entry").doesNotContain("'" + duplicateId + "'");
        if (transaction.message().contains("transaction '")) {
            assertThat(message).contains(transaction.gtid().orElseThrow().toString());
        }
    }

    /** Skipping is the only operation that needs SUPER on MariaDB, and the recommended account lacks it. */
    private static void skipNextAsRoot(SandboxServer replicaServer, ServerWriter replica) throws ServerException {
        assertThatThrownBy(() -> replica.history().skipNext(""))
                .isInstanceOfSatisfying(
                        ServerException.class, e -> assertThat(e.errorNumber()).isEqualTo(1227));
        JdbcServerGateways rootGateways =
                singleAccountGateways(MySqlSettingsFixtures.withAccount("root", Secret.NONE), InstantSource.system());
        try (ServerWriter root = rootGateways.forChanges(replicaServer.key(), TestClaims.CLAIM)) {
            root.history().skipNext("");
        }
    }

    private static void assertSetsTheDelay(ServerWriter replica, ServerDistribution distribution)
            throws ServerException {
        ReplicationThreads threadsToStop = distribution.isMariaDb() ? ReplicationThreads.BOTH : ReplicationThreads.SQL;
        assertThatThrownBy(() -> replica.channelSettings().setDelay("", Duration.ofHours(1)))
                .isInstanceOf(ServerException.class);
        replica.stopReplication("", threadsToStop);
        replica.channelSettings().setDelay("", Duration.ofHours(1));
        assertThat(channel(replica).configuredDelay()).isEqualTo(Duration.ofHours(1));
        replica.channelSettings().setDelay("", Duration.ZERO);
        replica.startReplication("", threadsToStop);
        assertThat(channel(replica).configuredDelay()).isZero();
    }

    private static void assertChangesTheAccount(ServerWriter replica, ServerDistribution distribution)
            throws ServerException {
        ReplicationCredentials validCredentials = ReplicationCredentials.of("repl", Secret.of("repl"));
        if (distribution.isMariaDb()) {
            assertThat(replica.channelSettings().readCredentials("")).isEmpty();
        } else {
            assertThat(replica.channelSettings().readCredentials("")).contains(validCredentials);
        }
        replica.stopReplication("", ReplicationThreads.BOTH);
        replica.channelSettings().setCredentials("", ReplicationCredentials.of("nobody", Secret.of("it's")));
        replica.startReplication("", ReplicationThreads.BOTH);
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(channel(replica).ioError())
                        .extracting(ReplicationError::number)
                        .isIn(LOGIN_ERRORS));
        replica.stopReplication("", ReplicationThreads.BOTH);
        replica.channelSettings().setCredentials("", validCredentials);
        replica.startReplication("", ReplicationThreads.BOTH);
        Awaitility.await().atMost(TIMEOUT).until(() -> channel(replica).isReplicating());
    }

    private static void assertKillsAQuery(SandboxServer server, ServerWriter replica) throws Exception {
        try (Connection connection = connectAsUser(server);
                Statement statement = connection.createStatement()) {
            long id = connection.unwrap(JdbcConnection.class).getId();
            CompletableFuture<Boolean> sleepCompleted =
                    CompletableFuture.supplyAsync(() -> sleepsToCompletion(statement));
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(() -> server.queryOne("SELECT COUNT(*) FROM information_schema.processlist WHERE id = " + id
                                    + " AND info LIKE 'SELECT SLEEP%'")
                            .orElseThrow()
                            .equals("1"));
            replica.killQuery(id);
            assertThat(sleepCompleted.get(60, TimeUnit.SECONDS)).isFalse();
            assertThat(connection.isValid(5)).isTrue();
        }
    }

    /** Since MySQL 8.0.16, an ordinary account cannot kill an administrator's query. */
    private static Connection connectAsUser(SandboxServer server) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:mysql://127.0.0.1:" + server.port() + "/?allowPublicKeyRetrieval=true&sslMode=DISABLED",
                MySqlFixture.USER,
                MySqlFixture.PASSWORD);
    }

    /** An interrupted SLEEP returns 1 or fails with an error, depending on the server. */
    private static boolean sleepsToCompletion(Statement statement) {
        try (ResultSet rows = statement.executeQuery("SELECT SLEEP(600)")) {
            return rows.next() && rows.getInt(1) == 0;
        } catch (SQLException interrupted) {
            return false;
        }
    }

    private static void assertResetsGtidHistory(ServerWriter replica) throws ServerException {
        replica.stopReplication("", ReplicationThreads.BOTH);
        GtidSet executed = replica.readStatus().executed().orElseThrow();
        GtidSet withoutErrantGtids = executed.subtract(GtidSet.parse(ERRANT_GTIDS));
        assertThat(withoutErrantGtids).isNotEqualTo(executed);
        replica.history().reset();
        assertThat(replica.readStatus().executed().orElseThrow().isEmpty()).isTrue();
        replica.history().setPurged(withoutErrantGtids);
        assertThat(replica.readStatus().executed()).contains(withoutErrantGtids);
        replica.startReplication("", ReplicationThreads.BOTH);
        Awaitility.await().atMost(TIMEOUT).until(() -> channel(replica).isReplicating());
        assertThat(replica.readStatus().executed().orElseThrow().contains(withoutErrantGtids))
                .isTrue();
    }

    private static void awaitCaughtUp(SandboxServer primary, ServerWriter replica) throws ServerException {
        try (ServerGateway gateway = MySqlFixture.probeGateway(primary.key())) {
            GtidSet executed = gateway.readStatus().executed().orElseThrow();
            assertThat(replica.awaitExecuted(executed, TIMEOUT)).isTrue();
        }
    }

    private static ReplicationChannel channel(ServerWriter gateway) throws ServerException {
        return gateway.readStatus().channel("").orElseThrow();
    }
}
