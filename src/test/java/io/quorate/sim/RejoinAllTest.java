package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.RepairKeys;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.move.Relocate;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.model.findings.FindingAction;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.jobs.JobPreview;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.jobs.JobState;
import io.quorate.model.jobs.JobStep;
import io.quorate.service.Rejected;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The primary db1 and its replica db4 have failed with commits that db2 and db3 lack, and have both returned. */
@ParameterizedClass
@EnumSource(Flavor.class)
@SuppressWarnings("NullAway.Init") // set by afterFailover(), which each test calls
class RejoinAllTest {

    private static final Duration PROBE_TIME = Duration.ofSeconds(12);

    @Parameter
    Flavor flavor;

    @TempDir
    Path exports;

    private Simulation sim;
    private SimJobs jobs;
    private ErasureOperator operator;
    private SimServer primary;
    private JobRequest request;
    private boolean hasCopyHook = true;

    private void afterFailover(Runnable script) {
        Simulation.run(simulation -> {
            sim = simulation;
            sim.setFlavor(flavor);
            jobs = new SimJobs(sim);
            operator = new ErasureOperator(sim, exports);
            sim.configure(DurabilityKeys.DURABILITY, "unmanaged");
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "never");
            sim.configure(RecoveryKeys.FAIL_MASTER_PROMOTION_ON_KNOWN_LOSS, false);
            sim.configure(RecoveryKeys.DETACH_LOST_REPLICAS_AFTER_MASTER_FAILOVER, false);
            sim.configure(RepairKeys.REPAIR_REPLICATION, false);
            if (hasCopyHook) {
                SimCopyHook.installShipped(sim, Duration.ofSeconds(1), _ -> {});
            }
            sim.addCluster("db1", "db2", "db3", "db4");
            sim.addLoad(Duration.ofMillis(100));
            sim.start();
            sim.sleep(PROBE_TIME);
            List.of("db2", "db3").forEach(host -> sim.faults().delayReceiver(host, Duration.ofMillis(600)));
            sim.sleep(Duration.ofMillis(500));
            sim.faults().kill("db4");
            sim.faults().kill("db1");
            sim.awaitRecovery();
            primary = sim.checkedCluster(sim.server("db1")).newestPrimary();
            List.of("db1", "db4").forEach(host -> sim.faults().restart(host, /* isWritable= */ false, 0));
            sim.sleep(PROBE_TIME);
            assertThat(errantWrites("db1")).isNotEmpty();
            assertThat(errantWrites("db4")).isNotEmpty();
            request = jobs.request(JobKind.REJOIN_ALL, Map.of(), primary.name());
            script.run();
        });
    }

    private SortedSet<Long> errantWrites(String host) {
        SortedSet<Long> writes = sim.server(host).heldWrites();
        writes.removeAll(primary.heldWrites());
        return writes;
    }

    private static List<JobStep> steps(JobPreview plan) {
        return plan.work().getFirst().steps();
    }

    private Job run(JobPreview plan, Runnable afterStart) {
        return operator.permit(
                steps(plan),
                /* discardsErrant= */ false,
                () -> {
                    long id = jobs.start(request, plan.planId()).id();
                    afterStart.run();
                    return jobs.awaitRest(id);
                });
    }

    private void assertWhole(Job job) {
        assertThat(job.state()).as(job.message()).isEqualTo(JobState.SUCCEEDED);
        SortedSet<Long> expected = primary.heldWrites();
        for (String host : List.of("db1", "db4")) {
            sim.await(host + " catches up", () -> sim.server(host).heldWrites().containsAll(expected));
            assertThat(sim.server(host).source()).contains(primary.key());
            assertThat(errantWrites(host)).isEmpty();
        }
        sim.sleep(PROBE_TIME);
        assertThat(jobs.findings(primary.name()))
                .noneMatch(finding -> finding.action().kind() == FindingAction.Kind.REJOIN_ALL
                        || finding.is(FindingCode.SERVER_LEFT_BEHIND));
    }

    private List<String> advisedCommands() {
        return jobs.findings(primary.name()).stream()
                .filter(finding -> finding.server()
                        .filter(key -> !key.equals(primary.key()))
                        .isPresent())
                .flatMap(finding -> finding.action().command().stream())
                .map(command -> command.replaceFirst("quorate-client (\\S+) \\S+", "$1"))
                .distinct()
                .toList();
    }

    @Test
    void theAdvisedJobRewindsTheReplicaBeforeItsSource() {
        afterFailover(() -> {
            assertThat(advisedCommands()).containsExactly("rejoin-all");
            JobPreview plan = jobs.preview(request);
            assertThat(steps(plan))
                    .extracting(JobStep::type, step -> step.server().host())
                    .containsExactly(tuple("rewind", "db4"), tuple("rewind", "db1"));
            assertThat(sim.server("db4").isReplicating()).isTrue();

            assertWhole(run(plan, () -> {}));
            assertThat(jobs.preview(request).clusters()).isEmpty();
        });
    }

    @Test
    void aServerThatCannotBeRewoundIsCopied() {
        afterFailover(() -> {
            sim.server("db1").logStatements();
            JobPreview plan = jobs.preview(request);
            assertThat(steps(plan)).extracting(JobStep::type).containsExactly("rewind", "copy");

            assertWhole(run(plan, () -> {}));
        });
    }

    @Test
    void withoutAWayToCopyTheAdviceIsADryRun() {
        hasCopyHook = false;
        afterFailover(() -> assertThat(advisedCommands())
                .containsExactly(flavor == Flavor.MARIADB ? "rejoin-all --dry-run" : "rejoin-all"));
    }

    @Test
    void aJobThatDiscardsDataNeedsTheIdOfItsPlan() {
        afterFailover(() -> {
            JobPreview plan = jobs.preview(request);
            assertThat(plan.erases()).isTrue();
            assertThatThrownBy(() -> jobs.start(request)).isInstanceOf(Rejected.class);

            sim.faults().stopReplica("db4");
            sim.faults().writeErrantTransaction("db1");

            assertThatThrownBy(() -> jobs.start(request, plan.planId())).isInstanceOf(Rejected.class);
            assertThat(sim.state().jobRegistry().jobs()).isEmpty();
        });
    }

    @Test
    void aTransactionThatThePlanHasNotShownStopsTheJob() {
        afterFailover(() -> {
            sim.faults()
                    .beforeStatement(
                            statement -> statement.server() == sim.server("db4")
                                    && statement.text().startsWith("undo"),
                            () -> sim.faults().writeErrantTransaction("db1"));
            SortedSet<Long> shown = errantWrites("db1");

            Job job = run(jobs.preview(request), () -> {});

            assertThat(job.state()).isEqualTo(JobState.STOPPED);
            assertThat(job.doneStepCount()).isEqualTo(1);
            assertThat(errantWrites("db1")).containsAll(shown).hasSize(shown.size() + 1);
        });
    }

    @Test
    void aSourceStaysAsItIsWhileItsReplicaMustNotBeTouched() {
        afterFailover(() -> {
            SimOperator dba = new SimOperator(sim, sim.checkedCluster(primary));
            dba.beginMaintenance(sim.server("db4"));
            sim.sleep(Duration.ofSeconds(1));

            JobPreview plan = jobs.preview(request);

            assertThat(plan.canStart()).isFalse();
            assertThat(plan.blockedClusters().getFirst().obstacles()).hasSize(2);
            assertThat(advisedCommands()).doesNotContain("rejoin-all", "rejoin");
            dba.endRestraints();
            sim.sleep(Duration.ofSeconds(1));
            assertThat(advisedCommands()).containsExactly("rejoin-all");
        });
    }

    @Test
    void aDryRunOfRelocateShowsTheTransactionsThatThePrimaryLacks() {
        afterFailover(() -> {
            OperationReport report = sim.await(sim.awaitLeader()
                    .controlPlane()
                    .operations()
                    .run(new OperationRequest(
                            new Relocate(sim.key("db4"), primary.key()), "dba", /* isDryRun= */ true, Optional.empty()))
                    .toCompletableFuture());

            if (flavor == Flavor.MARIADB) {
                assertThat(((OperationReport.Refused) report).refusal().code())
                        .isEqualTo(RefusalCode.ERRANT_TRANSACTIONS);
            } else {
                assertThat(((OperationReport.Previewed) report).preview().risks())
                        .anyMatch(risk ->
                                risk.contains(sim.server("db1").instance().serverUuid()));
            }
        });
    }

    @Test
    void theJobEndsWhicheverStepTheLeaderDiesAt() {
        AtomicBoolean isInjected = new AtomicBoolean(true);
        int count = 0;
        while (isInjected.getAndSet(false)) {
            int step = ++count * 2;
            afterFailover(() -> assertWhole(run(
                    jobs.preview(request),
                    () -> sim.faults().atStep(step, () -> !isOver(), () -> {
                        isInjected.set(true);
                        sim.faults().crashLeader(Duration.ofSeconds(5));
                    }))));
        }
        assertThat(count).isGreaterThan(15);
    }

    private boolean isOver() {
        return sim.state().jobRegistry().open().findAny().isEmpty();
    }
}
