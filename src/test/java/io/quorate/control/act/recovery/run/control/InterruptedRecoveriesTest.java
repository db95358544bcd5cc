package io.quorate.control.act.recovery.run.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.hooks.HookResult;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.config.hooks.HookPoint;
import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.tags.MarkText;
import io.quorate.control.act.operations.run.FakeServers;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.run.Incident;
import io.quorate.control.act.recovery.run.Procedure;
import io.quorate.control.act.recovery.run.Procedure.ProcedureResult;
import io.quorate.control.act.recovery.run.RecoveryActivity;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryOutcome;
import io.quorate.control.act.recovery.run.RecoveryRequest;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.diagnose.policy.PoliciesFixtures;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InterruptedRecoveriesTest {

    private static final Instant START = Topologies.NOW;
    private static final long EPOCH = 7;
    private static final InstanceKey DB1 = Topologies.key("db1");
    private static final InstanceKey DB2 = Topologies.key("db2");
    private static final InstanceKey DB3 = Topologies.key("db3");
    private static final Topology TOPOLOGY = Topologies.parse("""
            db1 primary refused
            + db2 replica
            + db3 io-stopped
            """);
    private static final Map<InstanceKey, Observation> OBSERVATIONS =
            TOPOLOGY.members().stream().collect(Collectors.toMap(Member::key, Member::observation));
    private static final FailureSummary FAILURE = failure("");

    private final FakeLog log = new FakeLog("n1", 7);
    private final List<String> resumedUids = new ArrayList<>();
    private final List<HookPoint> hookPointsRun = new ArrayList<>();
    private Instant now = START;
    private boolean isFormerLeaderAlive;
    private final RecoveryServices services = new RecoveryServices(
            "n1",
            log,
            FakeServers.of(TOPOLOGY),
            (point, values, listener) -> {
                hookPointsRun.add(point);
                return HookResult.of(point, List.of());
            },
            PoliciesFixtures.uniform(RecoveryPolicy.DEFAULT),
            "",
            new ThreadTasks(Runnable::run, () -> now),
            Runnable::run,
            new RecoveryActivity((phase, duration) -> {}),
            failure -> Verdict.allowed(),
            Audit.NONE);
    private final RecoveryRunner runner = Incident.runnerOf(services);
    private final InterruptedRecoveries interruptedRecoveries = new InterruptedRecoveries(
            services,
            runner,
            recovery -> resumedUids.add(recovery.uid()),
            node -> isFormerLeaderAlive && node.equals("n0"));

    private static FailureSummary failure(String command) {
        return new FailureSummary(
                DB1,
                "DeadMaster",
                "does not answer",
                List.of(),
                "db1:3306",
                "",
                "",
                true,
                false,
                List.of(DB2, DB3),
                command,
                MarkText.trigger(command),
                Optional.empty());
    }

    private void registerRecovery(long epoch) {
        log.propose(new RecoveryChange.RegisterRecovery(
                "u1", RecoveryKind.PRIMARY, FAILURE, "n0", epoch, 0, false, START, Duration.ofHours(1)));
    }

    private void endWithPendingHooks() {
        registerRecovery(1);
        log.propose(new RecoveryChange.MarkHooksPending("u1"));
        log.propose(new RecoveryChange.ResolveRecovery(
                "u1", RecoveryRecord.Result.failed(List.of("no replica could be promoted")), START));
    }

    private void checkAtSeconds(int... seconds) {
        for (int second : seconds) {
            now = START.plusSeconds(second);
            interruptedRecoveries.check(OBSERVATIONS);
        }
    }

    private RecoveryRecord recovery(String uid) {
        return log.state().recoveries().recovery(uid).orElseThrow();
    }

    /** A procedure that runs the action and is then interrupted because its lease has lapsed. */
    private static Function<RecoveryContext, Procedure> interruptedAfter(Runnable action) {
        return context -> new Procedure() {
            @Override
            public ProcedureResult run() {
                action.run();
                return new ProcedureResult(failed("lease lapsed"), Verdict.refused("lease lapsed"));
            }

            @Override
            public RecoveryRecord.Result failed(String reason) {
                return RecoveryRecord.Result.failed(List.of(reason));
            }
        };
    }

    private static RecoveryRequest forcedRequest(String uid, FailureSummary failure) {
        return RecoveryRequest.forced(uid, failure, RecoveryKind.PRIMARY, TOPOLOGY, Optional.empty(), false);
    }

    @Test
    void doesNothingWhenNoRecoveryIsUnfinished() {
        checkAtSeconds(0, 60);
        assertThat(resumedUids).isEmpty();
        assertThat(log.acceptedChanges()).isEmpty();
    }

    @Test
    void aFollowerNeitherResumesNorAbandons() {
        registerRecovery(1);
        log.loseLeadership();
        checkAtSeconds(0, 30, 120);
        assertThat(resumedUids).isEmpty();
        assertThat(recovery("u1").isRunning()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, EPOCH})
    void abandonsARecoveryAfter20SecondsAndRecordsEachServersState(long epoch) {
        checkAtSeconds(0);
        registerRecovery(epoch);
        log.propose(new RecoveryChange.RecordIntent(
                "u1", epoch, new RecoveryRecord.RecoveryIntent(List.of(DB2, DB3), Optional.empty())));

        checkAtSeconds(10, 29);
        assertThat(resumedUids).containsExactly("u1", "u1");
        assertThat(recovery("u1").isRunning()).isTrue();

        checkAtSeconds(30, 31);
        assertThat(resumedUids).hasSize(2);
        assertThat(recovery("u1").isRunning()).isFalse();
        assertThat(recovery("u1").acknowledgement()).isPresent();
        assertThat(log.steps("u1"))
                .satisfiesExactly(
                        first -> assertThat(first).contains("within 20 s", "stopped on db2:3306, db3:3306"),
                        second -> assertThat(second)
                                .isEqualTo("last known state: db2:3306 replicates from db1:3306, read-only"),
                        third -> assertThat(third)
                                .isEqualTo(
                                        "last known state: db3:3306 does not replicate from its source db1:3306, read-only"));
    }

    @Test
    void reportsAServerThatThisNodeNeverSaw() {
        registerRecovery(1);
        log.propose(new RecoveryChange.RecordIntent(
                "u1", 1, new RecoveryRecord.RecoveryIntent(List.of(), Optional.of(Topologies.key("db9")))));
        checkAtSeconds(0, 20);
        assertThat(log.steps("u1")).last().isEqualTo("last known state: db9:3306 was not seen by this node");
    }

    @Test
    void doesNotResumeARecoveryWhileThisNodeRunsIt() {
        runner.run(forcedRequest("u1", FAILURE), interruptedAfter(() -> checkAtSeconds(0, 30, 120)));
        assertThat(resumedUids).isEmpty();
        assertThat(recovery("u1").isRunning()).isTrue();

        checkAtSeconds(121);
        assertThat(resumedUids).containsExactly("u1");
    }

    @Test
    void abandonsARecoveryThatIsInterruptedFourTimesInTheSameEpoch() {
        registerRecovery(1);
        log.propose(new RecoveryChange.RecordIntent(
                "u1", 1, new RecoveryRecord.RecoveryIntent(List.of(), Optional.of(DB2))));
        runner.run(
                RecoveryRequest.resuming("u2", recovery("u1"), TOPOLOGY),
                interruptedAfter(() -> log.propose(new RecoveryChange.RecordIntent(
                        "u2", EPOCH, recovery("u1").intent().orElseThrow()))));
        log.becomeLeader(EPOCH + 1);
        checkAtSeconds(0);
        assertThat(resumedUids).containsExactly("u2");

        for (int i = 3; i <= 6; i++) {
            now = START.plusSeconds(i);
            runner.run(
                    RecoveryRequest.resuming(
                            "u" + i, log.state().recoveries().withInheritedIntent(recovery("u" + (i - 1))), TOPOLOGY),
                    interruptedAfter(() -> {}));
            assertThat(recovery("u" + i).isRunning()).isTrue();
            checkAtSeconds(i);
        }
        assertThat(resumedUids).containsExactly("u2", "u3", "u4", "u5");
        assertThat(recovery("u6").isRunning()).isFalse();
    }

    @Test
    void doesNotResumeAForcedFailoverThatWasReportedAsNotAttempted() {
        // The recovery is already registered, as after a lost reply, so the Raft log refuses to register it again.
        registerRecovery(EPOCH);
        assertThat(runner.run(forcedRequest("u1", failure("force-master-failover"))))
                .isInstanceOf(RecoveryOutcome.NotAttempted.class);
        checkAtSeconds(0);
        assertThat(resumedUids).isEmpty();
        assertThat(recovery("u1").isRunning()).isFalse();
    }

    @Test
    void abandonsAnImportedRecoveryAfterAMinuteWithoutResumingIt() {
        registerRecovery(RecoveryRecord.IMPORTED_EPOCH);
        checkAtSeconds(0, 59);
        assertThat(recovery("u1").isRunning()).isTrue();
        checkAtSeconds(60);
        assertThat(recovery("u1").isRunning()).isFalse();
        assertThat(resumedUids).isEmpty();
    }

    @Test
    void waitsOneSecondAndThenRunsTheHooksOfADeadNodeExactlyOnce() {
        endWithPendingHooks();
        checkAtSeconds(0);
        assertThat(hookPointsRun).isEmpty();
        checkAtSeconds(1, 2);
        assertThat(hookPointsRun).containsExactly(HookPoint.POST_UNSUCCESSFUL_FAILOVER);
        assertThat(recovery("u1").hasPendingHooks()).isFalse();
    }

    @Test
    void givesALiveNodeTimeToRunItsOwnHooks() {
        endWithPendingHooks();
        isFormerLeaderAlive = true;
        checkAtSeconds(0, 29);
        assertThat(hookPointsRun).isEmpty();
        checkAtSeconds(30);
        assertThat(hookPointsRun).containsExactly(HookPoint.POST_UNSUCCESSFUL_FAILOVER);
    }

    @Test
    void doesNotRunHooksThatTheFormerLeaderHasCompletedMeanwhile() {
        endWithPendingHooks();
        isFormerLeaderAlive = true;
        checkAtSeconds(0, 5);
        log.propose(new RecoveryChange.CompleteHooks("u1"));
        checkAtSeconds(6, 40);
        assertThat(hookPointsRun).isEmpty();
    }

    @Test
    void skipsHooksAfterTenMinutesAndSaysSoInTheTimeline() {
        endWithPendingHooks();
        checkAtSeconds(11 * 60);
        assertThat(hookPointsRun).isEmpty();
        assertThat(recovery("u1").hasPendingHooks()).isFalse();
        assertThat(log.steps("u1")).last().asString().contains("may not have run", "within 10 minutes");
    }

    @Test
    void repeatsALostCompletionButNotTheHooks() {
        endWithPendingHooks();
        log.rejectNext(RecoveryChange.CompleteHooks.class);

        checkAtSeconds(0, 1, 10);

        assertThat(hookPointsRun).containsExactly(HookPoint.POST_UNSUCCESSFUL_FAILOVER);
        assertThat(recovery("u1").hasPendingHooks()).isFalse();
    }
}
