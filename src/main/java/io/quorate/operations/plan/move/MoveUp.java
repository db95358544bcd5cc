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
import io.quorate.operations.plan.Strand;
import io.quorate.operations.plan.Strand.IfItFails;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Places a replica beside its source, below the source's source. By file and position the source is stopped, the replica
 * is let run to the end of its log, and goes on where the source stands. A replica that goes by GTID is moved by GTID, and
 * the source is not touched.
 */
public record MoveUp(InstanceKey replica) implements Operation {

    @Override
    public String name() {
        return "move-up";
    }

    @Override
    public String describe() {
        return "move " + replica + " up, beside its source";
    }

    @Override
    public List<InstanceKey> named() {
        return List.of(replica);
    }

    @Override
    public Concern concern(Topology known) {
        Optional<InstanceKey> source = known.sourceOf(replica).map(Member::key);
        Optional<InstanceKey> above = source.flatMap(known::sourceOf).map(Member::key);
        List<InstanceKey> changed = new ArrayList<>(List.of(replica));
        if (above.isPresent() && !Methods.isByGtid(known, replica, above.get())) {
            source.ifPresent(changed::add);
        }
        List<InstanceKey> looked = new ArrayList<>();
        source.ifPresent(looked::add);
        above.ifPresent(looked::add);
        return Concern.changing(changed).lookingAt(looked);
    }

    /** A replica, its source, and the source of that. */
    private record Three(Replica replica, Replica source, Instance above) {}

    @Override
    public Planned plan(Situation situation) {
        return situation
                .replica(replica)
                .plan(r -> Methods.groupPrimary(situation, r.source())
                        .map(primary -> new MoveByGtid(replica, primary).plan(situation))
                        .orElseGet(() -> above(r, situation).plan(three -> plan(three, situation))));
    }

    private static Checked<Three> above(Replica r, Situation situation) {
        return source(r, situation).then(m -> situation.live(m.source()).map(g -> new Three(r, m, g)));
    }

    /** The source of a replica, which must be a replica itself. */
    static Checked<Replica> source(Replica replica, Situation situation) {
        return situation
                .live(replica.source())
                .then(m -> m.isReplica() || m.isGroupSecondary()
                        ? Replica.of(m)
                        : Checked.refused(Refusal.of(
                                        RefusalCode.NOT_A_REPLICA,
                                        m.key() + ", the source of " + replica.key()
                                                + ", is the primary and has no source")
                                .because(Cause.SOURCE_NOT_A_REPLICA.of(m.key()))));
    }

    private Planned plan(Three three, Situation situation) {
        InstanceKey above = three.above().key();
        if (GtidMove.isPossible(three.replica(), three.above())) {
            return new MoveByGtid(replica, above).plan(situation);
        }
        if (three.source().instance().isBinlogServer()) {
            return new Repoint(replica, Optional.of(above)).plan(situation);
        }
        return Checked.of(three)
                .unless(t -> Replica.toGroupMember(t.replica().instance()))
                .unless(t -> Objections.toRing(situation, replica, above))
                .unless(t -> Objections.toPair(situation, t.replica().instance(), t.above()))
                .unless(t -> Objections.toLosingGtid(t.replica(), above))
                .unless(t -> Objections.toStanding(t.replica(), situation))
                .plan(t -> ready(t, situation));
    }

    private Planned ready(Three three, Situation situation) {
        Replica r = three.replica();
        Replica m = three.source();
        InstanceKey above = three.above().key();
        Plan plan = Plan.of(
                        Stage.of(
                                "Stop both",
                                PositionMove.standStillAsSource(m),
                                Strand.of(replica, IfItFails.ABORT, r.stop())),
                        Stage.of(
                                "Let " + replica + " catch up with " + m.key(),
                                new Strand(
                                        replica,
                                        IfItFails.ABORT,
                                        PositionMove.runUntil(r, new Position.EndOfLog(m.key()), situation.policy()))),
                        new Stage(
                                "Place " + replica + " below " + above,
                                MoveBelow.withRestart(
                                        new Strand(
                                                replica,
                                                IfItFails.ABORT,
                                                PositionMove.follow(r, above, m.executed(), situation.policy()),
                                                PositionMove.back(r)),
                                        m)))
                .afterwards(PositionMove.restarting(r, m));
        return new Planned.Ready(plan, Prediction.of(replica, above).risking(risks(m)));
    }

    static List<String> risks(Replica source) {
        return source.instance().isReadOnly()
                ? List.of()
                : List.of(source.key() + " is writable: its own writes do not exist on its source");
    }
}
