package io.quorate.control.act.jobs;

import io.quorate.consensus.statemachine.JobChange;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.control.act.jobs.plan.ClusterSnapshot;
import io.quorate.model.InstanceKey;
import io.quorate.model.Verdict;
import io.quorate.model.jobs.JobStep;
import io.quorate.model.jobs.WorkState;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** One attempt of one step, which the replicated log already shows as begun. */
final class StepAttempt extends JobClusterContext implements StepContext {

    private final int index;
    private final int attempt;

    /** Committed together with the end of the attempt. */
    private final SortedMap<String, String> finalResults = new TreeMap<>();

    StepAttempt(Assignment assignment, int index, int attempt) {
        super(assignment, /* endsOnCancel= */ true);
        this.index = index;
        this.attempt = attempt;
    }

    @Override
    public JobStep step() {
        return work().steps().get(index);
    }

    @Override
    public void record(String message, Map<String, String> results) {
        if (store(WorkState.RUNNING, message, results) instanceof Outcome.Refused refused) {
            throw new IllegalStateException("cannot record the progress: " + refused.reason());
        }
    }

    void addFinalResult(String name, String value) {
        finalResults.put(name, value);
    }

    void end(StepResult result) {
        WorkState state = result.isDone() ? WorkState.DONE : WorkState.STOPPED;
        if (store(state, result.message(), finalResults) instanceof Outcome.Refused refused) {
            throw new JobInterrupted(refused.reason());
        }
    }

    private Outcome store(WorkState state, String message, Map<String, String> results) {
        return commit(new JobChange.RecordJobStep(
                assignment.jobId(),
                assignment.clusterId(),
                index,
                attempt,
                state,
                message,
                new TreeMap<>(results),
                tasks.instant()));
    }

    @Override
    public StepResult takeOver() {
        return new TakeoverStep(this).run();
    }

    @Override
    public Verdict checkPrimary() {
        return checkNoRecovery().and(() -> {
            ClusterSnapshot cluster = cluster().orElse(null);
            if (cluster == null) {
                return Verdict.unknown("the cluster has no known primary");
            }
            InstanceKey primary = cluster.primary().key();
            boolean isPromotedByStep =
                    step().effect() == JobStep.Effect.PROMOTES_SERVER && primary.equals(step().server());
            if (!primary.equals(work().expectedPrimary()) && !isPromotedByStep) {
                return Verdict.refused(primary + " has replaced the primary " + work().expectedPrimary());
            }
            return cluster.primary().isLastCheckValid()
                    ? Verdict.allowed()
                    : Verdict.unknown("the primary " + primary + " is unreachable");
        });
    }
}
