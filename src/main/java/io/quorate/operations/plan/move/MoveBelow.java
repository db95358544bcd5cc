package io.quorate.operations.plan.move;

import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import io.quorate.operations.plan.Cause;
import io.quorate.operations.plan.Checked;
import io.quorate.operations.plan.Concern;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.Position;
import io.quorate.operations.plan.Prediction;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.Replica;
import io.quorate.operations.plan.Situation;
import io.quorate.operations.plan.Stage;
import io.quorate.operations.plan.Step;
import io.quorate.operations.plan.Strand;
import io.quorate.operations.plan.Strand.IfItFails;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Places a replica below its sibling. By file and position both are stopped, the one behind is let run to where the other
 * stands, and the replica goes on at the end of the sibling's log. A replica that goes by GTID is moved by GTID, and the
 * sibling is not touched.
 */
public record MoveBelow(InstanceKey replica, InstanceKey sibling) implements Operation {

    @Override
    public String name() {
        return "move-below";
    }

    @Override
    public String describe() {
        return "move " + replica + " below its sibling " + sibling;
    }

    @Override
    public List<InstanceKey> named() {
        return List.of(replica, sibling);
    }

    @Override
    public Concern concern(Topology known) {
        return Methods.isByGtid(known, replica, sibling)
                ? new MoveByGtid(replica, sibling).concern(known)
                : Concern.changing(named());
    }

    private record Two(Replica replica, Replica sibling) {}

    @Override
    public Planned plan(Situation situation) {
        return situation
                .replica(replica)
                .then(r -> situation.replica(sibling).map(s -> new Two(r, s)))
                .unless(two -> toStrangers(two))
                .plan(two -> plan(two, situation));
    }

    private static Optional<Refusal> toStrangers(Two two) {
        return two.replica().source().equals(two.sibling().source())
                ? Optional.empty()
                : Optional.of(new Refusal(
                                RefusalCode.WRONG_STATE,
                                two.replica().key() + " replicates from "
                                        + two.replica().source() + ", "
                                        + two.sibling().key() + " from "
                                        + two.sibling().source() + ": they are not siblings",
                                "use relocate, which tries the other methods")
                        .because(Cause.NOT_SIBLINGS.of(
                                two.replica().key(), two.sibling().key())));
    }

    private Planned plan(Two two, Situation situation) {
        if (GtidMove.isPossible(two.replica(), two.sibling().instance())) {
            return new MoveByGtid(replica, sibling).plan(situation);
        }
        if (two.sibling().instance().isBinlogServer()) {
            return new Repoint(replica, Optional.of(sibling)).plan(situation);
        }
        return Checked.of(two)
                .unless(t -> Replica.toGroupMember(t.replica().instance()))
                .unless(t -> Objections.toRing(situation, replica, sibling))
                .unless(t -> Objections.toPair(
                        situation, t.replica().instance(), t.sibling().instance()))
                .unless(t -> Objections.toLosingGtid(t.replica(), sibling))
                .unless(t -> Objections.toStanding(t.replica(), situation))
                .unless(t -> Objections.toStanding(t.sibling(), situation))
                .plan(t -> ready(t, situation));
    }

    private Planned ready(Two two, Situation situation) {
        Replica r = two.replica();
        Replica s = two.sibling();
        List<Step> last = PositionMove.follow(r, sibling, new Position.EndOfLog(sibling), situation.policy());
        Plan plan = Plan.of(
                        Stage.of("Stop both", PositionMove.standStill(r), PositionMove.standStill(s)),
                        Stage.of(
                                "Bring both replicas to the same position",
                                align(r, s, situation, List.of()),
                                align(s, r, situation, List.of(new Step.ReadLogEnd(sibling)))),
                        new Stage(
                                "Place " + replica + " below " + sibling,
                                withRestart(new Strand(replica, IfItFails.ABORT, last, PositionMove.back(r)), s)))
                .afterwards(PositionMove.restarting(r, s));
        return new Planned.Ready(plan, Prediction.of(replica, sibling).risking(risks(s)));
    }

    private static Strand align(Replica one, Replica other, Situation situation, List<Step> last) {
        List<Step> steps = new ArrayList<>(PositionMove.runUntil(one, other.executed(), situation.policy()));
        steps.addAll(last);
        return new Strand(one.key(), IfItFails.ABORT, steps);
    }

    /** The one that was stopped for the other's sake runs again at once. */
    static List<Strand> withRestart(Strand strand, Replica other) {
        List<Strand> strands = new ArrayList<>(List.of(strand));
        strands.addAll(PositionMove.restarting(other));
        return strands;
    }

    private static List<String> risks(Replica source) {
        return source.instance().isReadOnly()
                ? List.of()
                : List.of(source.key() + " is writable: writes to it during the move would be missed");
    }
}
