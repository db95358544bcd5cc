package io.quorate.adapters.mysql.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Rotation;
import io.quorate.adapters.mysql.MySqlFixture;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.SourceChange;
import io.quorate.adapters.mysql.SourceChange.Positioning;
import io.quorate.adapters.mysql.TestPermits;
import io.quorate.adapters.mysql.dialect.Dialect;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import io.quorate.model.gtid.GtidSet;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs replication commands on a real primary and two replicas of each version. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag(Rotation.TAG)
class ReplicationCommandsIT {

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

    @ParameterizedTest
    @EnumSource
    void replicationCommandsWorkOnEachServerVersion(ServerDistribution distribution) throws Exception {
        fixture.assumeAvailable(distribution);
        try (SandboxTopology topology =
                        fixture.sandbox().topology(distribution).replicas(2).start();
                ServerWriter sibling = MySqlFixture.operationsGateway(
                        topology.server("replica1").key());
                ServerWriter replica = MySqlFixture.operationsGateway(
                        topology.server("replica2").key())) {
            topology.primary().execute("CREATE DATABASE work", "CREATE TABLE work.t (id INT PRIMARY KEY)");
            assertDisconnectsClientsButNotReplicas(topology, replica);
            assertStopsAndStartsThreads(replica);
            assertWaitsForRelayLogs(topology, replica);
            assertWaitsForTransactions(topology, replica, distribution);
            assertMovesBelowAnotherSource(topology, sibling, replica);
            assertMovesByCoordinates(topology, replica, distribution);
            assertEscapesHostNames(replica);
            assertSwitchesReadOnly(replica, distribution);
            assertControlsChannelsSeparately(topology, sibling, replica, distribution);
            assertResetsReplication(replica);
        }
    }

    private static void assertDisconnectsClientsButNotReplicas(SandboxTopology topology, ServerWriter replica)
            throws Exception {
        SandboxServer primary = topology.primary();
        primary.execute("CREATE USER app IDENTIFIED BY 'secret'");
        String url = "jdbc:mysql://127.0.0.1:" + primary.port() + "/?sslMode=DISABLED&allowPublicKeyRetrieval=true";
        try (Connection client = DriverManager.getConnection(url, "app", "secret");
                ServerWriter gateway = MySqlFixture.operationsGateway(primary.key())) {
            assertThat(client.isValid(5)).isTrue();
            assertThat(gateway.clients().disconnect()).isPositive();
            Awaitility.await().atMost(TIMEOUT).until(() -> !client.isValid(5));
        }
        assertThat(channel(replica).isReplicating()).isTrue();
    }

    private static void assertStopsAndStartsThreads(ServerWriter replica) throws ServerException {
        replica.stopReplication("", ReplicationThreads.IO);
        assertThat(channel(replica).ioThread()).isEqualTo(ThreadState.STOPPED);
        assertThat(channel(replica).sqlThread()).isEqualTo(ThreadState.RUNNING);
        replica.stopReplication("", ReplicationThreads.BOTH);
        replica.stopReplication("", ReplicationThreads.BOTH);
        assertThat(channel(replica).sqlThread()).isEqualTo(ThreadState.STOPPED);
        replica.startReplication("", ReplicationThreads.BOTH);
        awaitReplicating(replica);
    }

    private static void assertWaitsForRelayLogs(SandboxTopology topology, ServerWriter replica) throws ServerException {
        replica.stopReplication("", ReplicationThreads.SQL);
        topology.primary().execute("INSERT INTO work.t VALUES (1)");
        GtidSet primaryGtids = executedGtids(topology.primary());
        Awaitility.await()
                .atMost(TIMEOUT)
                .until(() -> channel(replica)
                        .retrievedGtids()
                        .map(retrievedGtids -> retrievedGtids.contains(primaryGtids)
                                || primaryGtids.subtract(retrievedGtids).count() < primaryGtids.count())
                        .orElse(false));
        assertThat(replica.awaitRelayLogsApplied("", TIMEOUT)).isFalse();
        replica.startReplication("", ReplicationThreads.SQL);
        assertThat(replica.awaitRelayLogsApplied("", TIMEOUT)).isTrue();
        replica.stopReplication("", ReplicationThreads.IO);
        assertThat(replica.awaitRelayLogsApplied("", TIMEOUT)).isTrue();
        replica.startReplication("", ReplicationThreads.IO);
        awaitReplicating(replica);
    }

    private static void assertWaitsForTransactions(
            SandboxTopology topology, ServerWriter replica, ServerDistribution distribution) throws ServerException {
        topology.primary().execute("INSERT INTO work.t VALUES (2)");
        assertThat(replica.awaitExecuted(executedGtids(topology.primary()), TIMEOUT))
                .isTrue();
        GtidSet futureGtids = GtidSet.parse(
                distribution.isMariaDb()
                        ? "0-1-1000000"
                        : topology.primary().queryOne("SELECT @@server_uuid").orElseThrow() + ":1-1000000");
        long startNanos = System.nanoTime();
        assertThat(replica.awaitExecuted(futureGtids, Duration.ofMillis(300))).isFalse();
        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isBetween(Duration.ofMillis(250), TIMEOUT);
    }

    private static void assertMovesBelowAnotherSource(
            SandboxTopology topology, ServerWriter sibling, ServerWriter replica) throws ServerException {
        ReplicationChannel channelBefore = channel(replica);
        replica.stopReplication("", ReplicationThreads.BOTH);
        replica.changeSource("", new SourceChange(sibling.key(), Positioning.UNCHANGED, Optional.empty()));
        replica.startReplication("", ReplicationThreads.BOTH);
        awaitReplicating(replica);
        ReplicationChannel channelAfter = channel(replica);
        assertThat(channelAfter.source()).isEqualTo(sibling.key());
        assertThat(channelAfter.user()).isEqualTo(channelBefore.user());
        assertThat(channelAfter.security()).isEqualTo(channelBefore.security());
        assertThat(channelAfter.gtidMode()).isEqualTo(channelBefore.gtidMode());
        topology.primary().execute("INSERT INTO work.t VALUES (3)");
        assertThat(replica.awaitExecuted(executedGtids(topology.primary()), TIMEOUT))
                .isTrue();
    }

    private static void assertMovesByCoordinates(
            SandboxTopology topology, ServerWriter replica, ServerDistribution distribution) throws ServerException {
        SandboxServer primary = topology.primary();
        replica.stopReplication("", ReplicationThreads.BOTH);
        BinlogCoordinates binlogEnd = probe(primary).binaryLog().coordinates();
        replica.changeSource(
                "", new SourceChange(primary.key(), Positioning.FILE_AND_POSITION, Optional.of(binlogEnd)));
        replica.startReplication("", ReplicationThreads.BOTH);
        awaitReplicating(replica);
        assertThat(channel(replica).usesGtid()).isFalse();
        primary.execute("INSERT INTO work.t VALUES (4)");
        assertThat(replica.awaitExecuted(executedGtids(primary), TIMEOUT)).isTrue();
        assertThat(replica.awaitRelayLogsApplied("", TIMEOUT)).isTrue();
        assertWaitsForAPosition(topology, replica);

        replica.stopReplication("", ReplicationThreads.BOTH);
        Positioning gtidPositioning = distribution.isMariaDb() ? Positioning.MARIADB_GTID : Positioning.ORACLE_GTID;
        replica.changeSource("", new SourceChange(primary.key(), gtidPositioning, Optional.empty()));
        replica.startReplication("", ReplicationThreads.BOTH);
        awaitReplicating(replica);
        assertThat(channel(replica).usesGtid()).isTrue();
        Positioning otherFlavorsPositioning =
                distribution.isMariaDb() ? Positioning.ORACLE_GTID : Positioning.MARIADB_GTID;
        assertThatThrownBy(() -> replica.changeSource(
                        "", new SourceChange(primary.key(), otherFlavorsPositioning, Optional.empty())))
                .isInstanceOf(ServerException.class);
    }

    private static void assertWaitsForAPosition(SandboxTopology topology, ServerWriter replica) throws ServerException {
        BinlogCoordinates readCoordinates = channel(replica).readCoordinates();
        SandboxServer server = topology.server("replica2");
        Dialect dialect = Dialect.of(probe(server).version());
        String waitForReachedPositionSql =
                dialect.awaitPosition("", readCoordinates.file(), readCoordinates.position(), Duration.ofSeconds(5));
        assertThat(server.queryOne(waitForReachedPositionSql)).get().matches(answer -> Long.parseLong(answer) >= 0);
        String waitForFuturePositionSql = dialect.awaitPosition(
                "", readCoordinates.file(), readCoordinates.position() + 1_000_000, Duration.ofMillis(300));
        assertThat(server.queryOne(waitForFuturePositionSql)).contains("-1");
    }

    private static void assertEscapesHostNames(ServerWriter replica) throws ServerException {
        InstanceKey source = channel(replica).source();
        replica.stopReplication("", ReplicationThreads.BOTH);
        InstanceKey keyWithQuote = new InstanceKey("x', MASTER_PORT = 1 -- ", source.port());
        replica.changeSource("", new SourceChange(keyWithQuote, Positioning.UNCHANGED, Optional.empty()));
        assertThat(channel(replica).source().host().trim())
                .isEqualTo(keyWithQuote.host().trim());
        assertThat(channel(replica).source().port()).isEqualTo(source.port());
        InstanceKey keyWithBackslash = new InstanceKey("x\\' OR", source.port());
        assertThatThrownBy(() -> replica.changeSource(
                        "", new SourceChange(keyWithBackslash, Positioning.UNCHANGED, Optional.empty())))
                .isInstanceOf(ServerException.class);
        replica.changeSource("", new SourceChange(source.detached(), Positioning.UNCHANGED, Optional.empty()));
        assertThat(channel(replica).source()).isEqualTo(source.detached());
        replica.changeSource("", new SourceChange(source, Positioning.UNCHANGED, Optional.empty()));
        replica.startReplication("", ReplicationThreads.BOTH);
        awaitReplicating(replica);
    }

    private static void assertSwitchesReadOnly(ServerWriter replica, ServerDistribution distribution)
            throws ServerException {
        boolean hasSuperReadOnly = !distribution.isMariaDb();
        replica.makeWritable(TestPermits.WRITE);
        assertThat(replica.readStatus().isReadOnly()).isFalse();
        assertThat(replica.readStatus().isSuperReadOnly()).isFalse();
        replica.setReadOnly(/* withSuperReadOnly= */ false, Duration.ofSeconds(7));
        assertThat(replica.readStatus().isReadOnly()).isTrue();
        assertThat(replica.readStatus().isSuperReadOnly()).isFalse();
        replica.setReadOnly(/* withSuperReadOnly= */ true, Duration.ofSeconds(7));
        assertThat(replica.readStatus().isSuperReadOnly()).isEqualTo(hasSuperReadOnly);
    }

    private static void assertControlsChannelsSeparately(
            SandboxTopology topology, ServerWriter sibling, ServerWriter replica, ServerDistribution distribution)
            throws ServerException {
        SandboxServer server = topology.server("replica2");
        int port = sibling.key().port();
        switch (distribution) {
            case MYSQL_8_4, MYSQL_9 ->
                server.execute("CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = "
                        + port + ", SOURCE_USER = 'repl', SOURCE_PASSWORD = 'repl', SOURCE_AUTO_POSITION = 1,"
                        + " GET_SOURCE_PUBLIC_KEY = 1 FOR CHANNEL 'second'");
            case MARIADB_10_11, MARIADB_11_4, MARIADB_11_8 ->
                server.execute("CHANGE MASTER 'second' TO MASTER_HOST = '127.0.0.1',"
                        + " MASTER_PORT = " + port + ", MASTER_USER = 'repl', MASTER_PASSWORD = 'repl',"
                        + " MASTER_USE_GTID = slave_pos, MASTER_SSL = 0, MASTER_SSL_VERIFY_SERVER_CERT = 0");
            default ->
                server.execute("CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = " + port
                        + ", MASTER_USER = 'repl', MASTER_PASSWORD = 'repl', MASTER_AUTO_POSITION = 1"
                        + " FOR CHANNEL 'second'");
        }
        replica.startReplication("second", ReplicationThreads.BOTH);
        awaitReplicating(replica, "second");
        Instance instance = probe(server);
        assertThat(instance.channels()).extracting(ReplicationChannel::name).containsExactly("", "second");
        assertThat(instance.channels().get(1).source()).isEqualTo(sibling.key());
        replica.stopReplication("second", ReplicationThreads.BOTH);
        assertThat(replica.readStatus().channel("second").orElseThrow().ioThread())
                .isEqualTo(ThreadState.STOPPED);
        assertThat(channel(replica).isReplicating()).isTrue();
        replica.resetReplication("second");
        assertThat(replica.readStatus().channels()).hasSize(1);
    }

    private static void assertResetsReplication(ServerWriter replica) throws ServerException {
        replica.stopReplication("", ReplicationThreads.BOTH);
        replica.resetReplication("");
        assertThat(replica.readStatus().channels()).isEmpty();
        assertThat(replica.probe().isReplica()).isFalse();
        assertThatThrownBy(() -> replica.startReplication("", ReplicationThreads.BOTH))
                .isInstanceOfSatisfying(
                        ServerException.class, e -> assertThat(e.errorNumber()).isEqualTo(1200));
    }

    private static void awaitReplicating(ServerWriter gateway) {
        awaitReplicating(gateway, "");
    }

    private static void awaitReplicating(ServerWriter gateway, String channelName) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .until(() -> gateway.readStatus()
                        .channel(channelName)
                        .map(ReplicationChannel::isReplicating)
                        .orElse(false));
    }

    private static ReplicationChannel channel(ServerWriter gateway) throws ServerException {
        return gateway.readStatus().channel("").orElseThrow();
    }

    private static GtidSet executedGtids(SandboxServer server) throws ServerException {
        return probe(server).gtid().executed().orElseThrow();
    }

    private static Instance probe(SandboxServer server) throws ServerException {
        try (ServerGateway gateway = MySqlFixture.probeGateway(server.key())) {
            return gateway.probe();
        }
    }
}
