package io.quorate.control.act.reconcile;

import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withLostServers;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withOtherFailuresPolicy;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withRejoinMode;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withWritableReplicaRecovery;
import static io.quorate.model.Topologies.NOW;
import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.hooks.HookResult;
import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.control.act.operations.executor.LeaderLease;
import io.quorate.control.act.operations.plan.ClientStep;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.run.FakeServers;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.control.act.operations.run.StatusWriter;
import io.quorate.control.act.reconcile.plan.ClusterLookup;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.run.FenceExecutor;
import io.quorate.control.act.recovery.run.RecoveryActivity;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.diagnose.analysis.ForcedReconnect;
import io.quorate.control.diagnose.policy.PoliciesFixtures;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecordEntry.OriginalNetTimeout;
import io.quorate.model.RecordEntry.ReconnectIntent;
import io.quorate.model.RecoveryKind;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topologies;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the repairs of one server are scheduled, and how they are serialized with each other and with fencing. */
class ReconcilerTest {

    private static final InstanceKey DB1 = key("db1");
    private static final InstanceKey DB2 = key("db2");
    private static final String HEALTHY = "db1 primary\n+ db2";
    private static final String OLD_PRIMARY_WRITABLE = "db2 primary\ndb1";
    private static final Plan FENCING_PLAN = Plan.of(Stage.of(
            "Fence",
            new ServerSteps(
                    DB1,
                    ServerSteps.FailurePolicy.REPORT_ONLY,
                    List.of(
                            new Step.SetReadOnly(DB1, true, true, Duration.ofSeconds(5)),
                            new ClientStep.DisconnectClients(DB1)))));

    private final FakeLog log = new FakeLog();
    private final ManualTasks tasks = new ManualTasks();
    private final RecoveryActivity activity = new RecoveryActivity((phase, duration) -> {});
    private final List<String> timeline = new ArrayList<>();
    private final List<OperationRequest> requests = new ArrayList<>();
    private Function<OperationRequest, CompletionStage<OperationReport>> operationRunner =
            request -> CompletableFuture.completedFuture(Reconcilers.refusedReport(request));
    private Reconciler.Settings settings =
            new Reconciler.Settings(Reconcilers.ONE_DAY, /* isObserveOnly= */ false, Integer.MAX_VALUE);
    private RecoveryPolicy policy = RecoveryPolicy.DEFAULT;
    private int clusterLookups;
    private String topologyText = HEALTHY;
    private FakeServers servers = FakeServers.of(Topologies.parse(HEALTHY));
    private Reconciler reconciler = newReconciler();

    @Test
    void startsNoTaskAndLooksUpNoClusterForAHealthyServer() {
        start(HEALTHY);
        log.propose(new MetadataChange.PutTag(DB2, "rack", "a1"));

        observe("db1");
        observe("db2");
        reconciler.tick();

        assertThat(tasks.startedTaskCount).isZero();
        assertThat(clusterLookups).isZero();
    }

    @ParameterizedTest
    @CsvSource({"-5, 0", "5, 1"})
    void checksForAManualSwitchBackOnlyIfTheSuccessorWasProbedAfterTheFailover(int seconds, int checks) {
        start("db2 primary\ndb1 refused");
        new PastRecoveries(log).addCompleted("db1", "db2");

        reconciler.observe(Topologies.parse("db1 primary refused\n+ db2 io-error", Topologies.NOW.plusSeconds(seconds))
                .member(DB2)
                .orElseThrow()
                .observation());

        assertThat(tasks.startedTaskCount).isEqualTo(checks);
        assertThat(log.state().recoveries().serverStatuses().isFenced(DB1)).isTrue();
    }

    @Test
    void observeOnlyModeChangesNeitherServersNorTheRaftLog() {
        settings = new Reconciler.Settings(Reconcilers.ONE_DAY, /* isObserveOnly= */ true, Integer.MAX_VALUE);
        start(OLD_PRIMARY_WRITABLE);
        new PastRecoveries(log).addCompleted("db1", "db2");
        lowerNetTimeoutAndRecordOriginal(DB1);
        int earlierChangeCount = log.proposedChanges().size();

        observe("db1");
        tickFor(5);

        assertThat(calls("db1")).isEmpty();
        assertThat(log.proposedChanges()).hasSize(earlierChangeCount);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFenceWaitsWhileAnotherTaskFencesTheSameServer(boolean isStartedByFailover) {
        start(OLD_PRIMARY_WRITABLE);
        new PastRecoveries(log).addCompleted("db1", "db2");
        FenceExecutor.FenceLock lockOfOtherAttempt = activity.fences().acquireLock(DB1, tasks);
        List<List<String>> callsWhileWaiting = new ArrayList<>();
        tasks.whileWaiting = () -> {
            callsWhileWaiting.add(calls("db1"));
            lockOfOtherAttempt.close();
        };

        if (isStartedByFailover) {
            startFailoverFence();
        } else {
            observe("db1");
        }

        assertThat(callsWhileWaiting).containsExactly(List.of());
        assertThat(servers.server("db1").isWritable()).isFalse();
    }

    @Test
    void aFenceDoesNotWaitForeverForAnAttemptThatIsStuck() {
        start(OLD_PRIMARY_WRITABLE);
        new PastRecoveries(log).addCompleted("db1", "db2");
        try (FenceExecutor.FenceLock lockOfStuckAttempt = activity.fences().acquireLock(DB1, tasks)) {
            observe("db1");
        }

        assertThat(servers.server("db1").isWritable()).isFalse();
    }

    @Test
    void aFailedFenceIsRetriedWithoutAProbeEvenIfTheFailedPrimaryWaitPeriodIsZero() {
        settings = new Reconciler.Settings(Duration.ZERO, /* isObserveOnly= */ false, Integer.MAX_VALUE);
        startFenceOnUnreachablePrimary();
        tasks.advance(Duration.ofSeconds(59));
        servers.server("db1").makeReachable();

        tasks.advance(Duration.ofMillis(200));

        assertThat(calls("db1")).endsWith("setReadOnly true", "disconnect");
        assertThat(servers.server("db1").isWritable()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"refused, 10, false", "timeout, 10, true", "refused, 9, true"})
    void inALargeOutageOnlyTheProberTriesAServerThatRefusesConnections(
            String failure, int otherFailovers, boolean isRetried) {
        startFenceOnUnreachablePrimary();
        IntStream.range(0, otherFailovers).forEach(i -> new PastRecoveries(log).addCompleted("old" + i, "new" + i));
        topologyText = "db2 primary\ndb1 " + failure;
        observe("db1");
        servers.server("db1").makeReachable();

        tickFor(1);
        assertThat(calls("db1").contains("disconnect")).isEqualTo(isRetried);

        topologyText = OLD_PRIMARY_WRITABLE;
        observe("db1");
        assertThat(servers.server("db1").isWritable()).isFalse();
        tickFor(1);
        assertThat(calls("db1")).contains("disconnect");
    }

    @Test
    void fenceRetriesEndAfterAMinute() {
        startFenceOnUnreachablePrimary();
        tasks.advance(Duration.ofSeconds(61));
        servers.server("db1").makeReachable();

        tasks.advance(Duration.ofSeconds(5));

        assertThat(servers.server("db1").isWritable()).isTrue();
        assertThat(timeline).singleElement().asString().startsWith("failed to set the server read-only: ");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void fenceRetriesStopWhenTheFenceIsReleasedOrTheLeaseIsLost(boolean isReleased) {
        String uid = startFenceOnUnreachablePrimary();
        if (isReleased) {
            log.propose(new StatusWriter(log, tasks).statusChange(uid, DB1, ServerStatus.Event.RELEASED, ""));
        } else {
            loseLeadership();
        }
        servers.server("db1").makeReachable();

        tasks.advance(Duration.ofSeconds(5));

        assertThat(servers.server("db1").isWritable()).isTrue();
    }

    @Test
    void aFenceDoesNotWaitForARunningRejoinButOtherRepairsDo() {
        policy = withLostServers(
                policy, withRejoinMode(RecoveryPolicy.LostServers.DEFAULT, RecoveryPolicy.RejoinMode.ATTACH));
        start(OLD_PRIMARY_WRITABLE);
        new PastRecoveries(log).addCompleted("db1", "db2");
        CompletableFuture<OperationReport> rejoin = new CompletableFuture<>();
        operationRunner = request -> rejoin;
        List<String> callsDuringRejoin = new ArrayList<>();
        tasks.whileWaiting = () -> {
            lowerNetTimeoutAndRecordOriginal(DB1);
            topologyText = OLD_PRIMARY_WRITABLE;
            observe("db1");
            tickFor(5);
            callsDuringRejoin.addAll(calls("db1"));
            rejoin.complete(Reconcilers.refusedReport(requests.get(0)));
        };
        tasks.advance(Duration.ofSeconds(60));
        topologyText = OLD_PRIMARY_WRITABLE + " read-only";

        observe("db1");

        assertThat(callsDuringRejoin).containsExactly("setReadOnly true");
        assertThat(calls("db1")).contains("restoreNetTimeout 47");
    }

    @Test
    void aRepairThatKeepsFailingDoesNotStarveOtherRepairs() {
        policy = withOtherFailuresPolicy(
                policy, withWritableReplicaRecovery(RecoveryPolicy.OtherFailures.DEFAULT, true));
        start(HEALTHY + " writable");
        servers.server("db2").failOn("restoreNetTimeout", ProbeFailure.Kind.SERVER_ERROR);
        log.propose(new MetadataChange.PutTag(DB2, ReconnectIntent.TAG, DB1 + " 47"));
        tickFor(2);

        observe("db2");
        tickFor(2);
        observe("db2");

        assertThat(calls("db2")).contains("restoreNetTimeout 47");
        assertThat(requests).hasSize(1);
    }

    @Test
    void aLoweredTimeoutIsRestoredAfterADelay() {
        startWithLoweredTimeout();
        tickFor(2);
        assertThat(calls("db2")).isEmpty();

        tickFor(2);

        assertThat(calls("db2")).contains("restoreNetTimeout 47");
        assertThat(TestTags.of(log.state())).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, true", "5, true", "14, true", "20, false"})
    void restoresTheTimeoutOnlyIfQuorateLoweredIt(long currentTimeout, boolean isRestored) {
        startWithLoweredTimeout();
        servers.server("db2").setNetTimeout(currentTimeout);

        tickFor(4);

        assertThat(calls("db2").contains("restoreNetTimeout 47")).isEqualTo(isRestored);
        assertThat(TestTags.of(log.state())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"lease lost before the repair", "lease lost while connecting", "maintenance", "recovery"})
    void doesNotRestoreTheTimeoutWithoutTheLeaseOrDuringMaintenanceOrRecovery(String cause) {
        startWithLoweredTimeout();
        tickFor(1);
        switch (cause) {
            case "lease lost before the repair" -> loseLeadership();
            case "lease lost while connecting" -> servers.server("db2").beforeCall("readStatus", this::loseLeadership);
            case "maintenance" -> beginMaintenance(DB2);
            default -> new PastRecoveries(log).addRunning(RecoveryKind.PRIMARY, "db1");
        }

        tickFor(10);

        assertThat(calls("db2")).doesNotContain("restoreNetTimeout 47");
        assertThat(TestTags.of(log.state())).containsKey(DB2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void finishesThePreviousLeadersReconnectUnlessTheReplicaIsInMaintenance(boolean isInMaintenance) {
        start(HEALTHY);
        servers.server("db2").stopIoThread();
        log.propose(new MetadataChange.PutTag(DB2, ReconnectIntent.TAG, DB1 + " 47"));
        if (isInMaintenance) {
            beginMaintenance(DB2);
        }

        observe("db2");
        reconciler.tick();

        assertThat(servers.server("db2").isIoThreadRunning()).isEqualTo(!isInMaintenance);
        assertThat(log.state().recordOf(DB2).get(ReconnectIntent.class).isPresent())
                .isEqualTo(isInMaintenance);
    }

    @Test
    void aNodeRestartsTheIoThreadThatItStoppedEvenAfterLosingLeadership() {
        start(HEALTHY);
        observe("db2");
        servers.server("db2").failOn("start", ProbeFailure.Kind.TIMEOUT);
        List<ForcedReconnect> results = new ArrayList<>();
        ReplicationChannel channel =
                observation("db2").instance().flatMap(Instance::channel).orElseThrow();
        reconciler
                .reconnects()
                .start(DB2, channel, ForcedReconnects.Purpose.CONFIRM_FAILURE, tasks.instant(), results::add);
        assertThat(reconciler.reconnects().mayStart(DB2, DB1, ForcedReconnects.Purpose.CONFIRM_FAILURE))
                .isFalse();
        loseLeadership();
        servers.server("db2").stopFailing("start");

        tickFor(3);

        assertThat(servers.server("db2").isIoThreadRunning()).isTrue();
        assertThat(results)
                .extracting(ForcedReconnect::result)
                .containsExactly(ForcedReconnect.Result.INCONCLUSIVE, ForcedReconnect.Result.CONNECTED);
        assertThat(reconciler.reconnects().mayStart(DB2, DB1, ForcedReconnects.Purpose.CONFIRM_FAILURE))
                .isTrue();
    }

    @Test
    void theObservationOfAForgottenServerIsDropped() {
        start(HEALTHY);
        observe("db2");
        log.propose(new FleetChange.Forget(List.of(DB2), NOW));
        reconciler.tick();
        log.propose(new FleetChange.Discover(new TreeSet<>(List.of(DB2))));
        lowerNetTimeoutAndRecordOriginal(DB2);

        tickFor(5);
        assertThat(calls("db2")).isEmpty();

        observe("db2");
        reconciler.tick();
        assertThat(calls("db2")).contains("restoreNetTimeout 47");
    }

    private void start(String topology) {
        topologyText = topology;
        servers = FakeServers.of(Topologies.parse(topology));
        log.propose(new FleetChange.Discover(new TreeSet<>(List.of(DB1, DB2))));
        log.propose(new RecoveryChange.MigrateServerStatuses(NOW));
        reconciler = newReconciler();
    }

    private RecoveryServices services() {
        return new RecoveryServices(
                "n1",
                log,
                servers,
                (point, values, listener) -> HookResult.of(point, List.of()),
                PoliciesFixtures.uniform(policy),
                "",
                tasks,
                Runnable::run,
                activity,
                failure -> Verdict.allowed(),
                Audit.NONE);
    }

    private Reconciler newReconciler() {
        ClusterLookup clusters = server -> {
            clusterLookups++;
            return Optional.of(Topologies.parse(topologyText, tasks.instant()));
        };
        return new Reconciler(
                services(),
                settings,
                clusters,
                request -> {
                    requests.add(request);
                    return operationRunner.apply(request);
                },
                recovery -> {},
                keys -> {},
                keys -> {});
    }

    private String startFenceOnUnreachablePrimary() {
        start(OLD_PRIMARY_WRITABLE);
        String uid = new PastRecoveries(log).addCompleted("db1", "db2");
        servers.server("db1").makeUnreachable();
        startFailoverFence();
        return uid;
    }

    private void startFailoverFence() {
        activity.fences().start(services(), FENCING_PLAN, LeaderLease.acquire(log), timeline::add);
    }

    private void startWithLoweredTimeout() {
        start(HEALTHY);
        lowerNetTimeoutAndRecordOriginal(DB2);
        observe("db2");
    }

    /** Lowers {@code replica_net_timeout} to 14 s, and records the original 47 s in a tag. */
    private void lowerNetTimeoutAndRecordOriginal(InstanceKey server) {
        servers.server(server.host()).setNetTimeout(14);
        log.propose(new MetadataChange.PutTag(server, OriginalNetTimeout.TAG, "47"));
    }

    private void beginMaintenance(InstanceKey server) {
        log.propose(new MetadataChange.LockServers(
                new TreeSet<>(List.of(server)), "ann", "new disk", NOW, NOW.plusSeconds(3600)));
    }

    private void loseLeadership() {
        log.setLeadership(new Leadership(false, 2, Optional.of("n2")));
    }

    private void tickFor(int seconds) {
        for (int i = 0; i < seconds; i++) {
            tasks.advance(Reconciler.TICK_INTERVAL);
            reconciler.tick();
        }
    }

    private void observe(String server) {
        reconciler.observe(observation(server));
    }

    private Observation observation(String server) {
        return Topologies.parse(topologyText, tasks.instant())
                .member(key(server))
                .orElseThrow()
                .observation();
    }

    private List<String> calls(String server) {
        return servers.server(server).calls();
    }

    /** Runs tasks on the calling thread, and timers when the test advances the clock. */
    private static final class ManualTasks implements Tasks {
        private record Timer(Instant dueAt, Runnable task) {}

        private final List<Timer> timers = new ArrayList<>();
        private Instant now = NOW;
        int startedTaskCount;

        /** Runs during the next wait, to simulate the work of other threads. */
        Runnable whileWaiting = () -> {};

        void advance(Duration duration) {
            Instant end = now.plus(duration);
            while (!timers.isEmpty() && !timers.get(0).dueAt().isAfter(end)) {
                Timer timer = timers.remove(0);
                now = timer.dueAt();
                timer.task().run();
            }
            now = end;
        }

        @Override
        public Instant instant() {
            return now;
        }

        @Override
        public long nanoTime() {
            return Duration.between(NOW, now).toNanos();
        }

        @Override
        public RandomGenerator random() {
            return new Random(1);
        }

        @Override
        public void sleep(Duration duration) {
            advance(duration);
        }

        @Override
        public void execute(Runnable task) {
            startedTaskCount++;
            task.run();
        }

        @Override
        public void schedule(Duration delay, Runnable task) {
            timers.add(new Timer(now.plus(delay), task));
            timers.sort(Comparator.comparing(Timer::dueAt));
        }

        @Override
        public boolean waitFor(CompletionStage<?> stage, Duration limit) {
            if (!stage.toCompletableFuture().isDone()) {
                Runnable concurrentWork = whileWaiting;
                whileWaiting = () -> {};
                concurrentWork.run();
            }
            return stage.toCompletableFuture().isDone();
        }
    }
}
