package io.quorate.operations.plan.move;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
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
 * Swaps a replica with its source, an intermediate one: the replica goes below its source's source, and the source below
 * the replica. If the second half fails the two are siblings, and both replicate.
 */
public record TakeSource(InstanceKey replica) implements Operation {

    @Override
    public String name() {
        return "take-master";
    }

    @Override
    public String describe() {
        return "swap " + replica + " with its source";
    }

    @Override
    public List<InstanceKey> named() {
        return List.of(replica);
    }

    @Override
    public Concern concern(Topology known) {
        List<InstanceKey> changed = new ArrayList<>(named());
        Optional<InstanceKey> source = known.sourceOf(replica).map(Member::key);
        source.ifPresent(changed::add);
        List<InstanceKey> looked = new ArrayList<>(changed);
        source.flatMap(known::sourceOf).map(Member::key).ifPresent(looked::add);
        return Concern.changing(changed).lookingAt(looked);
    }

    @Override
    public Optional<InstanceKey> rising() {
        return Optional.of(replica);
    }

    /** From the bottom up. */
    private record Three(Replica replica, Replica source, Instance above) {}

    @Override
    public Planned plan(Situation situation) {
        return situation
                .replica(replica)
                .unless(r -> Replica.toGroupMember(r.instance()))
                .then(r -> MoveUp.source(r, situation)
                        .then(m -> situation.live(m.source()).map(g -> new Three(r, m, g))))
                .unless(TakeSource::toRing)
                .unless(t -> Objections.toPair(situation, t.replica().instance(), t.above()))
                .unless(t -> Objections.toPair(
                        situation, t.source().instance(), t.replica().instance()))
                .plan(t -> isByGtid(t) ? byGtid(t, situation) : byPosition(t, situation));
    }

    private static Optional<Refusal> toRing(Three t) {
        return t.source().source().equals(t.replica().key())
                ? Optional.of(Refusal.of(
                                RefusalCode.RING,
                                t.replica().key() + " and " + t.source().key() + " replicate from each other")
                        .because(Cause.SOURCE_IS_CO_PRIMARY.of(t.source().key())))
                : Optional.empty();
    }

    private static boolean isByGtid(Three t) {
        return GtidMove.isPossible(t.replica(), t.above())
                && GtidMove.isPossible(t.source(), t.replica().instance());
    }

    private Planned byGtid(Three t, Situation situation) {
        return Checked.of(t)
                .unless(x -> Objections.toReach(t.replica(), t.above()))
                .unless(x -> Objections.toReach(t.source(), t.replica().instance()))
                .plan(x -> ready(
                        t,
                        Plan.of(
                                stage(t.replica(), t.above().key(), situation),
                                stage(t.source(), t.replica().key(), situation))));
    }

    private static Stage stage(Replica replica, InstanceKey below, Situation situation) {
        return Stage.of(
                "Place " + replica.key() + " below " + below,
                GtidMove.strand(replica, below, replica.positioning(), situation.policy(), IfItFails.ABORT));
    }

    private Planned byPosition(Three t, Situation situation) {
        return Checked.of(t)
                .unless(x -> Objections.toLosingGtid(t.replica(), t.above().key()))
                .unless(x -> Objections.toLosingGtid(t.source(), replica))
                .unless(x -> Objections.toStanding(t.replica(), situation))
                .plan(x -> ready(t, lined(t, situation)));
    }

    private Plan lined(Three t, Situation situation) {
        Replica r = t.replica();
        Replica m = t.source();
        InstanceKey above = t.above().key();
        List<Step> up = new ArrayList<>(PositionMove.runUntil(r, new Position.EndOfLog(m.key()), situation.policy()));
        up.add(new Step.ReadLogEnd(replica));
        List<Step> under = PositionMove.follow(m, replica, new Position.EndOfLog(replica), situation.policy());
        return Plan.of(
                        Stage.of(
                                "Stop both",
                                PositionMove.standStillAsSource(m),
                                Strand.of(replica, IfItFails.ABORT, r.stop())),
                        Stage.of(
                                "Let " + replica + " catch up with " + m.key(),
                                new Strand(replica, IfItFails.ABORT, up)),
                        Stage.of(
                                "Place " + replica + " below " + above,
                                new Strand(
                                        replica,
                                        IfItFails.ABORT,
                                        PositionMove.follow(r, above, m.executed(), situation.policy()),
                                        PositionMove.back(r))),
                        Stage.of(
                                "Place " + m.key() + " below " + replica,
                                new Strand(m.key(), IfItFails.ABORT, under, PositionMove.back(m))))
                .afterwards(PositionMove.restarting(r, m));
    }

    private Planned ready(Three t, Plan plan) {
        return new Planned.Ready(
                plan,
                Prediction.of(replica, t.above().key())
                        .moving(t.source().key(), replica)
                        .risking(MoveUp.risks(t.source())));
    }
}
