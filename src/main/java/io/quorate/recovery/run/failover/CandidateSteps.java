package io.quorate.recovery.run.failover;

import io.quorate.model.InstanceKey;
import io.quorate.operations.executor.PlanReport;
import io.quorate.operations.executor.ServerStepsReport;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.Step;
import io.quorate.recovery.plan.failover.DeadPrimaryPlanner;
import io.quorate.recovery.run.RecoveryContext;

/** Runs steps on the candidate of a {@link PrimaryFailover}, and rules out the server on which they fail. */
final class CandidateSteps {

    private final RecoveryContext context;
    private final DeadPrimaryPlanner planner;
    private final FailoverState state;

    CandidateSteps(RecoveryContext context, DeadPrimaryPlanner planner, FailoverState state) {
        this.context = context;
        this.planner = planner;
        this.state = state;
    }

    boolean run(Candidate candidate, Plan steps) throws Aborted {
        return check(candidate, context.run(steps));
    }

    /** Returns whether the steps succeeded. If they did not, the server on which they failed is ruled out. */
    boolean check(Candidate candidate, PlanReport report) throws Aborted {
        state.progress.add(report);
        state.catchUpUndo.record(report);
        candidate.steps = candidate.steps.then(report);
        if (report.isDone()) {
            return true;
        }
        ServerStepsReport failed = report.abortedAt().orElseThrow();
        recordNotPromoted(failed.describeState());
        Aborted.ifInterrupted(candidate.steps.interruption());
        if (mayBeWritable(failed)) {
            fenceHalfPromoted(failed.key());
        }
        state.measurement = Measurements.withoutCandidate(state.measurement, failed, candidate.steps);
        if (failed.key().equals(candidate.key()) && state.measurement.failures().containsKey(failed.key())) {
            state.lostCandidates.add(failed.key());
        }
        return false;
    }

    private static boolean mayBeWritable(ServerStepsReport failed) {
        return failed.failure()
                .map(step -> step.step() instanceof Step.SetReadOnly
                        && step.outcome().isEffectUnknown())
                .orElse(true);
    }

    /**
     * Fences a candidate that may have become writable before it failed. The fence is applied in the background, so
     * that a hung server cannot delay the recovery.
     */
    void fenceHalfPromoted(InstanceKey candidate) {
        state.lostCandidates.add(candidate);
        state.progress.addLostReplica(candidate, "it is unreachable");
        context.services()
                .activity()
                .fences()
                .fenceCandidate(context, candidate, planner.fence(state.failure, candidate));
    }

    void recordNotPromoted(String reason) {
        state.progress.error(reason);
        context.record("not promoted: " + reason);
    }
}
