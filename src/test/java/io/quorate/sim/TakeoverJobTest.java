package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.JobChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.model.AuditRecord;
import io.quorate.model.Downtime;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.jobs.JobPreview;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobState;
import io.quorate.model.users.Permissions;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.sim.SimJobs.LeaderLoss;
import io.quorate.sim.server.SimServer;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The job mechanism, shown with the scheduled takeover. */
class TakeoverJobTest {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    private static JobRequest setUp(Simulation sim) {
        sim.addCluster("db1", "db2", "db3");
        sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
        sim.server("db2").enableSemiSyncReplica();
        sim.server("db3").enableSemiSyncReplica();
        sim.addLoad(Duration.ofMillis(500));
        sim.start();
        return takeoverBy(sim, "db2");
    }

    private static JobRequest takeoverBy(Simulation sim, String target) {
        return new SimJobs(sim).request(JobKind.TAKEOVER, Map.of("target", target + ":3306"), "db1");
    }

    /** Runs a script one minute before db2 is due to take over in job 1. */
    private static void beforeTheStart(BiConsumer<Simulation, SimJobs> script) {
        Simulation.run(sim -> {
            SimJobs jobs = new SimJobs(sim);
            assertThat(jobs.start(jobs.after(MINUTE, setUp(sim))).state()).isEqualTo(JobState.SCHEDULED);
            script.accept(sim, jobs);
        });
    }

    private static void assertRejected(ProblemCode code, ThrowingCallable request) {
        assertThatThrownBy(request)
                .isInstanceOfSatisfying(
                        Rejected.class, rejected -> assertThat(rejected.code()).isEqualTo(code));
    }

    @Test
    void takesOverAtItsTimeAndIsAudited() {
        beforeTheStart((sim, jobs) -> {
            Instant due = jobs.get(1).request().schedule().orElseThrow().at();

            assertThat(jobs.awaitRest(1).state()).isEqualTo(JobState.SUCCEEDED);

            sim.settle();
            assertThat(jobs.takeovers()).singleElement().satisfies(takeover -> {
                assertThat(takeover.startedAt()).isBetween(due, due.plusSeconds(2));
                assertThat(takeover.successor()).contains(sim.key("db2"));
            });
            assertThat(sim.state().audits().records())
                    .extracting(AuditRecord::type)
                    .filteredOn(type -> type.startsWith("job-"))
                    .containsExactly("job-started", "job-step", "job-finished");
        });
    }

    @Test
    void thePreflightRunsAgainAndAResumeRepeatsTheStep() {
        beforeTheStart((sim, jobs) -> {
            sim.setPromotionRule("db2", PromotionRule.MUST_NOT);

            assertThat(jobs.awaitRest(1).state()).isEqualTo(JobState.STOPPED);
            assertThat(sim.recoveries()).isEmpty();
            assertThat(jobs.findings("db1")).extracting(Finding::code).contains("job_stopped");

            sim.setPromotionRule("db2", PromotionRule.NEUTRAL);
            jobs.resume(1, false);
            assertThat(jobs.awaitRest(1).state()).isEqualTo(JobState.SUCCEEDED);
            assertThat(jobs.findings("db1")).extracting(Finding::code).doesNotContain("job_stopped");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"excluded", "other primary", "maintenance", "downtime", "delayed"})
    void aJobThatCanNoLongerSucceedIsAWarningBeforeItsTime(String change) {
        beforeTheStart((sim, jobs) -> {
            assertThat(jobs.findings("db1")).extracting(Finding::code).doesNotContain("job_blocked");
            Instant now = sim.clock().instant();
            switch (change) {
                case "excluded" -> sim.setPromotionRule("db2", PromotionRule.MUST_NOT);
                case "other primary" -> sim.await(sim.takeOver("db1", Optional.of("db3")));
                case "maintenance" ->
                    sim.commit(new MetadataChange.BeginMaintenance(sim.key("db3"), "dba", "", now, Optional.empty()));
                case "downtime" ->
                    sim.commit(new MetadataChange.BeginDowntime(
                            new Downtime(sim.key("db2"), "dba", "", now, now.plusSeconds(600))));
                default -> sim.server("db2").setSqlDelay(Duration.ofHours(1));
            }
            sim.sleep(Duration.ofSeconds(15));

            assertThat(jobs.get(1).state()).isEqualTo(JobState.SCHEDULED);
            assertThat(jobs.findings("db1"))
                    .filteredOn(finding -> finding.code().equals("job_blocked"))
                    .extracting(Finding::effectiveSeverity)
                    .containsExactly(FindingSeverity.WARNING);
            assertThat(jobs.awaitRest(1).state()).isEqualTo(JobState.STOPPED);
        });
    }

    @Test
    void aDowntimeThatEndsBeforeTheStartIsNoObstacle() {
        beforeTheStart((sim, jobs) -> {
            Instant now = sim.clock().instant();
            sim.commit(new MetadataChange.BeginDowntime(
                    new Downtime(sim.key("db2"), "dba", "", now, now.plusSeconds(30))));
            sim.sleep(Duration.ofSeconds(15));

            assertThat(jobs.findings("db1")).extracting(Finding::code).doesNotContain("job_blocked");
            assertThat(jobs.awaitRest(1).state()).isEqualTo(JobState.SUCCEEDED);
        });
    }

    @Test
    void aNewWarningStopsTheJobUntilTheOperatorAcceptsIt() {
        beforeTheStart((sim, jobs) -> {
            sim.faults().writeErrantTransaction("db3");

            assertThat(jobs.awaitRest(1).message()).contains("errant_transactions");
            jobs.resume(1, false);
            assertThat(jobs.awaitRest(1).state()).isEqualTo(JobState.STOPPED);
            assertThat(sim.recoveries()).isEmpty();

            jobs.resume(1, true);
            assertThat(jobs.awaitRest(1).state()).isEqualTo(JobState.SUCCEEDED);
        });
    }

    @Test
    void anotherPrimaryStopsTheJob() {
        beforeTheStart((sim, jobs) -> {
            sim.await(sim.takeOver("db1", Optional.of("db3")));

            assertThat(jobs.awaitRest(1).state()).isEqualTo(JobState.STOPPED);
            assertThat(jobs.takeovers()).hasSize(1);
            assertThat(jobs.cancel(1).state()).isEqualTo(JobState.CANCELLED);
        });
    }

    @Test
    void aTimeThatPassesWithoutALeaderExpires() {
        beforeTheStart((sim, jobs) -> {
            sim.nodeNames().forEach(node -> sim.faults().crash(node, Duration.ofMinutes(7)));

            assertThat(jobs.awaitRest(1).state()).isEqualTo(JobState.EXPIRED);

            sim.settle();
            assertThat(sim.recoveries()).isEmpty();
            assertThat(jobs.findings("db1")).extracting(Finding::code).contains("job_expired");
        });
    }

    @Test
    void aTakeoverThatWasRolledBackIsNotRepeatedAfterItsWindow() {
        beforeTheStart((sim, jobs) -> {
            sim.faults()
                    .beforeStatement(
                            statement -> true,
                            () -> sim.nodeNames().forEach(node -> sim.faults().crash(node, Duration.ofMinutes(7))));

            assertThat(jobs.awaitRest(1).state()).isEqualTo(JobState.STOPPED);

            sim.settle();
            assertThat(sim.server("db1").isWritable()).isTrue();
        });
    }

    @Test
    void aPausedJobDoesNotStart() {
        beforeTheStart((sim, jobs) -> {
            jobs.pause(1);
            sim.sleep(MINUTE.multipliedBy(2));
            assertThat(sim.recoveries()).isEmpty();

            jobs.resume(1, false);
            assertThat(jobs.awaitRest(1).state()).isEqualTo(JobState.SUCCEEDED);
        });
    }

    @Test
    void aHookThatVetoesStopsTheJobAndIsNotAskedAgain() {
        beforeTheStart((sim, jobs) -> {
            sim.hooks().fail(HookPoint.PRE_GRACEFUL_TAKEOVER);

            assertThat(jobs.awaitRest(1).state()).isEqualTo(JobState.STOPPED);
            sim.faults().crashLeader(Duration.ofSeconds(5));
            sim.sleep(MINUTE);

            assertThat(sim.recoveries()).hasSize(1);
            jobs.cancel(1);
            assertThat(jobs.awaitRest(1).state()).isEqualTo(JobState.CANCELLED);
        });
    }

    @Test
    void twoJobsThatAreDueTogetherMoveThePrimaryOnce() {
        beforeTheStart((sim, jobs) -> {
            jobs.start(SimJobs.scheduled(
                    takeoverBy(sim, "db3"), jobs.get(1).request().schedule().orElseThrow()));

            assertThat(jobs.awaitRest(1).state()).isEqualTo(JobState.SUCCEEDED);
            assertThat(jobs.awaitRest(2).state()).isEqualTo(JobState.STOPPED);
            assertThat(sim.recoveries()).hasSize(1);
        });
    }

    @Test
    void requestsAreChecked() {
        Simulation.run(sim -> {
            SimJobs jobs = new SimJobs(sim);
            JobRequest request = setUp(sim);
            var viewer = new SimJobs.Operator("guest", Permissions.VIEWER, "a", false);
            var admin = new SimJobs.Operator("dba", Permissions.ADMIN, "b", false);

            assertRejected(ProblemCode.INVALID_REQUEST, () -> jobs.start(jobs.after(MINUTE.negated(), request)));
            assertRejected(ProblemCode.INVALID_REQUEST, () -> jobs.start(request.withConcurrency(0)));
            assertRejected(
                    ProblemCode.INVALID_REQUEST,
                    () -> jobs.start(jobs.request(JobKind.TAKEOVER, Map.of("traget", "db2"), "db1")));
            assertRejected(ProblemCode.REFUSED, () -> jobs.start(takeoverBy(sim, "db9")));
            assertRejected(ProblemCode.NOT_PERMITTED, () -> jobs.call(s -> s.start(viewer, request, Optional.empty())));
            assertRejected(
                    ProblemCode.REFUSED_BY_STATE, () -> jobs.call(s -> s.start(admin, request, Optional.of("0"))));
            assertRejected(ProblemCode.UNKNOWN_JOB, () -> jobs.cancel(1));

            Optional<String> planId = Optional.of(jobs.preview(request).planId());
            Job job = jobs.call(s -> s.start(admin, request, planId));
            assertRejected(ProblemCode.NOT_PERMITTED, () -> jobs.call(s -> s.cancel(viewer, job.id())));
            jobs.awaitRest(job.id());
            assertThat(jobs.call(s -> s.start(admin, request, planId)).id()).isEqualTo(job.id());
            assertRejected(ProblemCode.REFUSED_BY_STATE, () -> jobs.resume(job.id(), false));
        });
    }

    @Test
    void anObserveOnlyLeaderRunsNoStoredJob() {
        Simulation.run(sim -> {
            sim.configure(RecoveryKeys.OBSERVE_ONLY, true);
            JobPreview preview = new SimJobs(sim).preview(setUp(sim));

            sim.commit(new JobChange.CreateJob(preview.toJob("", "", sim.clock().instant())));
            sim.sleep(MINUTE);

            assertThat(new SimJobs(sim).get(1).hasBegun()).isFalse();
        });
    }

    @ParameterizedTest
    @EnumSource(LeaderLoss.class)
    void thePrimaryMovesOnceIfTheLeaderIsLostAtAnyStep(LeaderLoss loss) {
        int runs = SimJobs.runWithFaultAtEveryStep(
                TakeoverJobTest::setUp, sim -> loss.inject(sim.faults()), (sim, job) -> {
                    SimJobs jobs = new SimJobs(sim);
                    // A takeover fails if it cannot tell whether its intent was stored, and a failed takeover stops the
                    // job.
                    if (job.state() == JobState.STOPPED
                            && (loss == LeaderLoss.UNKNOWN_COMMIT || loss == LeaderLoss.UNKNOWN_DROP)) {
                        jobs.resume(job.id(), false);
                    }
                    assertThat(jobs.awaitRest(job.id()).state())
                            .as(job.message())
                            .isEqualTo(JobState.SUCCEEDED);
                    assertThat(jobs.takeovers()).hasSize(1);
                    assertThat(sim.servers()).filteredOn(SimServer::isWritable).containsExactly(sim.server("db2"));
                });

        assertThat(runs).isGreaterThan(20);
    }

    @Test
    void aCancelledJobTellsWhetherThePrimaryMovedIfTheLeaderCrashesToo() {
        SimJobs.runWithFaultAtEveryStep(
                TakeoverJobTest::setUp,
                sim -> {
                    sim.faults().crashLeader(Duration.ofSeconds(5));
                    cancelOnceThereIsALeader(sim);
                },
                (sim, job) -> assertThat(job.state())
                        .isEqualTo(sim.server("db2").isWritable() ? JobState.SUCCEEDED : JobState.CANCELLED));
    }

    private static void cancelOnceThereIsALeader(Simulation sim) {
        sim.clock()
                .after(
                        Duration.ofMillis(10),
                        () -> sim.leader()
                                .ifPresentOrElse(
                                        leader -> leader.log()
                                                .propose(new JobChange.CancelJob(
                                                        1, "dba", sim.clock().instant())),
                                        () -> cancelOnceThereIsALeader(sim)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"db1", "db2", "db3"})
    void aServerThatDiesAtAnyStepIsFailedOverAndGivesNoFalseSuccess(String victim) {
        SimJobs.runWithFaultAtEveryStep(
                TakeoverJobTest::setUp, sim -> sim.faults().kill(victim), (sim, job) -> {
                    boolean hasTakenOver = new SimJobs(sim)
                            .takeovers().stream()
                                    .anyMatch(takeover ->
                                            takeover.result().orElseThrow().isSuccessful());
                    assertThat(job.state()).isEqualTo(hasTakenOver ? JobState.SUCCEEDED : JobState.STOPPED);
                    // If the target dies while it is made writable, a takeover leaves the old primary read-only.
                    boolean mayLeaveNoPrimary = victim.equals("db2") && !hasTakenOver;
                    assertThat(sim.servers())
                            .filteredOn(server -> server.isUp() && server.isWritable())
                            .as(job.message())
                            .hasSizeBetween(mayLeaveNoPrimary ? 0 : 1, 1);
                });
    }

    @Test
    void aFailoverIsAsFastWithAJobThatIsDueAsWithout() {
        Duration[] times = new Duration[2];
        for (int withJob = 0; withJob < 2; withJob++) {
            int run = withJob;
            beforeTheStart((sim, jobs) -> {
                if (run == 0) {
                    jobs.cancel(1);
                }
                sim.sleep(Duration.between(
                        sim.clock().instant(),
                        jobs.get(1).request().schedule().orElseThrow().at()));
                Instant killedAt = sim.clock().instant();
                sim.faults().kill("db1");

                RecoveryRecord failover = sim.awaitRecovery();

                assertThat(failover.kind()).isEqualTo(RecoveryKind.PRIMARY);
                assertThat(failover.successor()).isPresent();
                times[run] = Duration.between(killedAt, failover.ended().orElseThrow());
                assertThat(jobs.awaitRest(1).state()).isEqualTo(run == 0 ? JobState.CANCELLED : JobState.STOPPED);
            });
        }
        assertThat(times[1]).isLessThan(times[0].plusMillis(200));
    }
}
