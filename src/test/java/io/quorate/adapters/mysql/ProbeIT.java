package io.quorate.adapters.mysql;

import static io.quorate.adapters.mysql.MySqlSettingsFixtures.withProbing;
import static io.quorate.adapters.mysql.MySqlSettingsFixtures.withQueries;
import static io.quorate.adapters.mysql.jdbc.JdbcServerGatewaysFixtures.singleAccountGateways;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import io.quorate.adapters.mysql.jdbc.JdbcServerGateways;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.demo.sandbox.ReplicaSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.PromotionRule;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationLag;
import io.quorate.model.Secret;
import io.quorate.model.ServerFlavor;
import io.quorate.model.ThreadState;
import io.quorate.model.gtid.GtidSet;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Probes a chain of three real servers of each version: a primary, an intermediate source and a replica. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag(Rotation.TAG)
class ProbeIT {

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
    void probeReadsAllFieldsOfEachServerInAChain(ServerDistribution distribution) throws Exception {
        fixture.assumeAvailable(distribution);
        try (SandboxTopology topology = fixture.sandbox()
                .topology(distribution)
                .replica(ReplicaSpec.named("middle"))
                .replica(ReplicaSpec.named("last").below("middle"))
                .start()) {
            topology.primary().execute("CREATE DATABASE IF NOT EXISTS probed", "CREATE TABLE probed.things (id INT)");
            topology.awaitCaughtUp(Duration.ofSeconds(60));
            Instance primary = probe(topology.primary());
            awaitCheckpoint(topology.server("middle"));
            Instance intermediateSource = probe(topology.server("middle"));
            Instance leafReplica = probe(topology.server("last"));

            assertPrimaryFields(primary, topology, distribution);
            assertIntermediateFields(intermediateSource, primary, topology, distribution);
            assertThat(leafReplica.upstream()).contains(intermediateSource.key());
            assertThat(leafReplica.replicas()).isEmpty();
            assertThat(leafReplica.isReplicating()).isTrue();
            assertRoundTrips(topology.server("middle"));
            assertDetectsStoppedIoThread(topology.server("last"), distribution);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_5_7", "MYSQL_8_0", "MARIADB_11_4"})
    void findsReplicasWithoutReportHost(ServerDistribution distribution) throws Exception {
        fixture.assumeAvailable(distribution);
        try (SandboxTopology topology = fixture.sandbox()
                .topology(distribution)
                .replica(ReplicaSpec.named("nameless").with("report-host="))
                .replica(ReplicaSpec.named("named"))
                .start()) {
            assertThat(probe(topology.primary()).replicas())
                    .containsExactlyInAnyOrder(
                            // The source resolves the address of a client to its name.
                            new InstanceKey(
                                    "localhost", topology.server("nameless").port()),
                            topology.server("named").key());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_11_4"})
    void identifiesServersByTheirOwnHostname(ServerDistribution distribution) throws Exception {
        fixture.assumeAvailable(distribution);
        MySqlSettings settings = MySqlSettingsFixtures.withAccount(MySqlFixture.USER, Secret.of(MySqlFixture.PASSWORD));
        JdbcServerGateways gateways = singleAccountGateways(settings, InstantSource.system());
        try (SandboxTopology topology =
                        fixture.sandbox().topology(distribution).replicas(1).start();
                ServerGateway primaryGateway =
                        gateways.forProbing(topology.primary().key());
                ServerGateway replicaGateway =
                        gateways.forProbing(topology.server("replica1").key())) {
            String host = topology.primary().queryOne("SELECT @@hostname").orElseThrow();
            Instance primary = primaryGateway.probe();
            assertThat(primary.key())
                    .isEqualTo(new InstanceKey(host, topology.primary().port()));
            assertThat(replicaGateway.probe().upstream()).contains(primary.key());
            assertThat(primaryGateway.probe().replicas())
                    .containsExactly(replicaGateway.probe().key());
            assertThat(gateways.resolver().cachedNames()).containsEntry("127.0.0.1", host);
        }
    }

    /** Parallel workers update the executed coordinates only every 300 ms. */
    private static void awaitCheckpoint(SandboxServer server) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> probe(server).channel().orElseThrow().isSqlThreadUpToDate());
    }

    private static void assertPrimaryFields(
            Instance primary, SandboxTopology topology, ServerDistribution distribution) {
        SandboxServer server = topology.primary();
        assertThat(primary.key()).isEqualTo(server.key());
        assertThat(primary.serverId()).isEqualTo(server.port());
        assertThat(primary.version().flavor())
                .isEqualTo(distribution.isMariaDb() ? ServerFlavor.MARIADB : ServerFlavor.MYSQL);
        assertThat(primary.version().isAtLeast(5, 7, 22)).isTrue();
        assertThat(primary.uptime()).isBetween(Duration.ZERO, Duration.ofMinutes(5));
        assertThat(primary.isReadOnly()).isFalse();
        assertThat(primary.isReplica()).isFalse();
        assertThat(primary.lag()).isEqualTo(ReplicationLag.UNKNOWN);
        assertThat(primary.replicas()).containsExactly(topology.server("middle").key());
        assertThat(primary.binaryLog().canBeIntermediateSource()).isTrue();
        assertThat(primary.binaryLog().format()).isIn("ROW", "MIXED");
        assertThat(primary.binaryLog().rowImage()).isEqualTo("FULL");
        assertThat(primary.binaryLog().coordinates().file()).startsWith("binlog.");
        assertThat(primary.binaryLog().coordinates().position()).isPositive();
        assertThat(primary.gtid().executed())
                .get()
                .satisfies(set -> assertThat(set.isEmpty()).isFalse());
        if (!distribution.isMariaDb()) {
            assertThat(primary.serverUuid()).hasSize(36);
            assertThat(primary.gtid().supportsOracleGtid()).isTrue();
            assertThat(primary.gtid().purged()).isPresent();
        }
    }

    private static void assertIntermediateFields(
            Instance intermediateSource, Instance primary, SandboxTopology topology, ServerDistribution distribution) {
        assertThat(intermediateSource.upstream()).contains(primary.key());
        assertThat(intermediateSource.isReadOnly()).isTrue();
        assertThat(intermediateSource.isSuperReadOnly()).isEqualTo(!distribution.isMariaDb());
        assertThat(intermediateSource.replicas())
                .containsExactly(topology.server("last").key());
        assertThat(intermediateSource.lag().seconds()).get().matches(seconds -> seconds < 60);
        assertThat(intermediateSource.channels()).hasSize(1);
        ReplicationChannel channel = intermediateSource.channels().get(0);
        assertThat(channel.name()).isEmpty();
        assertThat(channel.user()).isEqualTo("repl");
        assertThat(channel.isReplicating()).isTrue();
        assertThat(channel.ioError().isPresent()).isFalse();
        assertThat(channel.readCoordinates()).isEqualTo(primary.binaryLog().coordinates());
        assertThat(channel.executedCoordinates()).isEqualTo(channel.readCoordinates());
        assertThat(channel.relayCoordinates().position()).isPositive();
        assertThat(channel.retrievedGtids()).isPresent();
        assertThat(channel.usesGtid()).isTrue();
        assertThat(channel.configuredDelay()).isZero();
        assertThat(channel.isFiltered()).isFalse();
        assertThat(channel.sourceUuid()).isEqualTo(primary.serverUuid());
        assertThat(intermediateSource.usesMariaDbGtid()).isEqualTo(distribution.isMariaDb());
        assertThat(intermediateSource.replicationCredentialsAvailable()).isEqualTo(!distribution.isMariaDb());
        GtidSet executed = intermediateSource.gtid().executed().orElseThrow();
        assertThat(executed.contains(primary.gtid().executed().orElseThrow())).isTrue();
    }

    private static void assertDetectsStoppedIoThread(SandboxServer server, ServerDistribution distribution)
            throws ServerException {
        String replicaKeyword = TestServers.refusesLegacyKeywords(distribution) ? "REPLICA" : "SLAVE";
        server.execute("STOP " + replicaKeyword + " IO_THREAD");
        ReplicationChannel channel = probe(server).channel().orElseThrow();
        assertThat(channel.ioThread()).isEqualTo(ThreadState.STOPPED);
        assertThat(channel.sqlThread()).isEqualTo(ThreadState.RUNNING);
        assertThat(channel.isStoppedByOperator()).isTrue();
        assertThat(channel.lag()).isEqualTo(ReplicationLag.UNKNOWN);
    }

    /** Counts round trips on the wire. All user queries together add one round trip to a probe. */
    private static void assertRoundTrips(SandboxServer server) throws IOException, ServerException {
        assertThat(roundTripsPerProbe(server, MySqlFixture.settings())).isEqualTo(1);
        Map<UserQuery, String> queries = new EnumMap<>(UserQuery.class);
        for (UserQuery userQuery : UserQuery.values()) {
            queries.put(userQuery, "SELECT '1' AS answer;");
        }
        queries.put(UserQuery.PROMOTION_RULE, "SELECT 'prefer_not'");
        queries.put(UserQuery.DATA_CENTER, "SELECT 'dc1' -- a trailing comment");
        MySqlSettings settings =
                withProbing(MySqlFixture.settings(), withQueries(MySqlSettings.Probing.DEFAULT, queries));
        assertThat(roundTripsPerProbe(server, settings)).isEqualTo(2);
        try (ServerGateway gateway = MySqlFixture.probeGateway(server.key(), settings)) {
            Instance instance = gateway.probe();
            assertThat(instance.location().dataCenter()).isEqualTo("dc1");
            assertThat(instance.promotionRule()).contains(PromotionRule.PREFER_NOT);
            assertThat(instance.alias()).isEqualTo("1");
            assertThat(instance.semiSync().priority()).isEqualTo(1);
            assertThat(instance.lag()).isEqualTo(ReplicationLag.ofSeconds(1));
            assertThat(instance.usesPseudoGtid()).isTrue();
        }
    }

    private static int roundTripsPerProbe(SandboxServer server, MySqlSettings settings)
            throws IOException, ServerException {
        try (RoundTripCountingProxy proxy = new RoundTripCountingProxy(server.port());
                ServerGateway gateway =
                        MySqlFixture.probeGateway(new InstanceKey("127.0.0.1", proxy.port()), settings)) {
            gateway.probe();
            gateway.probe();
            int roundTripsBefore = proxy.roundTrips();
            gateway.probe();
            return proxy.roundTrips() - roundTripsBefore;
        }
    }

    private static Instance probe(SandboxServer server) throws ServerException {
        try (ServerGateway gateway = MySqlFixture.probeGateway(server.key())) {
            return gateway.probe();
        }
    }
}
