package io.quorate.control.act.recovery.run.takeover;

import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerStepsReport;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.recovery.run.Progress;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.ReplicaMoves;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Runs the steps of one planned takeover, and collects what its result reports. */
final class TakeoverStepRunner {

    private final RecoveryContext context;
    private final Progress progress = new Progress();

    /**
     * Why a step was not allowed to run, for example because this node lost its lease. The next leader then runs the
     * remaining steps.
     */
    private Optional<String> interruption = Optional.empty();

    TakeoverStepRunner(RecoveryContext context) {
        this.context = context;
    }

    /** Runs the steps and leaves their failures to the caller. */
    PlanReport run(Plan plan) {
        PlanReport report = context.run(plan);
        progress.addParticipantsIncludingFinalSteps(report);
        return report;
    }

    /** Runs the steps and adds their failures to the takeover's errors. */
    PlanReport runAndReport(Plan plan) {
        PlanReport report = context.run(plan);
        add(report);
        return report;
    }

    void add(PlanReport report) {
        progress.addParticipantsIncludingFinalSteps(report);
        failures(report).forEach(progress::addError);
        if (report.guardRejection().isPresent()) {
            interruption = report.guardRejection();
        }
    }

    /** Leaves those of the replicas whose steps have failed to the reconciler, because the target's commits may need them. */
    void retryFailedMoves(PlanReport report, List<InstanceKey> replicas) {
        Map<InstanceKey, String> reasons = new TreeMap<>();
        report.failures().stream()
                .filter(steps -> replicas.contains(steps.key())
                        && !Progress.isRepointedAndStarted(steps)
                        && report.guardRejection().isEmpty())
                .forEach(steps -> reasons.put(steps.key(), steps.describeState()));
        retryMoves(reasons);
    }

    void retryMoves(Map<InstanceKey, String> reasons) {
        if (!reasons.isEmpty()) {
            context.tasks().await(new ReplicaMoves(context, ReplicaMoves.GraceScope.ALL_STEPS).retryLater(reasons));
        }
    }

    static List<String> failures(PlanReport report) {
        return report.failures().stream().map(ServerStepsReport::describeState).toList();
    }

    /** Adds the reason to the takeover's errors and to its log. */
    void recordError(String reason) {
        progress.addError(reason);
        context.record(reason);
    }

    RecoveryRecord.Result fail(String reason) {
        recordError(reason);
        return progress.failureResult();
    }

    Progress progress() {
        return progress;
    }

    Optional<String> interruption() {
        return interruption;
    }
}
