package io.quorate.recovery.plan.outlook;

import io.quorate.model.InstanceKey;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.Prediction;
import io.quorate.recovery.plan.CandidateVerdict;
import io.quorate.recovery.plan.DeadPrimaryPlanner;
import io.quorate.recovery.plan.PrimaryFailure;
import io.quorate.recovery.plan.RecoveryPlan;
import io.quorate.recovery.plan.relocation.RelocationPlanner;
import io.quorate.recovery.plan.relocation.Round;
import io.quorate.recovery.plan.relocation.Stranded;
import java.util.ArrayList;
import java.util.List;

/**
 * A recovery from its first step to its last, by what is known now, to be read.
 *
 * @param prediction how the servers would stand afterwards
 * @param notes what whoever reads it should know, a sentence each
 */
public record Script(Plan plan, Prediction prediction, List<String> notes) {

    /** More rounds than any cluster needs. */
    private static final int MOST_ROUNDS = 100;

    public Script {
        notes = List.copyOf(notes);
    }

    /**
     * The replacement of a primary.
     *
     * @param plan what the planner makes of the failure when it is only to be shown
     * @param first what is done before all else; may be nothing
     */
    public static Script of(PrimaryFailure failure, RecoveryPlan plan, DeadPrimaryPlanner planner, Plan first) {
        Plan freeze = planner.prepare(failure).foldPreparation(f -> f.plan(), refusal -> Plan.NOTHING);
        Plan whole =
                first.then(freeze).then(plan.becoming()).then(plan.fencing()).then(plan.following());
        Prediction prediction = Prediction.SAME.cutting(plan.successor()).choosing(plan.successor());
        for (var stage : plan.following().stages()) {
            for (var strand : stage.strands()) {
                prediction = prediction.moving(strand.key(), plan.successor());
            }
        }
        List<String> notes = new ArrayList<>();
        plan.verdicts().stream().map(CandidateVerdict::describe).forEach(notes::add);
        notes.addAll(plan.lossNotes());
        notes.add("the replicas' positions are read after their I/O threads stop, and may change the choice");
        return new Script(whole, prediction.leaving(plan.lost()), notes);
    }

    /** New sources for the replicas of a dead server, if each move succeeds at the first attempt. */
    static Script of(Stranded stranded, RelocationPlanner planner) {
        Stranded left = stranded;
        List<Round> rounds = new ArrayList<>();
        Plan plan = Plan.NOTHING;
        Prediction prediction = Prediction.SAME;
        while (rounds.size() < MOST_ROUNDS) {
            var next = planner.next(left, rounds);
            if (next.isEmpty()) {
                break;
            }
            Round round = next.get();
            for (InstanceKey replica : round.who()) {
                prediction = prediction.moving(replica, round.below());
            }
            plan = plan.then(round.plan());
            left = left.moved(round.who(), round.below());
            rounds.add(round);
        }
        List<String> notes = rounds.stream().map(Round::describe).toList();
        return new Script(plan, prediction.leaving(planner.reasons(left, rounds)), notes);
    }
}
