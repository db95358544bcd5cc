package io.quorate.adapters.mysql;

import static io.quorate.adapters.mysql.MySqlSettingsFixtures.withProbing;
import static io.quorate.adapters.mysql.MySqlSettingsFixtures.withQueries;
import static io.quorate.adapters.mysql.jdbc.JdbcServerGatewaysFixtures.singleAccountGateways;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import io.quorate.Rotation;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.observe.probing.Prober;
import io.quorate.control.observe.probing.ProberFixtures;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.StallableLink;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.ReplicationLag;
import io.quorate.model.Secret;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Monitoring must not harm a server that is stalled, locked or behind a high-latency link. */
@Tag(Rotation.TAG)
class HarmlessMonitoringIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final ServerDistribution DISTRIBUTION = ServerDistribution.MYSQL_8_0;

    @SuppressWarnings("NullAway.Init") // set before the first test
    private static SandboxServer server;

    @BeforeAll
    static void start() {
        server = TestServers.sandbox(DISTRIBUTION)
                .start(ServerSpec.of(DISTRIBUTION).with("max-connect-errors=5"));
        server.execute(
                "CREATE DATABASE IF NOT EXISTS meta",
                "CREATE TABLE meta.beat (seconds INT PRIMARY KEY)",
                "INSERT INTO meta.beat VALUES (1)",
                "GRANT SELECT ON meta.* TO quorate");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void pingingAStalledServerCausesNoAbortedConnectsAndItCanStillBeFenced() throws ServerException {
        ServerGateways gateways = singleAccountGateways(MySqlFixture.settings(), InstantSource.system());
        long abortedConnectsBefore = globalStatus("Aborted_connects");
        long connectionsBefore = globalStatus("Connections");
        server.pause();
        try {
            for (int i = 0; i < 30; i++) {
                try (ServerGateway gateway = gateways.forProbing(server.key())) {
                    assertThatThrownBy(() -> gateway.ping(Duration.ofMillis(50)))
                            .isInstanceOf(ServerException.class);
                }
            }
        } finally {
            server.resume();
        }
        try (ServerWriter gateway = gateways.forChanges(server.key(), TestClaims.CLAIM)) {
            gateway.setReadOnly(/* withSuperReadOnly= */ true, Duration.ofSeconds(30));
            assertThat(gateway.readStatus().isReadOnly()).isTrue();
            gateway.makeWritable(TestPermits.WRITE);
        }
        assertThat(globalStatus("Aborted_connects")).isEqualTo(abortedConnectsBefore);
        assertThat(globalStatus("Connections") - connectionsBefore).isLessThan(12);
    }

    @Test
    void aProbeWithAWrongPasswordCausesOneTlsHandshakeAndCompletesIt() throws ServerException {
        long sslAcceptsBefore = globalStatus("Ssl_accepts");
        long finishedAcceptsBefore = globalStatus("Ssl_finished_accepts");
        try (ServerGateway gateway = MySqlFixture.probeGateway(
                server.key(), MySqlSettingsFixtures.withAccount(MySqlFixture.USER, Secret.of("wrong")))) {
            server.execute("SET GLOBAL max_connect_errors = 100");
            for (int i = 0; i < 30; i++) {
                assertThatThrownBy(gateway::probe).isInstanceOf(ServerException.class);
            }
        } finally {
            server.execute("TRUNCATE performance_schema.host_cache", "SET GLOBAL max_connect_errors = 5");
        }
        // Only an interrupted handshake counts towards max_connect_errors.
        assertThat(globalStatus("Ssl_accepts") - sslAcceptsBefore).isEqualTo(30);
        assertThat(globalStatus("Ssl_finished_accepts") - finishedAcceptsBefore).isEqualTo(30);
    }

    @Test
    void aHighLatencyPrimaryIsHealthyAgainAfterANetworkStall() {
        try (StallableLink link = StallableLink.to(server.port())) {
            link.setRoundTrip(Duration.ofMillis(300));
            try (Monitor monitor =
                    new Monitor(new InstanceKey("127.0.0.1", link.port()), settingsWithLagQuery("SELECT 1"))) {
                monitor.await(Observation::isLastCheckValid);
                link.stall();
                monitor.await(observation -> observation.failure().isPresent());
                link.resume();
                monitor.await(Observation::isLastCheckValid);
            }
        }
    }

    @Test
    void theLagQueryLeavesNoTransactionOpen() throws ServerException {
        for (String query : List.of(
                "SELECT seconds FROM meta.beat", "SELECT seconds FROM meta.beat; BEGIN; SELECT * FROM meta.beat")) {
            server.execute("UPDATE meta.beat SET seconds = 1", "SET GLOBAL autocommit = 0");
            try (ServerGateway gateway = MySqlFixture.probeGateway(server.key(), settingsWithLagQuery(query))) {
                gateway.probe();
                server.execute("UPDATE meta.beat SET seconds = 7", "COMMIT");
                assertThat(gateway.probe().lag()).isEqualTo(ReplicationLag.ofSeconds(7));
                assertThat(server.queryOne(
                                "SELECT COUNT(*) FROM information_schema.innodb_trx WHERE trx_mysql_thread_id > 0"))
                        .contains("0");
            } finally {
                server.execute("SET GLOBAL autocommit = 1");
            }
        }
    }

    @Test
    void whileTheBinlogIsLockedProbesReportWaitingCommitsAndOnlyOneProbeSessionHangs() {
        ExecutorService clients = Executors.newCachedThreadPool();
        ServerSpec spec = ServerSpec.of(ServerDistribution.MYSQL_8_4)
                .with(
                        "plugin-load-add=semisync_master.so",
                        "rpl-semi-sync-master-enabled=ON",
                        "rpl-semi-sync-master-timeout=3600000");
        try (SandboxServer blockedServer =
                TestServers.sandbox(spec.distribution()).start(spec)) {
            clients.execute(() -> executeBlockingStatement(blockedServer, "CREATE DATABASE waits"));
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(() -> countSessions(blockedServer, "state LIKE '%semi-sync ACK%'") == 1);
            clients.execute(() -> executeBlockingStatement(blockedServer, "FLUSH BINARY LOGS"));
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(() -> countSessions(blockedServer, "info = 'FLUSH BINARY LOGS'") == 1);
            try (Monitor monitor = new Monitor(blockedServer.key(), MySqlFixture.settings())) {
                Observation observation = monitor.await(Observation::isLastCheckValid);
                assertThat(observation.instance().orElseThrow().semiSync().isBlockingCommits())
                        .isTrue();
                monitor.await(laterObservation -> laterObservation.isLastCheckValid()
                        && !laterObservation.lastSeen().equals(observation.lastSeen()));
                assertThat(countSessions(blockedServer, "info LIKE 'SHOW BINARY LOG STATUS%'"))
                        .isEqualTo(1);

                blockedServer.execute("SET GLOBAL rpl_semi_sync_master_enabled = OFF");
                monitor.await(laterObservation -> !laterObservation
                        .instance()
                        .orElseThrow()
                        .binaryLog()
                        .coordinates()
                        .isEmpty());
            }
        } finally {
            clients.shutdownNow();
        }
    }

    private static void executeBlockingStatement(SandboxServer target, String sql) {
        try (Connection connection = target.connect();
                var statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static int countSessions(SandboxServer target, String condition) {
        return Integer.parseInt(
                target.queryOne("SELECT COUNT(*) FROM information_schema.processlist WHERE " + condition)
                        .orElseThrow());
    }

    private static long globalStatus(String name) {
        return Long.parseLong(server.queryColumn("SHOW GLOBAL STATUS LIKE '" + name + "'", "Value")
                .orElseThrow());
    }

    private static MySqlSettings settingsWithLagQuery(String query) {
        return withProbing(
                MySqlFixture.settings(), withQueries(MySqlSettings.Probing.DEFAULT, Map.of(UserQuery.LAG, query)));
    }

    /** A primary's prober with the default timeouts. */
    private static final class Monitor implements AutoCloseable {
        private final ActorTestKit kit = ActorTestKit.create();
        private final AtomicReference<Observation> latestObservation;

        Monitor(InstanceKey key, MySqlSettings settings) {
            latestObservation = new AtomicReference<>(Observation.unprobed(key));
            var defaults = io.quorate.control.observe.probing.ProbeSettings.DEFAULT;
            var frequentProbes = new io.quorate.control.observe.probing.ProbeSettings(
                    Duration.ofMillis(500),
                    defaults.minPingPeriod(),
                    defaults.pingTimeout(),
                    defaults.probeTimeout(),
                    defaults.fastRetries());
            kit.spawn(ProberFixtures.create(
                            MySqlFixture.probeGateway(key, settings),
                            latestObservation::set,
                            frequentProbes,
                            call -> new Thread(call).start(),
                            InstantSource.system()))
                    .tell(new Prober.SetHasReplicas(true));
        }

        Observation await(Predicate<Observation> condition) {
            return Awaitility.await().atMost(TIMEOUT).until(latestObservation::get, condition);
        }

        @Override
        public void close() {
            kit.shutdownTestKit();
        }
    }
}
