package io.quorate.control.act.jobs;

import io.quorate.base.concurrent.Deadline;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.control.act.jobs.plan.TakeoverTargets;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.recovery.run.RecoveryOutcome;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.jobs.JobKind;
import io.quorate.model.jobs.JobSchedule;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Runs a job's takeover at most once. Before the first takeover, the step stores the number of the next recovery. A
 * later attempt reads the recoveries from that number on, so it needs neither this node's view nor its clock to tell
 * whether the primary has moved.
 */
final class TakeoverStep {

    private static final String FIRST_RECOVERY = "firstRecovery";
    private static final String RECOVERY = "recovery";

    private static final Duration VIEW_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration VIEW_POLL_INTERVAL = Duration.ofMillis(20);

    private final StepAttempt attempt;
    private final InstanceKey from;
    private final InstanceKey target;

    TakeoverStep(StepAttempt attempt) {
        this.attempt = attempt;
        this.from = attempt.work().expectedPrimary();
        this.target = attempt.step().server();
    }

    StepResult run() {
        Optional<StepResult> earlier = resultOfEarlierAttempt();
        if (earlier.isPresent()) {
            return earlier.get();
        }
        if (attempt.step().progress().result(FIRST_RECOVERY).isEmpty()) {
            attempt.record("", Map.of(FIRST_RECOVERY, Long.toString(history().nextRecoveryId())));
        }
        attempt.checkNotInterrupted();
        ClusterView cluster = attempt.view().orElse(null);
        if (cluster != null
                && hasPrimary(cluster, target)
                && attempt.step().progress().attempts() > 1) {
            // The checks before this attempt passed, so an operator has finished what the takeover left undone.
            return StepResult.done(target + " is the primary");
        }
        if (cluster == null || !hasPrimary(cluster, from)) {
            return StepResult.stop(from + " is no longer the primary; cancel the job and start a new one");
        }
        Optional<JobSchedule> missed = attempt.job()
                .request()
                .schedule()
                .filter(schedule -> attempt.job().kind() == JobKind.TAKEOVER
                        && attempt.tasks.instant().isAfter(schedule.expiresAt()));
        if (missed.isPresent()) {
            return StepResult.stop("the takeover was due at " + missed.get().localTime()
                    + ", and its start window has closed; cancel the job and start a new one");
        }
        return resultOf(attempt.assignment
                .services()
                .takeOver(cluster, TakeoverTargets.requestOf(attempt.step()), /* isDryRun= */ false));
    }

    /** Empty if no recovery has replaced the primary since the step began, or the job has stopped for that already. */
    Optional<StepResult> resultOfEarlierAttempt() {
        Optional<String> reported = attempt.step().progress().result(RECOVERY);
        return attempt.step()
                .progress()
                .result(FIRST_RECOVERY)
                .map(Long::parseLong)
                .flatMap(first -> history().involving(from).stream()
                        .filter(recovery -> recovery.id() >= first
                                && recovery.kind().replacesPrimary()
                                && recovery.failure().key().equals(from)
                                && recovery.successor().isPresent())
                        .findFirst())
                .filter(recovery -> isAsPlanned(recovery) || !reported.equals(Optional.of(recovery.uid())))
                .map(recovery -> {
                    if (recovery.isPlanned() && recovery.successor().equals(Optional.of(target))) {
                        return resultOf(recovery.uid(), recovery.result().orElseThrow());
                    }
                    attempt.addFinalResult(RECOVERY, recovery.uid());
                    return StepResult.stop("recovery " + recovery.id() + " has replaced " + from + " with "
                            + recovery.successor().orElseThrow() + " meanwhile");
                });
    }

    private boolean isAsPlanned(RecoveryRecord recovery) {
        return recovery.isPlanned()
                && recovery.successor().equals(Optional.of(target))
                && recovery.result().filter(RecoveryRecord.Result::isSuccessful).isPresent();
    }

    private StepResult resultOf(RecoveryOutcome outcome) {
        if (outcome instanceof RecoveryOutcome.Completed completed) {
            return resultOf(completed.uid(), completed.result());
        }
        // A refusal that was caused by the loss of leadership says nothing about the cluster.
        attempt.checkNotInterrupted();
        if (outcome instanceof RecoveryOutcome.Refused refused) {
            return StepResult.stop(
                    refused.refusals().stream().map(Refusal::message).collect(Collectors.joining("; ")));
        }
        throw new JobInterrupted("the takeover was interrupted");
    }

    private StepResult resultOf(String uid, RecoveryRecord.Result result) {
        attempt.addFinalResult(RECOVERY, uid);
        if (!result.isSuccessful()) {
            return StepResult.stop(String.join("; ", result.errors()));
        }
        Deadline deadline = attempt.tasks.deadline(VIEW_TIMEOUT);
        while (!isNewTopologyVisible() && !deadline.isExpired()) {
            attempt.tasks.sleep(VIEW_POLL_INTERVAL);
        }
        return StepResult.done(target + " has replaced " + from + " as the primary"
                + history()
                        .recovery(uid)
                        .map(recovery -> " (recovery " + recovery.id() + ")")
                        .orElse(""));
    }

    private boolean isNewTopologyVisible() {
        return attempt.view()
                .filter(cluster ->
                        hasPrimary(cluster, target) && cluster.member(from).isPresent())
                .isPresent();
    }

    private static boolean hasPrimary(ClusterView cluster, InstanceKey server) {
        return cluster.topology().primary().map(Member::key).equals(Optional.of(server));
    }

    private RecoveryHistory history() {
        return attempt.services().log().state().recoveries();
    }
}
