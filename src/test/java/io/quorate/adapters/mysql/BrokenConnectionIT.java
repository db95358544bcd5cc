package io.quorate.adapters.mysql;

import static io.quorate.adapters.mysql.jdbc.JdbcServerGatewaysFixtures.singleAccountGateways;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Tasks;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.control.act.operations.executor.PlanExecutor;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerWriters;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.operations.executor.StepStateStore;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.StallableLink;
import io.quorate.demo.sandbox.TcpRelay;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A change reaches a server at most once, and a connection that broke while idle fails no call. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set before the first test
class BrokenConnectionIT {

    private MySqlFixture fixture;
    private SandboxServer server;
    private StallableLink link;
    private ServerWriter gateway;

    @BeforeAll
    void start() {
        fixture = new MySqlFixture();
        server = fixture.sandbox().start(fixture.sandbox().firstAvailable(ServerDistribution.preferred()));
        link = StallableLink.to(server.port()).hideTls(true);
    }

    @BeforeEach
    void connect() throws ServerException {
        server.execute("SET GLOBAL read_only = 1");
        gateway = gatewayAt(link.port());
        gateway.readStatus();
    }

    @AfterEach
    void disconnect() {
        gateway.close();
    }

    @AfterAll
    void stop() {
        link.close();
        fixture.close();
    }

    @Test
    void aChangeWhoseReplyIsLostRunsOnce() throws ServerException {
        try (ServerWriter direct = gatewayAt(server.port())) {
            int files = direct.binaryLogs().list().size();
            link.resetAt(
                    "FLUSH BINARY",
                    /* isDelivered= */ true,
                    () -> await().until(() -> direct.binaryLogs().list().size() > files));

            assertThatThrownBy(gateway.binaryLogs()::flush).isInstanceOf(ServerException.class);

            assertThat(gateway.binaryLogs().list()).hasSize(files + 1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFenceWhoseConnectionBreaksIsJudgedByReadingTheServer(boolean isDelivered) {
        server.execute("SET GLOBAL read_only = 0");
        link.resetAt("read_only = 1", isDelivered, () -> await().until(() -> server.reportsReadOnly() == isDelivered));
        Step fence = new Step.SetReadOnly(
                gateway.key(), /* readOnly= */ true, /* superReadOnly= */ true, Duration.ofSeconds(20));

        Tasks tasks = new ThreadTasks(task -> new Thread(task).start(), InstantSource.system());
        try (ServerWriters connections = new ServerWriters(
                singleAccountGateways(MySqlFixture.settings(), InstantSource.system()), tasks, TestClaims.CLAIM)) {
            PlanReport report = new PlanExecutor(connections, tasks, StepStateStore.NONE)
                    .run(
                            Plan.of(Stage.of(
                                    "Fence", ServerSteps.of(fence.key(), ServerSteps.FailurePolicy.ABORT, fence))),
                            StepGuard.ALLOW_ALL,
                            step -> {});

            assertThat(report.ranToCompletion()).isEqualTo(isDelivered);
        }
        assertThat(server.reportsReadOnly()).isEqualTo(isDelivered);
    }

    @Test
    void aReadIsRepeated() throws ServerException {
        link.resetAt("SHOW BINARY LOGS", /* isDelivered= */ false, () -> {});

        assertThat(gateway.binaryLogs().list()).isNotEmpty();
    }

    @Test
    void aChangeIsNotRepeatedOnARestartedServer() {
        link.resetAt("read_only = 0", /* isDelivered= */ false, this::restartReadOnly);

        assertThatThrownBy(this::makeWritable).isInstanceOf(ServerException.class);

        assertThat(server.reportsReadOnly()).isTrue();
    }

    @Test
    void aServerThatRestartedBetweenCallsBecomesWritableOnlyAfterAProbe() throws ServerException {
        restartReadOnly();
        gateway.setReadOnly(/* withSuperReadOnly= */ true, Duration.ofSeconds(30));

        assertThatThrownBy(this::makeWritable).isInstanceOf(ServerException.class);
        assertThat(server.reportsReadOnly()).isTrue();

        gateway.probe();
        makeWritable();
        assertThat(server.reportsReadOnly()).isFalse();
    }

    @Test
    void aConnectionThatWasClosedWhileIdleIsReplaced() throws ServerException {
        await().until(() -> gateway.probe().uptime().toSeconds() > 3);
        link.cut();
        link.restore();

        makeWritable();

        assertThat(server.reportsReadOnly()).isFalse();
    }

    @Test
    void aConnectionThatAFirewallDroppedWhileIdleIsReplaced() throws Exception {
        server.execute("SET GLOBAL read_only = 0");
        try (TcpRelay firewall = new TcpRelay("127.0.0.1", 0, server.port());
                ServerWriter idle = gatewayAt(firewall.port())) {
            idle.readStatus();
            firewall.blackholeOpenConnections();

            await().pollDelay(Duration.ofMillis(1100))
                    .untilAsserted(() -> idle.setReadOnly(/* withSuperReadOnly= */ false, Duration.ofSeconds(30)));
        }
        assertThat(server.reportsReadOnly()).isTrue();
    }

    private void makeWritable() throws ServerException {
        gateway.makeWritable(TestPermits.WRITE);
    }

    private void restartReadOnly() {
        server.kill();
        server.start();
        server.execute("SET GLOBAL read_only = 1");
    }

    private static ServerWriter gatewayAt(int port) {
        return MySqlFixture.operationsGateway(new InstanceKey("127.0.0.1", port));
    }
}
