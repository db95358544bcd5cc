package io.quorate.control.act.recovery.plan.readiness;

import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.Prediction;
import io.quorate.control.act.recovery.plan.CandidateVerdict;
import io.quorate.control.act.recovery.plan.RecoveryPlan;
import io.quorate.control.act.recovery.plan.failover.DeadPrimaryPlanner;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.plan.relocation.RelocationPlanner;
import io.quorate.control.act.recovery.plan.relocation.RelocationRound;
import io.quorate.control.act.recovery.plan.relocation.RelocationState;
import io.quorate.model.InstanceKey;
import java.util.ArrayList;
import java.util.List;

/**
 * All steps of a recovery as planned from the current state, for display.
 *
 * @param prediction the topology after the recovery
 * @param notes remarks for the operator, one sentence each
 */
public record RecoveryPreview(Plan plan, Prediction prediction, List<String> notes) {

    /** Limits the rounds of replica moves, to prevent an endless loop. No real cluster needs this many. */
    private static final int MAX_ROUNDS = 100;

    public RecoveryPreview {
        notes = List.copyOf(notes);
    }

    /**
     * Previews the replacement of a primary.
     *
     * @param plan the planner's preview for the failure
     * @param initialSteps steps that run before all others; may be empty
     */
    public static RecoveryPreview of(
            PrimaryFailure failure, RecoveryPlan plan, DeadPrimaryPlanner planner, Plan initialSteps) {
        Plan preparationSteps = planner.prepare(failure).foldPreparation(f -> f.plan(), refusal -> Plan.EMPTY);
        Plan fullPlan = initialSteps
                .then(preparationSteps)
                .then(plan.stepsUntilWritable())
                .then(plan.fencing())
                .then(plan.repointing());
        Prediction prediction =
                Prediction.UNCHANGED.withoutSource(plan.successor()).withChosen(plan.successor());
        for (var stage : plan.repointing().stages()) {
            for (var serverSteps : stage.stepsPerServer()) {
                prediction = prediction.withSource(serverSteps.key(), plan.successor());
            }
        }
        List<String> notes = new ArrayList<>();
        plan.verdicts().stream().map(CandidateVerdict::describe).forEach(notes::add);
        notes.addAll(plan.lossDescriptions());
        notes.add(
                "the replicas' positions are read after their I/O threads stop, so a different replica may be promoted");
        return new RecoveryPreview(fullPlan, prediction.withSkipped(plan.lostReplicas()), notes);
    }

    /** Previews the relocation of a dead server's replicas, assuming that each move succeeds at the first attempt. */
    static RecoveryPreview of(RelocationState relocationState, RelocationPlanner planner) {
        RelocationState remainingState = relocationState;
        List<RelocationRound> rounds = new ArrayList<>();
        Plan plan = Plan.EMPTY;
        Prediction prediction = Prediction.UNCHANGED;
        while (rounds.size() < MAX_ROUNDS) {
            var nextRound = planner.next(remainingState, rounds);
            if (nextRound.isEmpty()) {
                break;
            }
            RelocationRound round = nextRound.get();
            for (InstanceKey replica : round.replicas()) {
                prediction = prediction.withSource(replica, round.target());
            }
            plan = plan.then(round.plan());
            remainingState = remainingState.withMovedReplicas(round.replicas(), round.target());
            rounds.add(round);
        }
        List<String> notes = rounds.stream().map(RelocationRound::describe).toList();
        return new RecoveryPreview(
                plan, prediction.withSkipped(planner.reasonsNotMoved(remainingState, rounds)), notes);
    }
}
