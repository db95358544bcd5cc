package io.quorate.control.act.recovery.run.failover;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerStepsReport;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.run.Progress;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs steps on the candidate of a {@link PrimaryFailover}, and excludes a server from promotion if a step fails on it.
 */
final class CandidateSteps {

    private final RecoveryContext context;

    private final FailoverState state;

    CandidateSteps(RecoveryContext context, FailoverState state) {
        this.context = context;
        this.state = state;
    }

    boolean run(ChosenCandidate candidate, Plan steps) throws FailoverAborted {
        return evaluateReport(candidate, context.run(steps));
    }

    /** Runs the steps of the promotion that stop the candidate's replication. */
    boolean stop(ChosenCandidate candidate, List<Step> steps) throws FailoverAborted {
        return steps.isEmpty() || run(candidate, promotion(candidate, steps));
    }

    /** Empty if the step has failed. */
    Optional<ReplicationStatus> readStatus(ChosenCandidate candidate) throws FailoverAborted {
        InstanceKey key = candidate.key();
        ServerSteps read = ServerSteps.of(key, ServerSteps.FailurePolicy.ABORT, new Step.ReadPositions(key));
        return run(candidate, Plan.of("Check that " + key + " has all transactions", read))
                ? Optional.ofNullable(candidate.stepsReport.statuses().get(key))
                : Optional.empty();
    }

    /** A delayed donor goes on applying, so the candidate may have fetched more than planned by the time it has stopped. */
    boolean correctLoss(ChosenCandidate candidate) throws FailoverAborted {
        if (!candidate.plan.leavesTransactionsBehind() || candidate.executedGtids.isEmpty()) {
            return true;
        }
        ReplicationStatus status = readStatus(candidate).orElse(null);
        if (status == null) {
            return false;
        }
        GtidSet executed = status.executed().orElse(candidate.executedGtids.get());
        candidate.executedGtids = Optional.of(executed);
        Measurement measurement = state.measurement;
        List<InstanceKey> ahead = candidate.plan.replicasAhead();
        if (ahead.stream()
                .allMatch(key -> measurement.positions().containsKey(key)
                        && !measurement.connectingReplicas().contains(key)
                        && measurement.positions().get(key).holdsNoMoreThan(executed))) {
            candidate.overtakenReplicas = ahead;
            candidate.plan = candidate.plan.withLossByReplica(Map.of());
        } else if (state.required
                .all()
                .filter(planned -> !planned.contains(executed))
                .isPresent()) {
            Map<InstanceKey, String> losses = new LinkedHashMap<>(candidate.plan.lossByReplica());
            losses.replaceAll((key, _) ->
                    "some transactions that " + key + " received cannot be copied from it and will stay only there");
            candidate.plan = candidate.plan.withLossByReplica(losses);
        }
        return true;
    }

    /** Runs the other steps of the promotion. */
    boolean reset(ChosenCandidate candidate, List<Step> steps) throws FailoverAborted {
        if (steps.isEmpty()) {
            return true;
        }
        PlanReport report = context.run(promotion(candidate, steps));
        return !adoptStartByHand(candidate, report) && evaluateReport(candidate, report);
    }

    private static Plan promotion(ChosenCandidate candidate, List<Step> steps) {
        return Plan.of(
                "Promote " + candidate.key(), new ServerSteps(candidate.key(), ServerSteps.FailurePolicy.ABORT, steps));
    }

    /** Whether the candidate has rejected a step because an operator has started it. It may then be chosen again. */
    boolean adoptStartByHand(ChosenCandidate candidate, PlanReport report) throws FailoverAborted {
        if (report.abortingFailure().filter(Progress::hasRejectedSource).isEmpty()
                || !state.adoptStartByHand(candidate.key())) {
            return false;
        }
        state.progress.addParticipants(report);
        FailoverAborted.throwIfInterrupted(context.intent().awaitCommit());
        return true;
    }

    /**
     * Returns whether the steps succeeded. If they did not, the server on which they failed is excluded from promotion.
     */
    boolean evaluateReport(ChosenCandidate candidate, PlanReport report) throws FailoverAborted {
        state.progress.addParticipants(report);
        candidate.stepsReport = candidate.stepsReport.then(report);
        if (report.ranToCompletion()) {
            return true;
        }
        ServerStepsReport failedSteps = report.abortingFailure().orElseThrow();
        recordNotPromoted(failedSteps.describeState());
        FailoverAborted.throwIfInterrupted(candidate.stepsReport.mayContinue());
        if (candidate.mayBeWritable || mayBeWritable(failedSteps)) {
            fencePossiblyWritableCandidate(failedSteps.key(), "it is unreachable");
        }
        state.measurement = candidate.mayBeWritable
                ? state.measurement.withFailure(candidate.key(), failedSteps.describeState())
                : Measurements.withoutCandidate(state.measurement, failedSteps, candidate.stepsReport);
        if (failedSteps.key().equals(candidate.key())
                && state.measurement.failures().containsKey(failedSteps.key())) {
            state.lostCandidates.add(failedSteps.key());
        }
        return false;
    }

    static boolean mayBeWritable(ServerStepsReport failedSteps) {
        return failedSteps
                .failure()
                .map(step -> step.step() instanceof Step.SetReadOnly
                        && step.outcome().isEffectUnknown())
                .orElse(true);
    }

    /**
     * Fences a candidate that may have become writable before it failed. Waits only until the fence is in the cluster's record,
     * where the write gate finds it, so that a hung server cannot delay the recovery.
     */
    void fencePossiblyWritableCandidate(InstanceKey candidate, String reason) throws FailoverAborted {
        state.lostCandidates.add(candidate);
        state.fencedCandidates.add(candidate);
        state.progress.addLostReplica(candidate, reason);
        FailoverAborted.throwIfInterrupted(context.services()
                .activity()
                .fences()
                .fenceCandidate(context, candidate, state.fencing().fence(candidate)));
    }

    void recordNotPromoted(String reason) {
        state.progress.addError(reason);
        context.record("not promoted: " + reason);
    }
}
