package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.control.act.jobs.plan.drill.DrillResult;
import io.quorate.control.act.jobs.plan.drill.DrillResult.Verdict;
import io.quorate.model.AuditRecord;
import io.quorate.model.PromotionRule;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobState;
import io.quorate.service.api.v2.DrillReportDocument;
import io.quorate.service.api.v2.JobDocument;
import io.quorate.sim.SimJobs.LeaderLoss;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import java.time.Duration;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class DrillTest {

    private static JobRequest setUp(Simulation sim) {
        sim.addCluster("db1", "db2", "db3");
        sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
        sim.server("db2").enableSemiSyncReplica();
        sim.server("db3").enableSemiSyncReplica();
        sim.start();
        return new SimJobs(sim).request(JobKind.DRILL, Map.of("target", "db2:3306"), "db1");
    }

    private static Job run(Simulation sim, JobRequest request) {
        SimJobs jobs = new SimJobs(sim);
        return jobs.awaitRest(jobs.start(request).id());
    }

    private static DrillResult result(Job job) {
        return DrillResult.ofDrill(job.clusters().get(0));
    }

    private static DrillReportDocument lastDrill(Simulation sim, String host) {
        return sim.readiness(host).lastDrill().orElseThrow();
    }

    private static void assertPrimary(Simulation sim, String host) {
        assertThat(sim.servers()).filteredOn(SimServer::isWritable).containsExactly(sim.server(host));
    }

    @ParameterizedTest
    @ValueSource(strings = {"db2", "db1"})
    void aTakeoverThatOutlastsTheCancellationIsDone(String target) {
        Simulation.run(sim -> {
            SimJobs jobs = new SimJobs(sim);
            long id = jobs.start(setUp(sim)).id();
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.MAKE_WRITABLE
                                    && statement.server() == sim.server(target),
                            () -> {
                                var _ = sim.fork("operator", () -> jobs.cancel(id));
                            });

            Job job = jobs.awaitRest(id);

            sim.settle();
            assertPrimary(sim, target);
            assertThat(job.clusters().getFirst().expectedPrimary()).isEqualTo(sim.key(target));
            assertThat(result(job).verdict()).isEqualTo(DrillResult.Verdict.INCOMPLETE);
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void measuresThePauseAndPutsThePrimaryBack(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            JobRequest request = setUp(sim);
            sim.faults().beforeStatement(statement -> statement.kind() == Statement.Kind.MAKE_WRITABLE, () -> {
                sim.faults().beginOutage("db2", Faults.Outage.HANG);
                sim.faults().runAfter(Duration.ofMillis(700), () -> sim.faults().endOutage("db2"));
            });

            Job job = run(sim, request);

            sim.settle();
            assertThat(job.state()).as(job.message()).isEqualTo(JobState.SUCCEEDED);
            assertPrimary(sim, "db1");
            DrillReportDocument drill = lastDrill(sim, "db1");
            assertThat(drill.verdict()).isEqualTo(Verdict.PASSED.apiName());
            assertThat(drill.longestPauseMillis().orElseThrow()).isBetween(700L, 1_200L);
            assertThat(drill.lostRows()).contains(0L);
            assertThat(sim.server("db3").rows())
                    .hasSize((int) result(job).figures().orElseThrow().writes());
        });
    }

    @Test
    void aShortLapseOfTheLeadersLeaseOnlyPausesTheCanary() {
        Simulation.run(sim -> {
            JobRequest request = setUp(sim);
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.MAKE_WRITABLE,
                            () -> sim.faults().suspendLease(Duration.ofMillis(300)));

            Job job = run(sim, request);

            assertThat(result(job).verdict()).isEqualTo(Verdict.PASSED);
            assertThat(job.state()).isEqualTo(JobState.SUCCEEDED);
            assertPrimary(sim, "db1");
        });
    }

    @Test
    void aCrashOfTheLeaderAtAnyStepLeavesAnHonestVerdictAndThePrimaryInPlace() {
        Set<Verdict> verdicts = EnumSet.noneOf(Verdict.class);
        SimJobs.runWithFaultAtEveryStep(DrillTest::setUp, sim -> LeaderLoss.CRASH.inject(sim.faults()), (sim, job) -> {
            DrillResult result = result(job);
            verdicts.add(result.verdict());
            assertPrimary(sim, "db1");
            assertThat(new SimJobs(sim).takeovers()).as(job.message()).hasSize(2);
            assertThat(job.state())
                    .isEqualTo(result.verdict() == Verdict.PASSED ? JobState.SUCCEEDED : JobState.STOPPED);
            assertThat(lastDrill(sim, "db1").verdict())
                    .isEqualTo(result.verdict().apiName());
            if (result.verdict() == Verdict.PASSED) {
                assertThat(sim.recoveries()).hasSize(2);
            }
        });
        assertThat(verdicts).containsExactly(Verdict.PASSED, Verdict.INCOMPLETE);
    }

    @Test
    void aCrashInTheReadOnlyWindowIsIncompleteAndAResumeKeepsTheVerdict() {
        Simulation.run(sim -> {
            JobRequest request = setUp(sim);
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.MAKE_WRITABLE,
                            () -> LeaderLoss.CRASH.inject(sim.faults()));
            SimJobs jobs = new SimJobs(sim);

            assertThat(run(sim, request).state()).isEqualTo(JobState.STOPPED);
            jobs.resume(1, false);

            assertThat(JobDocument.of(jobs.awaitRest(1)).state().apiName()).isEqualTo("failed");
            assertThat(lastDrill(sim, "db1").verdict()).isEqualTo(Verdict.INCOMPLETE.apiName());
        });
    }

    @Test
    void acknowledgedRowsThatTheNewPrimaryLosesFailTheDrill() {
        Simulation.run(sim -> {
            JobRequest request = setUp(sim);
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.MAKE_WRITABLE,
                            () -> sim.faults().runAfter(Duration.ofMillis(150), () -> {
                                sim.faults().kill("db2");
                                sim.faults().restart("db2", true, 3);
                            }));

            Job job = run(sim, request);

            assertThat(job.state()).isEqualTo(JobState.STOPPED);
            assertThat(result(job).verdict()).isEqualTo(Verdict.FAILED);
            assertThat(result(job).figures().flatMap(DrillResult.Figures::lostRows))
                    .hasValueSatisfying(lost -> assertThat(lost).isPositive());
        });
    }

    @Test
    void aTakeoverThatFailsFailsTheDrill() {
        Simulation.run(sim -> {
            JobRequest request = setUp(sim);
            sim.hooks().fail(HookPoint.PRE_GRACEFUL_TAKEOVER);

            assertThat(run(sim, request).state()).isEqualTo(JobState.STOPPED);

            assertThat(lastDrill(sim, "db1").verdict()).isEqualTo(Verdict.FAILED.apiName());
            assertPrimary(sim, "db1");

            sim.hooks().set(HookPoint.PRE_GRACEFUL_TAKEOVER, Duration.ZERO, values -> true);
            SimJobs jobs = new SimJobs(sim);
            jobs.resume(1, true);
            assertThat(jobs.awaitRest(1).state()).isEqualTo(JobState.STOPPED);
            jobs.resume(1, true);

            assertThat(JobDocument.of(jobs.awaitRest(1)).state().apiName()).isEqualTo("failed");
            assertPrimary(sim, "db1");
        });
    }

    @Test
    void aFailureOfAServerAtAnyStepStopsTheDrillAndBreaksNoInvariant() {
        SimJobs.runWithFaultAtEveryStep(DrillTest::setUp, sim -> sim.faults().kill("db1"), (sim, job) -> {
            if (result(job).verdict() != Verdict.PASSED) {
                assertThat(job.state()).isEqualTo(JobState.STOPPED);
            }
            assertThat(sim.servers())
                    .filteredOn(server -> server.isUp() && server.isWritable())
                    .hasSizeLessThan(2);
        });
    }

    @Test
    void thePreviewRefusesWhatWouldEndBadly() {
        Simulation.run(sim -> {
            JobRequest request = setUp(sim);
            SimJobs jobs = new SimJobs(sim);
            assertThat(jobs.preview(request).refusal()).isEmpty();

            sim.setPromotionRule("db1", PromotionRule.MUST_NOT);
            sim.sleep(Duration.ofSeconds(1));
            assertThat(jobs.preview(request).canStart()).isFalse();
            sim.setPromotionRule("db1", PromotionRule.NEUTRAL);

            sim.setPromotionRule("db2", PromotionRule.MUST_NOT);
            sim.sleep(Duration.ofSeconds(1));
            assertThat(jobs.preview(request).canStart()).isFalse();
            sim.setPromotionRule("db2", PromotionRule.NEUTRAL);

            sim.server("db2").setReadOnly(false);
            sim.sleep(Duration.ofSeconds(10));
            assertThat(jobs.preview(request).refusal().orElse("")).contains("errant");
            assertThat(sim.server("db1").rows()).isEmpty();
        });
    }

    @Test
    void aScheduleDrillsEachClusterOnceAndInTurnEvenIfTheLeaderChanges() {
        Simulation.run(sim -> {
            sim.addSeparateCluster("a1", "a2", "a3");
            sim.addSeparateCluster("b1", "b2", "b3");
            sim.addSeparateCluster("c1", "c2", "c3");
            sim.start();
            scheduleInTwoMinutes(sim, "a1", "b1");
            sim.sleep(Duration.ofSeconds(50));
            assertThat(storedJobs(sim)).isEmpty();

            sim.await("two drills", () -> storedJobs(sim).size() == 2);
            new SimJobs(sim).awaitRest(2);
            LeaderLoss.CRASH.inject(sim.faults());
            sim.sleep(Duration.ofMinutes(2));

            List<Job> jobs = storedJobs(sim);
            assertThat(jobs).extracting(Job::state).containsExactly(JobState.SUCCEEDED, JobState.SUCCEEDED);
            assertThat(jobs.get(1).createdAt()).isAfterOrEqualTo(jobs.get(0).updatedAt());
            assertThat(sim.server("c1").rows()).isEmpty();
            assertThat(sim.readiness("c1").lastDrill()).isEmpty();
        });
    }

    @Test
    void aScheduleSkipsAnUnhealthyClusterAndEndsAtAFailedDrill() {
        Simulation.run(sim -> {
            sim.addSeparateCluster("a1", "a2", "a3");
            sim.addSeparateCluster("b1", "b2", "b3");
            sim.addSeparateCluster("c1", "c2", "c3");
            sim.start();
            sim.faults().stopReplica("a3");
            sim.hooks().fail(HookPoint.PRE_GRACEFUL_TAKEOVER);
            scheduleInTwoMinutes(sim, "a1", "b1", "c1");

            sim.sleep(Duration.ofMinutes(4));

            assertThat(storedJobs(sim)).extracting(Job::state).containsExactly(JobState.STOPPED);
            assertThat(sim.server("a1").rows()).isEmpty();
            assertThat(sim.state().audits().records())
                    .extracting(AuditRecord::type)
                    .containsOnlyOnce("drill-skipped");
        });
    }

    private static void scheduleInTwoMinutes(Simulation sim, String... primaries) {
        List<String> ids =
                new SimJobs(sim).request(JobKind.DRILL, Map.of(), primaries).clusterIds();
        String schedule = DateTimeFormatter.ofPattern("'daily' HH:mm VV")
                .format(sim.clock().instant().plusSeconds(120).atZone(ZoneId.of("Asia/Kolkata")));
        ids.forEach(id ->
                sim.commit(new ClusterChange.SetPolicy(id, false, new TreeMap<>(Map.of("drillSchedule", schedule)))));
    }

    private static List<Job> storedJobs(Simulation sim) {
        return sim.state().jobRegistry().jobs();
    }
}
