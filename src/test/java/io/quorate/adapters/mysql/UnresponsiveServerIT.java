package io.quorate.adapters.mysql;

import static io.quorate.adapters.mysql.MySqlSettingsFixtures.withProbing;
import static io.quorate.adapters.mysql.MySqlSettingsFixtures.withQueries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorate.Rotation;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure.Kind;
import io.quorate.model.Secret;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Calls to servers that hang, refuse connections or die must end in time and report the cause. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag(Rotation.TAG)
class UnresponsiveServerIT {

    private static final MySqlSettings SHORT_TIMEOUTS =
            MySqlFixture.settingsWithTimeouts(Duration.ofMillis(700), Duration.ofSeconds(5), Duration.ofMillis(1500));
    private static final Duration PING_TIMEOUT = Duration.ofMillis(300);

    /** Generous, to allow for a busy machine. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @SuppressWarnings("NullAway.Init") // set before the first test
    private MySqlFixture fixture;

    @SuppressWarnings("NullAway.Init") // set before the first test
    private ServerDistribution distribution;

    @BeforeAll
    void open() {
        fixture = new MySqlFixture();
        distribution = fixture.sandbox().firstAvailable(ServerDistribution.preferred());
    }

    @AfterAll
    void close() {
        fixture.close();
    }

    @Test
    void callsToAHungServerTimeOut() throws Exception {
        try (SandboxServer server = fixture.sandbox().start(distribution);
                ServerGateway connectedGateway = MySqlFixture.probeGateway(server.key(), SHORT_TIMEOUTS);
                ServerGateway newGateway = MySqlFixture.probeGateway(server.key(), SHORT_TIMEOUTS)) {
            awaitSuccess(connectedGateway::probe);
            server.pause();
            assertFails(() -> connectedGateway.ping(PING_TIMEOUT), Kind.TIMEOUT, PING_TIMEOUT);
            assertFails(() -> connectedGateway.ping(PING_TIMEOUT), Kind.TIMEOUT, PING_TIMEOUT);
            assertFails(connectedGateway::probe, Kind.TIMEOUT, Duration.ofMillis(700));
            assertFails(newGateway::probe, Kind.TIMEOUT, Duration.ofMillis(700));
            server.resume();
            awaitSuccess(() -> connectedGateway.ping(PING_TIMEOUT));
            awaitSuccess(connectedGateway::probe);
        }
    }

    @Test
    void aProbeOnAnOpenConnectionEndsAtTheProbeTimeout() throws Exception {
        try (SandboxServer server = fixture.sandbox().start(distribution);
                ServerGateway gateway = MySqlFixture.probeGateway(server.key(), SHORT_TIMEOUTS)) {
            awaitSuccess(gateway::probe);
            server.pause();
            assertFails(gateway::probe, Kind.TIMEOUT, Duration.ofMillis(1500));
        }
    }

    @Test
    void aSlowQueryEndsAtTheProbeTimeout() throws Exception {
        MySqlSettings settings = withProbing(
                SHORT_TIMEOUTS,
                withQueries(MySqlSettings.Probing.DEFAULT, Map.of(UserQuery.INSTANCE_ALIAS, "SELECT SLEEP(4)")));
        try (SandboxServer server = fixture.sandbox().start(distribution);
                ServerGateway gateway = MySqlFixture.probeGateway(server.key(), settings)) {
            // Retry, because an attempt may time out while it is still connecting.
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(() -> assertFails(gateway::probe, Kind.TIMEOUT, Duration.ofMillis(700))
                            .failure()
                            .isPartial());
        }
    }

    @Test
    void callsToAKilledServerFailAtOnceAndSucceedAfterItsRestart() throws Exception {
        try (SandboxServer server = fixture.sandbox().start(distribution);
                ServerGateway gateway = MySqlFixture.probeGateway(server.key())) {
            gateway.probe();
            gateway.ping(TIMEOUT);
            server.kill();
            assertFails(() -> gateway.ping(PING_TIMEOUT), Kind.REFUSED, Duration.ZERO);
            assertFails(gateway::probe, Kind.REFUSED, Duration.ZERO);
            server.start();
            assertThat(gateway.probe().key()).isEqualTo(server.key());
            server.restart();
            gateway.ping(TIMEOUT);
            assertThat(gateway.probe().uptime()).isLessThan(Duration.ofMinutes(1));
        }
    }

    @Test
    void closingTheGatewayAbortsACallOnAnotherThread() throws Exception {
        try (SandboxServer server = fixture.sandbox().start(distribution)) {
            Duration longTimeout = TIMEOUT.multipliedBy(4);
            ServerGateway gateway = MySqlFixture.probeGateway(
                    server.key(), MySqlFixture.settingsWithTimeouts(longTimeout, longTimeout, longTimeout));
            gateway.probe();
            server.pause();
            CompletableFuture<Void> call = CompletableFuture.runAsync(() -> {
                try {
                    gateway.probe();
                } catch (ServerException e) {
                    throw new CompletionException(e);
                }
            });
            Awaitility.await().pollDelay(Duration.ofMillis(200)).until(() -> !call.isDone());
            gateway.close();
            Awaitility.await().atMost(TIMEOUT).until(call::isCompletedExceptionally);
        }
    }

    @Test
    void classifiesConnectionFailures() throws Exception {
        try (SandboxServer server = fixture.sandbox().start(distribution);
                ServerGateway wrongPasswordGateway = MySqlFixture.probeGateway(
                        server.key(), MySqlSettingsFixtures.withAccount(MySqlFixture.USER, Secret.of("hunter2")));
                ServerGateway unknownHostGateway =
                        MySqlFixture.probeGateway(new InstanceKey("no-such-host.invalid", 3306), SHORT_TIMEOUTS);
                ServerGateway closedPortGateway =
                        MySqlFixture.probeGateway(new InstanceKey("127.0.0.1", unusedPort()), SHORT_TIMEOUTS)) {
            ServerException failure = assertFails(wrongPasswordGateway::probe, Kind.ACCESS_DENIED, Duration.ZERO);
            assertThat(failure.errorNumber()).isEqualTo(1045);
            assertThat(failure.failure().isPartial()).isFalse();
            for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
                assertThat(cause.toString()).doesNotContain("hunter2");
            }
            assertFails(unknownHostGateway::probe, Kind.UNKNOWN_HOST, Duration.ZERO);
            assertFails(closedPortGateway::probe, Kind.REFUSED, Duration.ZERO);
        }
    }

    @Test
    void aMissingPrivilegeIsAPartialFailure() throws Exception {
        try (SandboxServer server = fixture.sandbox().start(distribution)) {
            server.execute("CREATE USER unprivileged@'%' IDENTIFIED BY 'unprivileged'");
            MySqlSettings settings = MySqlSettingsFixtures.withAccount("unprivileged", Secret.of("unprivileged"));
            try (ServerGateway gateway = MySqlFixture.probeGateway(server.key(), settings)) {
                ServerException failure = assertFails(gateway::probe, Kind.ACCESS_DENIED, Duration.ZERO);
                assertThat(failure.errorNumber()).isEqualTo(1227);
                assertThat(failure.failure().isPartial()).isTrue();
                gateway.ping(TIMEOUT);
            }
        }
    }

    @Test
    void aFailingUserQueryDoesNotAffectTheOthers() throws Exception {
        MySqlSettings settings = withProbing(
                MySqlFixture.settings(),
                withQueries(
                        MySqlSettings.Probing.DEFAULT,
                        Map.of(
                                UserQuery.DATA_CENTER, "SELECT 'dc1'",
                                UserQuery.REGION, "SELECT region FROM meta.no_such_table",
                                UserQuery.ENVIRONMENT, "SELECT NULL",
                                UserQuery.INSTANCE_ALIAS,
                                        "SELECT 'first' UNION SELECT 'x' FROM DUAL WHERE 1 = 0; SELECT 2")));
        try (SandboxServer server = fixture.sandbox().start(distribution);
                ServerGateway gateway = MySqlFixture.probeGateway(server.key(), settings)) {
            for (int i = 0; i < 3; i++) {
                assertThat(gateway.probe().location().dataCenter()).isEqualTo("dc1");
                assertThat(gateway.probe().location().region()).isEmpty();
                assertThat(gateway.probe().location().environment()).isEmpty();
            }
        }
    }

    @Test
    void probesOfAPortThatNeverRespondsEndAtTheConnectTimeout() throws Exception {
        try (ServerSocket unresponsiveListener = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                ServerGateway gateway = MySqlFixture.probeGateway(
                        new InstanceKey("127.0.0.1", unresponsiveListener.getLocalPort()), SHORT_TIMEOUTS)) {
            assertFails(gateway::probe, Kind.TIMEOUT, Duration.ofMillis(700));
            assertFails(() -> gateway.ping(PING_TIMEOUT), Kind.TIMEOUT, PING_TIMEOUT);
        }
    }

    @Test
    void connectsToIpv6Addresses() throws Exception {
        try (SandboxServer server =
                        fixture.sandbox().start(ServerSpec.of(distribution).with("bind-address=::"));
                ServerGateway gateway = MySqlFixture.probeGateway(new InstanceKey("::1", server.port()))) {
            assertThat(gateway.probe().key()).isEqualTo(new InstanceKey("::1", server.port()));
        }
    }

    private interface Call {
        void run() throws ServerException;
    }

    /** Retries, because the short timeouts of these tests can expire on a healthy server. */
    private static void awaitSuccess(Call call) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThatCode(call::run).doesNotThrowAnyException());
    }

    /** Asserts that the call fails with the given kind after roughly the expected duration. */
    private static ServerException assertFails(Call call, Kind kind, Duration expectedDuration) {
        long startNanos = System.nanoTime();
        try {
            call.run();
        } catch (ServerException e) {
            Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
            assertThat(e.failure().kind()).as(e.getMessage()).isEqualTo(kind);
            assertThat(elapsed).isBetween(expectedDuration.minusMillis(50), expectedDuration.plusSeconds(10));
            return e;
        }
        throw new AssertionError("The call succeeded, but should have failed with " + kind);
    }

    private static int unusedPort() {
        return FreePort.allocate();
    }
}
