package io.quorate.control.act.operations.executor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.TestClaims;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.control.act.gate.WriteGate;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.Step.Threads;
import io.quorate.control.act.operations.run.FakeServers;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.model.Topologies;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class PlanExecutorTest {

    private static final InstanceKey DB2 = Topologies.key("db2");
    private static final InstanceKey DB3 = Topologies.key("db3");
    private static final InstanceKey DB4 = Topologies.key("db4");

    private static final Timeouts SHORT_TIMEOUTS = new Timeouts(Duration.ofMillis(20), Duration.ofMillis(20));

    private final FakeServers servers = FakeServers.of(Topologies.parse("""
            db1 primary refused
            + db2 io-error gtid=1-905
            + db3 io-error gtid=1-900
            + db4 io-error gtid=1-900
            """));
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<String> progressLines = Collections.synchronizedList(new ArrayList<>());

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    @Test
    void runsAPlanAndReportsEachStep() {
        PlanReport report = run(failoverPlan(), StepGuard.ALLOW_ALL);
        assertThat(report.ranToCompletion()).isTrue();
        assertThat(report.failures()).isEmpty();
        assertThat(servers.server("db2").isWritable()).isTrue();
        assertThat(servers.server("db2").source()).isEmpty();
        assertThat(servers.server("db3").source()).contains(DB2);
        assertThat(servers.server("db3").isReplicating()).isTrue();
        assertThat(servers.server("db3").executed())
                .isEqualTo(servers.server("db2").executed());
        assertThat(progressLines).hasSize(3 + 8).allMatch(line -> line.matches(".* \\d+ ms"));
        assertThat(progressLines.subList(0, 3)).allMatch(line -> line.startsWith("db2:3306: "));
    }

    /** The fake server's original {@code slave_net_timeout} is 47 seconds. */
    @ParameterizedTest
    @CsvSource({"true,true,47 restored", "false,true,47", "false,false,47"})
    void storesTheOriginalNetTimeoutBeforeStartingARepointedReplica(
            boolean storeSucceeds, boolean staysLeader, String expectedStoreCalls) {
        StepStateStore store = new StepStateStore() {
            @Override
            public boolean storeNetTimeout(InstanceKey replica, long seconds) {
                progressLines.add(Long.toString(seconds));
                return storeSucceeds;
            }

            @Override
            public void markNetTimeoutRestored(InstanceKey replica) {
                progressLines.add("restored");
            }
        };
        assertThat(run(failoverPlan(), StepGuard.ALLOW_ALL).ranToCompletion()).isTrue();
        progressLines.clear();

        PlanReport report = new PlanExecutor(
                        new ServerWriters(servers, new ThreadTasks(threads, InstantSource.system()), TestClaims.CLAIM),
                        new ThreadTasks(threads, InstantSource.system()),
                        store)
                .run(
                        Plan.of(Stage.of(
                                "Start",
                                ServerSteps.of(
                                        DB3,
                                        FailurePolicy.MARK_LOST,
                                        new Step.StopReplication(DB3, "", Step.Threads.BOTH),
                                        Step.StartReplication.withShortNetTimeout(DB3, "")))),
                        () -> staysLeader || progressLines.isEmpty()
                                ? Verdict.allowed()
                                : Verdict.refused("not the leader"),
                        step -> {});

        assertThat(progressLines).containsExactly(expectedStoreCalls.split(" "));
        assertThat(servers.server("db3").isReplicating()).isEqualTo(staysLeader);
        assertThat(report.mayContinue().isAllowed()).isEqualTo(staysLeader);
    }

    @Test
    void reportIncludesThePositionsThatWereRead() {
        PlanReport report = run(
                Plan.of(Stage.of(
                        "Read",
                        ServerSteps.of(DB2, FailurePolicy.MARK_LOST, new Step.ReadPositions(DB2)),
                        ServerSteps.of(DB3, FailurePolicy.MARK_LOST, new Step.ReadPositions(DB3)))),
                StepGuard.ALLOW_ALL);
        assertThat(report.statuses()).containsOnlyKeys(DB2, DB3);
        assertThat(report.statuses())
                .hasEntrySatisfying(
                        DB2,
                        status -> assertThat(status.executed())
                                .contains(servers.server("db2").executed()));
    }

    @ParameterizedTest(name = "failing at {0}")
    @CsvSource(delimiter = '|', textBlock = """
            stop        | SERVER_ERROR | db2:3306: stop replication: failed after 0 ms: db2:3306 has an injected failure in stop; not done: reset replication, make it writable
            reset       | SERVER_ERROR | db2:3306: reset replication: failed after 0 ms: db2:3306 has an injected failure in reset; done before: stop replication; not done: make it writable
            setReadOnly | SERVER_ERROR | db2:3306: make it writable: failed after 0 ms: db2:3306 has an injected failure in setReadOnly; done before: stop replication, reset replication
            setReadOnly | TIMEOUT      | db2:3306: make it writable: failed after 0 ms: db2:3306 has an injected failure in setReadOnly; it may still have taken effect; done before: stop replication, reset replication
            """)
    void aFailureThatAbortsThePlanReportsWhichStepsWereDone(String call, ProbeFailure.Kind kind, String expectedState) {
        servers.server("db2").failOn(call, kind);
        PlanReport report = run(failoverPlan(), StepGuard.ALLOW_ALL);
        assertThat(report.ranToCompletion()).isFalse();
        assertThat(report.abortingFailure()
                        .map(ServerStepsReport::describeState)
                        .map(PlanExecutorTest::withZeroDurations))
                .contains(expectedState.strip());
        assertThat(servers.server("db3").calls()).isEmpty();
    }

    @ParameterizedTest(name = "failing at {0}")
    @CsvSource({"stop, 0", "changeSource, 1", "start, 2", "readStatus, 3"})
    void marksAFailingReplicaAsLostAndContinuesWithTheOthers(String call, int completedStepCount) {
        servers.server("db3").failOn(call, ProbeFailure.Kind.SERVER_ERROR);
        PlanReport report = run(failoverPlan(), StepGuard.ALLOW_ALL);
        assertThat(report.ranToCompletion()).isTrue();
        assertThat(report.failures()).singleElement().satisfies(lostReplica -> {
            assertThat(lostReplica.key()).isEqualTo(DB3);
            assertThat(lostReplica.steps()).hasSize(completedStepCount + 1);
            assertThat(lostReplica.hasCompleted(Step.ChangeSource.class)).isEqualTo(completedStepCount > 1);
        });
        assertThat(servers.server("db4").isReplicating()).isTrue();
    }

    @Test
    void checksTheGuardBeforeEachChangeAndStopsAtTheFirstRejection() {
        AtomicInteger guardCalls = new AtomicInteger();
        StepGuard guardThatRejectsFromThirdCall =
                () -> guardCalls.incrementAndGet() < 3 ? Verdict.allowed() : Verdict.refused("n2 is now the leader");
        PlanReport report = run(failoverPlan(), guardThatRejectsFromThirdCall);
        assertThat(report.mayContinue().objection()).contains("n2 is now the leader");
        assertThat(report.ranToCompletion()).isFalse();
        assertThat(servers.server("db2").isWritable()).isFalse();
        assertThat(servers.server("db2").calls()).containsExactly("stop BOTH", "reset");
        assertThat(servers.server("db3").calls()).isEmpty();
        assertThat(progressLines).last().isEqualTo("db2:3306: make it writable: not started: n2 is now the leader");
    }

    @Test
    void waitsWhileTheGuardsRejectionIsTemporary() {
        AtomicInteger guardCalls = new AtomicInteger();
        StepGuard temporarilyRejectingGuard = () -> guardCalls.incrementAndGet() % 3 == 0
                ? Verdict.allowed()
                : Verdict.unknown("a majority has not confirmed the leader yet");
        PlanReport report = run(failoverPlan(), temporarilyRejectingGuard.and(StepGuard.ALLOW_ALL));
        assertThat(report.mayContinue().objection()).isEmpty();
        assertThat(report.ranToCompletion()).isTrue();
    }

    @Test
    void theGuardDoesNotStopReads() {
        PlanReport report = run(
                Plan.of(Stage.of("Read", ServerSteps.of(DB2, FailurePolicy.MARK_LOST, new Step.ReadPositions(DB2)))),
                () -> Verdict.refused("all changes are rejected"));
        assertThat(report.statuses()).containsKey(DB2);
    }

    @Test
    void abortsAHangingStepAtItsTimeout() {
        servers.server("db1").makeReachable();
        servers.server("db1").hangOn("setReadOnly");
        Step.SetReadOnly setReadOnlyStep =
                new Step.SetReadOnly(Topologies.key("db1"), true, true, Duration.ofMillis(10));
        PlanReport report = run(
                Plan.of(Stage.of(
                        "Set read-only",
                        ServerSteps.of(setReadOnlyStep.key(), FailurePolicy.REPORT_ONLY, setReadOnlyStep))),
                StepGuard.ALLOW_ALL);
        assertThat(report.failures())
                .singleElement()
                .extracting(ServerStepsReport::describeState)
                .asString()
                .contains("make it super-read-only: failed after")
                .contains("it may still have taken effect");
    }

    @Test
    void abortsAHangingStepEarlyIfTheServerDoesNotAnswerPings() {
        servers.server("db3").hangOn("stop");
        servers.server("db3").failOn("ping", ProbeFailure.Kind.TIMEOUT);
        PlanReport report = run(failoverPlan(), StepGuard.ALLOW_ALL);
        assertThat(report.failures()).extracting(ServerStepsReport::key).containsExactly(DB3);
        assertThat(report.failures().get(0).steps().get(0).duration()).isLessThan(Duration.ofSeconds(40));
    }

    @Test
    void failsIfTheRelayLogsAreNotAppliedInTime() {
        servers.server("db3").pauseApplier();
        PlanReport report = run(
                Plan.of(Stage.of(
                        "Catch up",
                        ServerSteps.of(
                                DB3,
                                FailurePolicy.ABORT,
                                new Step.StopReplication(DB3, "", Threads.BOTH),
                                Step.ChangeSource.byGtid(DB3, "", DB2, Positioning.ORACLE_GTID),
                                new Step.StartReplication(DB3, "", Threads.BOTH),
                                new Step.AwaitRelayLogsApplied(DB3, "", Duration.ofSeconds(1))))),
                StepGuard.ALLOW_ALL);
        assertThat(report.abortingFailure()
                        .flatMap(ServerStepsReport::failure)
                        .map(failedStep -> failedStep.outcome().reason()))
                .contains("its relay logs are still not applied");
    }

    @Test
    void aCallThatIgnoresTheWatchdogIsAbandonedAndNoLaterStepRuns() throws InterruptedException {
        CompletableFuture<Void> callReleased = new CompletableFuture<>();
        servers.server("db2").beforeCall("setReadOnly", callReleased::join);
        Step hangingStep = new Step.SetReadOnly(DB2, true, true, Duration.ofMillis(10));
        Step laterStep = new Step.SetReadOnly(DB2, false, false, Duration.ofMillis(10));

        PlanReport report = run(
                Plan.of(Stage.of("Hang", ServerSteps.of(DB2, FailurePolicy.ABORT, hangingStep, laterStep))),
                StepGuard.ALLOW_ALL);
        callReleased.complete(null);
        threads.shutdown();

        assertThat(threads.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
        assertThat(report.abortingFailure().orElseThrow().steps())
                .singleElement()
                .satisfies(step -> {
                    assertThat(step.step()).isEqualTo(hangingStep);
                    assertThat(step.outcome().isEffectUnknown()).isTrue();
                });
        assertThat(servers.server("db2").isWritable()).isFalse();
        assertThat(progressLines).isEmpty();
    }

    @Test
    void anAbandonedRollbackDoesNotContinueWhenItsCallReturns() throws InterruptedException {
        CompletableFuture<Void> callReleased = new CompletableFuture<>();
        Step setReadOnlyStep = new Step.SetReadOnly(DB2, true, true, Duration.ofMillis(100));
        Step makeWritableStep = new Step.SetReadOnly(DB2, false, false, Duration.ofMillis(100));
        Step failingStep = new Step.AwaitReplicating(DB2, "", Duration.ZERO);
        ServerSteps steps = new ServerSteps(
                DB2,
                FailurePolicy.ABORT,
                List.of(setReadOnlyStep, failingStep),
                List.of(setReadOnlyStep, makeWritableStep));
        servers.server("db2")
                .beforeCall("readStatus", () -> servers.server("db2").beforeCall("setReadOnly", callReleased::join));

        PlanReport report = run(Plan.of(Stage.of("Hang", steps)), StepGuard.ALLOW_ALL);
        callReleased.complete(null);
        threads.shutdown();

        assertThat(threads.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
        assertThat(report.abortingFailure().orElseThrow().isRolledBack()).isFalse();
        assertThat(servers.server("db2").isWritable()).isFalse();
    }

    @Test
    void anInternalErrorFailsOnlyTheStepsOfItsServer() {
        servers.server("db3").beforeCall("changeSource", () -> {
            throw new IllegalStateException("a bug");
        });

        PlanReport report = run(failoverPlan(), StepGuard.ALLOW_ALL);

        assertThat(report.failures()).extracting(ServerStepsReport::key).containsExactly(DB3);
        assertThat(report.failures().get(0).failure().orElseThrow().step()).isInstanceOf(Step.ChangeSource.class);
        assertThat(servers.server("db4").isReplicating()).isTrue();
    }

    private Plan failoverPlan() {
        return Plan.of(
                Stage.of(
                        "Promote db2:3306",
                        ServerSteps.of(
                                DB2,
                                FailurePolicy.ABORT,
                                new Step.StopReplication(DB2, "", Threads.BOTH),
                                new Step.ResetReplication(DB2, ""),
                                new Step.SetReadOnly(DB2, false, false, Step.STATEMENT_TIMEOUT))),
                Stage.of("Repoint the other replicas", repointToDb2Steps(DB3), repointToDb2Steps(DB4)));
    }

    private static ServerSteps repointToDb2Steps(InstanceKey key) {
        return ServerSteps.of(
                key,
                FailurePolicy.MARK_LOST,
                new Step.StopReplication(key, "", Threads.BOTH),
                Step.ChangeSource.byGtid(key, "", DB2, Positioning.ORACLE_GTID),
                new Step.StartReplication(key, "", Threads.BOTH),
                new Step.AwaitReplicating(key, "", Duration.ofSeconds(5)));
    }

    private PlanReport run(Plan plan, StepGuard guard) {
        ServerWriters connections =
                new ServerWriters(servers, new ThreadTasks(threads, InstantSource.system()), TestClaims.CLAIM);
        return new PlanExecutor(
                        connections,
                        new ThreadTasks(threads, InstantSource.system()),
                        SHORT_TIMEOUTS,
                        StepStateStore.NONE)
                .run(
                        plan,
                        guard,
                        step -> progressLines.add(step.describe()),
                        Eraser.NONE,
                        WriteGate.onOperatorsOrder());
    }

    private static String withZeroDurations(String text) {
        return text.replaceAll("after \\d+ ms", "after 0 ms");
    }
}
