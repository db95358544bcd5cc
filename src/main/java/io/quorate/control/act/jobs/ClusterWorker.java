package io.quorate.control.act.jobs;

import io.quorate.base.concurrent.Deadline;
import io.quorate.consensus.statemachine.JobChange;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.control.act.jobs.plan.ClusterSnapshot;
import io.quorate.control.act.jobs.plan.StepCheck;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Verdict;
import io.quorate.model.findings.Finding;
import io.quorate.model.jobs.Job;
import io.quorate.model.jobs.JobCluster;
import io.quorate.model.jobs.JobState;
import io.quorate.model.jobs.JobStep;
import io.quorate.model.jobs.WorkState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a job's steps on one cluster for as long as the job may continue there, and cleans up after a stop or a
 * cancellation. It keeps no progress of its own: each decision starts from the replicated state.
 */
final class ClusterWorker {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterWorker.class);

    /** An objection must last this long to stop the job. Findings lag behind a step, and behind a change of leader. */
    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(15);

    /** How long to wait for a running takeover, which the next leader may first have to resume. */
    private static final Duration TAKEOVER_TIMEOUT = Duration.ofMinutes(2);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    private static final Verdict UNKNOWN_CLUSTER =
            Verdict.unknown("Quorate no longer knows the cluster or its primary");

    private final JobClusterContext.Assignment assignment;
    private final JobClusterContext context;
    private final JobDefinition definition;

    ClusterWorker(JobClusterContext.Assignment assignment, JobDefinition definition) {
        this.assignment = assignment;
        this.context = new JobClusterContext(assignment, /* endsOnCancel= */ false);
        this.definition = definition;
    }

    /** @throws JobInterrupted if the work ended early; the runner starts another worker if work is left */
    void run() {
        while (!context.job().state().hasEnded()) {
            if (context.work().needsCleanUp()) {
                cleanUp();
            } else if (mayRun()) {
                advance();
            } else {
                return;
            }
        }
    }

    private boolean mayRun() {
        Job job = context.job();
        return job.mayRun(context.work()) && !job.hasMissedStartAt(context.tasks.instant());
    }

    private void advance() {
        int index = context.work().nextStep().orElseThrow();
        if (endInterruptedTakeover(index)) {
            return;
        }
        // The rights are checked on both sides of the wait: before it to stop at once, and after it to be current.
        Verdict verdict = checkRights() instanceof Verdict.Refused denial
                ? denial
                : awaitExpectedState(index).and(this::checkRights);
        if (!mayRun()) {
            return;
        }
        if (verdict instanceof Verdict.Objection objection) {
            String reason = "before the step '" + step(index).description() + "': " + objection.reason();
            require(context.commit(new JobChange.StopJob(
                    assignment.jobId(), assignment.clusterId(), index, reason, context.tasks.instant())));
            return;
        }
        int number = step(index).progress().attempts() + 1;
        require(context.commit(new JobChange.BeginJobStep(
                assignment.jobId(), assignment.clusterId(), index, number, context.tasks.instant())));
        StepAttempt attempt = new StepAttempt(assignment, index, number);
        attempt.end(runStep(attempt));
    }

    /**
     * Whether the job's sender may still order the next step. A server that is out of service is returned regardless,
     * because stopping would leave the cluster worse off.
     */
    private Verdict checkRights() {
        if (!context.work().serversOutOfService().isEmpty()) {
            return Verdict.allowed();
        }
        return context.cluster()
                .map(cluster -> assignment
                        .services()
                        .checkRights(context.job(), cluster)
                        .withReason(denial -> denial
                                + "; cancel the job and start a new one, or resume it if the role is granted again"))
                .orElse(UNKNOWN_CLUSTER);
    }

    private StepResult runStep(StepAttempt attempt) {
        try {
            JobStep step = attempt.step();
            return step.type().equals(JobStep.TAKEOVER) ? attempt.takeOver() : definition.run(attempt);
        } catch (JobInterrupted e) {
            throw e;
        } catch (RuntimeException e) {
            return StepResult.stop(describeError(e));
        }
    }

    /**
     * Records the result of a takeover that an earlier leader began, if that takeover has moved the primary. The record
     * must be true even if the job is cancelled or the cluster has a new problem.
     */
    private boolean endInterruptedTakeover(int index) {
        JobStep step = step(index);
        if (step.state() != WorkState.RUNNING) {
            return false;
        }
        Deadline deadline = context.tasks.deadline(TAKEOVER_TIMEOUT);
        while (context.runningRecovery().filter(RecoveryRecord::isPlanned).isPresent() && !deadline.isExpired()) {
            context.sleep(JobClusterContext.POLL_INTERVAL);
        }
        // A step of another type has more to do after its takeover, unless the job is cancelled.
        if (!step.type().equals(JobStep.TAKEOVER)
                && (step.effect() != JobStep.Effect.PROMOTES_SERVER
                        || context.job().state() != JobState.CANCELLING)) {
            return false;
        }
        StepAttempt attempt = new StepAttempt(assignment, index, step.progress().attempts());
        Optional<StepResult> result = new TakeoverStep(attempt).resultOfEarlierAttempt();
        result.ifPresent(attempt::end);
        return result.isPresent();
    }

    /** Waits for an objection to go away. Returns early if the job may no longer run. */
    private Verdict awaitExpectedState(int index) {
        Deadline deadline = context.tasks.deadline(SETTLE_TIMEOUT);
        while (true) {
            Verdict verdict;
            try {
                verdict = checkCluster(step(index));
            } catch (JobInterrupted e) {
                throw e;
            } catch (RuntimeException e) {
                return Verdict.unknown(describeError(e));
            }
            if (verdict.isAllowed() || deadline.isExpired() || !mayRun()) {
                return verdict;
            }
            context.sleep(CHECK_INTERVAL);
        }
    }

    private Verdict checkCluster(JobStep step) {
        JobCluster work = context.work();
        Set<InstanceKey> unconfirmed =
                StepCheck.serversOutDuring(work, step).isEmpty() ? Set.of() : probeServersInService(work);
        ClusterView view = context.view().orElse(null);
        ClusterSnapshot cluster =
                view == null ? null : assignment.services().snapshotOf(view).orElse(null);
        if (view == null || cluster == null) {
            return UNKNOWN_CLUSTER;
        }
        List<Finding> findings = assignment.services().findings().apply(view).stream()
                .filter(finding -> !definition.expects(finding, work))
                .toList();
        return StepCheck.check(cluster, work, findings, unconfirmed)
                .and(() -> step.progress().hasBegun()
                        ? Verdict.allowed()
                        : StepCheck.refuseFirst(
                                definition.planner().obstacles(context.job().request(), cluster, step).stream()))
                .and(context::checkNoRecovery);
    }

    /** The last regular probe may be seconds old, too old to take a server down on. Returns those that fail now. */
    private Set<InstanceKey> probeServersInService(JobCluster work) {
        List<InstanceKey> servers = context.view().stream()
                .flatMap(view -> view.topology().members().stream())
                .filter(Member::isLastCheckValid)
                .map(Member::key)
                .filter(server -> !work.serversOutOfService().contains(server))
                .sorted()
                .toList();
        Set<InstanceKey> unconfirmed = new TreeSet<>(servers);
        context.tasks.inParallel(servers, context::probe).stream()
                .flatMap(Optional::stream)
                .filter(Observation::isLastCheckValid)
                .forEach(observation -> unconfirmed.remove(observation.key()));
        return unconfirmed;
    }

    private void cleanUp() {
        boolean isAfterCancel = context.job().state() == JobState.CANCELLING;
        if (isAfterCancel && endInterruptedTakeover(context.work().nextStep().orElseThrow())) {
            return;
        }
        List<String> leftovers;
        try {
            context.checkNotInterrupted();
            leftovers = definition.cleanUp(context);
        } catch (JobInterrupted e) {
            throw e;
        } catch (RuntimeException e) {
            leftovers = List.of("the cleanup failed: " + describeError(e));
        }
        require(context.commit(new JobChange.EndJobCleanUp(
                assignment.jobId(),
                assignment.clusterId(),
                isAfterCancel,
                String.join("; ", leftovers),
                context.tasks.instant())));
    }

    /** An exception that follows a shutdown or the loss of leadership must not stop the job. */
    private String describeError(RuntimeException error) {
        context.checkNotInterrupted();
        LOG.warn("Job {} failed on {}", assignment.jobId(), context.work().alias(), error);
        return "internal error: " + error;
    }

    private JobStep step(int index) {
        return context.work().steps().get(index);
    }

    private static void require(Outcome outcome) {
        if (outcome instanceof Outcome.Refused refused) {
            throw new JobInterrupted(refused.reason());
        }
    }
}
