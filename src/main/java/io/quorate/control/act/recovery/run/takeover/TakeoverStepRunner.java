package io.quorate.control.act.recovery.run.takeover;

import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerStepsReport;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.recovery.run.Procedure;
import io.quorate.control.act.recovery.run.Progress;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryConvergence;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Verdict;
import java.util.List;

/** Runs the steps of one planned takeover, and collects what its result reports. */
final class TakeoverStepRunner {

    private final RecoveryContext context;
    private final Progress progress = new Progress();

    /**
     * Objects once a step was not allowed to run, for example because this node lost its lease. The next leader then runs the
     * remaining steps.
     */
    private Verdict mayContinue = Verdict.allowed();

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
        addParticipants(report);
        failures(report).forEach(progress::addError);
        return report;
    }

    /** Adds the servers that the steps have changed, and leaves their failures to the caller. */
    void addParticipants(PlanReport report) {
        progress.addParticipantsIncludingFinalSteps(report);
        mayContinue = report.mayContinue().and(() -> mayContinue);
    }

    void add(RecoveryConvergence.Result result) {
        progress.addParticipants(result.report());
        mayContinue = result.mayContinue().and(() -> mayContinue);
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

    /** The result of a takeover that the next leader has to resume. */
    Procedure.ProcedureResult interrupted(String reason) {
        return new Procedure.ProcedureResult(fail("interrupted: " + reason), Verdict.refused(reason));
    }

    Progress progress() {
        return progress;
    }

    Verdict mayContinue() {
        return mayContinue;
    }
}
