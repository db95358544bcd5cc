package io.quorate.app.warmup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.quorate.adapters.mysql.Accounts;
import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.jdbc.JdbcServerGateways;
import io.quorate.adapters.mysql.simulated.SimulatedNetwork;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.app.LocalNode;
import io.quorate.app.process.LogSuppressionFilter;
import io.quorate.app.settings.MySqlSettingsMapper;
import io.quorate.config.WarmUpConfiguration;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.StateCodec;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

class FailoverWarmUpTest {

    private static final InstanceKey SERVER = new InstanceKey("db1", 3306);
    private static final ReplicatedState STATE_WITH_ONE_SERVER = new FleetChange.Discover(
                    new TreeSet<>(List.of(SERVER)))
            .applyTo(ReplicatedState.EMPTY)
            .state();

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.quorate");
    private final List<String> logLines = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            logLines.add(event.getThreadName() + " " + event.getFormattedMessage());
        }
    };

    @BeforeEach
    void captureLog() {
        appender.start();
        logger.addAppender(appender);
        logger.setAdditive(false);
        logger.setLevel(Level.DEBUG);
    }

    @AfterEach
    void restoreLog() {
        logger.setLevel(null);
        logger.setAdditive(true);
        logger.detachAppender(appender);
    }

    @Test
    void theWarmUpDoesNotAffectTheRealNodeInTheSameProcess(@TempDir Path folder) throws Exception {
        List<String> hook = List.of("touch " + folder.resolve("hook"));
        try (LocalNode node = LocalNode.withSeeds(
                List.of(),
                Map.of(
                        "OnFailureDetectionProcesses",
                        hook,
                        "PreFailoverProcesses",
                        hook,
                        "PostFailoverProcesses",
                        hook,
                        "AuditLogFile",
                        folder.resolve("audit").toString()))) {
            List<String> countersBefore = counters(node);

            List<RecoveryRecord> recoveries = FailoverWarmUp.run(2, Duration.ofHours(1), () -> false);
            awaitNoWarmUpThreads();

            assertThat(recoveries).hasSize(2).allSatisfy(recovery -> {
                assertThat(recovery.result().orElseThrow().isSuccessful()).isTrue();
                assertThat(recovery.result().orElseThrow().errors()).isEmpty();
            });
            assertThat(logLines).isNotEmpty().noneMatch(line -> line.contains("warm-up-"));
            assertThat(folder).isEmptyDirectory();
            assertThat(StateCodec.encode(node.readModel().state())).asString().doesNotContain("warm-up-");
            assertThat(node.readModel().view().clusters()).isEmpty();
            assertThat(counters(node)).isNotEmpty().isEqualTo(countersBefore);
        }
    }

    @Test
    void aPeerVotesOnTheFailureAndTheFirstFailoverIsOutsideTheTimeBudget() throws Exception {
        AtomicInteger checks = new AtomicInteger();
        Duration budget = Duration.ofSeconds(1);
        List<RecoveryRecord> recoveries = FailoverWarmUp.run(2, budget, () -> {
            if (checks.incrementAndGet() == 1) {
                LockSupport.parkNanos(budget.toNanos());
            }
            return false;
        });
        awaitNoWarmUpThreads();
        assertThat(recoveries)
                .hasSize(2)
                .allSatisfy(recovery ->
                        assertThat(recovery.failure().evidence()).anyMatch(evidence -> evidence.contains("-peer")));
    }

    @Test
    void realGatewayReadsASimulatedReplica() throws Exception {
        SimulatedNetwork network = new SimulatedNetwork();
        List<InstanceKey> servers = network.addCluster("invalid", 1);
        try (ServerGateway gateway = gateways(network).forProbing(servers.get(1))) {
            assertThat(gateway.probe().channel().orElseThrow().isReplicating()).isTrue();
            network.kill(servers.get(0));
            assertThat(gateway.probe().channel().orElseThrow().isFailingToConnect())
                    .isTrue();
            network.kill(servers.get(1));
            assertThatThrownBy(gateway::probe)
                    .isInstanceOfSatisfying(
                            ServerException.class,
                            e -> assertThat(e.failure().kind()).isEqualTo(ProbeFailure.Kind.REFUSED));
        }
    }

    @Test
    void simulatedNetworkCannotReachAListeningPort() throws Exception {
        try (ServerSocketChannel listener =
                ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            listener.configureBlocking(false);
            try (ServerGateway gateway = gateways(new SimulatedNetwork())
                    .forProbing(new InstanceKey("127.0.0.1", listener.socket().getLocalPort()))) {
                assertThatThrownBy(gateway::probe).isInstanceOf(ServerException.class);
            }
            assertThat(listener.accept()).isNull();
        }
    }

    @Test
    void doesNotRunIfNoServerIsKnownOrARecoveryIsRunning() {
        assertThat(new WarmUpSchedule(() -> ReplicatedState.EMPTY, () -> 0).tryWarmUp())
                .isFalse();
        assertThat(new WarmUpSchedule(() -> stateWithRunningRecovery(), () -> 0).tryWarmUp())
                .isFalse();
    }

    @Test
    void waitsUntilALargeFleetHasBeenDiscovered() {
        TreeSet<InstanceKey> servers = new TreeSet<>();
        for (int i = 0; i < 1_000; i++) {
            servers.add(new InstanceKey("db" + i, 3306));
        }
        ReplicatedState state =
                new FleetChange.Discover(servers).applyTo(ReplicatedState.EMPTY).state();

        assertThat(new WarmUpSchedule(() -> state, () -> 1_500).tryWarmUp()).isFalse();
        assertThat(new WarmUpSchedule(() -> state, () -> 2_000).tryWarmUp()).isTrue();
    }

    @Test
    void abortsWhenARealRecoveryBeginsAndRunsAgainAfterwards() {
        AtomicInteger stateReads = new AtomicInteger();
        WarmUpSchedule schedule = new WarmUpSchedule(
                () -> stateReads.incrementAndGet() == 8 ? stateWithRunningRecovery() : STATE_WITH_ONE_SERVER, () -> 0);

        assertThat(schedule.tryWarmUp()).isFalse();
        assertThat(stateReads).hasValue(8);
        awaitNoWarmUpThreads();
        assertThat(schedule.tryWarmUp()).isTrue();
    }

    @Test
    void theLogFilterSuppressesOnlyWarmUpEventsOnSharedThreads() {
        try (LogSuppressionFilter logFilter = LogSuppressionFilter.install("simulated-cluster")) {
            logFilter.addIdentifier("uid-1");
            logger.warn("step {}", new InstanceKey("db.simulated-cluster.invalid", 3306));
            try (MDC.MDCCloseable context = MDC.putCloseable("recoveryUid", "uid-1")) {
                logger.warn("step {}", 1);
            }
            logger.warn("step {}", "uid-2");
        }
        assertThat(logLines)
                .filteredOn(line -> line.contains(" step "))
                .singleElement()
                .asString()
                .endsWith("uid-2");
    }

    private static JdbcServerGateways gateways(SimulatedNetwork network) {
        MySqlSettings settings = MySqlSettingsMapper.settings(WarmUpConfiguration.create());
        return new JdbcServerGateways(
                settings,
                key -> List.of(new Accounts.Account(settings.user(), settings.password())),
                Map::of,
                network,
                InstantSource.system());
    }

    private static ReplicatedState stateWithRunningRecovery() {
        FailureSummary failure =
                new FailureSummary(SERVER, "DeadMaster", "", List.of(), "c", "c", "", true, false, List.of(), "");
        return new RecoveryChange.RegisterRecovery(
                        "uid", RecoveryKind.PRIMARY, failure, "n1", 1, 0, false, Instant.EPOCH, Duration.ZERO)
                .applyTo(STATE_WITH_ONE_SERVER)
                .state();
    }

    private static List<String> counters(LocalNode node) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create(node.operator().uri()).resolve("/metrics"))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofLines())
                .body()
                .filter(line -> line.matches("quorate_(probe|recover|detection|hook|audit).*"))
                .toList();
    }

    private static void awaitNoWarmUpThreads() {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                        .noneMatch(thread -> thread.getName().startsWith("warm-up-")));
    }
}
