package io.quorate.operations.plan.move;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.operations.plan.Checked;
import io.quorate.operations.plan.Concern;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.OperationPolicy;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Position;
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
 * Moves the replicas of a server beside it, below its source. Those that go by GTID are moved by GTID; for the others the
 * server is stopped, and each is let run to the end of its log.
 *
 * @param pattern of which; empty for all
 */
public record MoveReplicasUp(InstanceKey source, String pattern) implements Operation {

    @Override
    public String name() {
        return "move-up-replicas";
    }

    @Override
    public String describe() {
        return "move the replicas of " + source + " up, beside it"
                + (pattern.isEmpty() ? "" : ", those matching '" + pattern + "'");
    }

    @Override
    public List<InstanceKey> named() {
        return List.of(source);
    }

    @Override
    public Concern concern(Topology known) {
        Optional<InstanceKey> above = known.sourceOf(source).map(Member::key);
        List<InstanceKey> changed = new ArrayList<>(replicas(known, above));
        boolean isByGtid = above.isPresent() && changed.stream().allMatch(r -> Methods.isByGtid(known, r, above.get()));
        if (!isByGtid) {
            changed.add(source);
        }
        List<InstanceKey> looked = new ArrayList<>(List.of(source));
        above.ifPresent(looked::add);
        return Concern.changing(changed).lookingAt(looked);
    }

    private List<InstanceKey> replicas(Topology topology, Optional<InstanceKey> above) {
        return Selection.replicas(topology, source, pattern, above.orElse(source));
    }

    private record Two(Replica middle, Instance above) {}

    @Override
    public Planned plan(Situation situation) {
        return Methods.groupPrimary(situation, source)
                .map(primary -> new MoveReplicasByGtid(source, primary, pattern).plan(situation))
                .orElseGet(() -> besideTheSource(situation));
    }

    private Planned besideTheSource(Situation situation) {
        return Selection.pattern(pattern)
                .then(p -> situation.replica(source))
                .then(m -> situation.live(m.source()).map(g -> new Two(m, g)))
                .plan(two -> plan(two, situation));
    }

    private Planned plan(Two two, Situation situation) {
        InstanceKey above = two.above().key();
        Many byGtid = new Many(situation, above);
        List<Replica> byPosition = new ArrayList<>();
        for (InstanceKey key : replicas(situation.topology(), Optional.of(above))) {
            Checked<Replica> replica = situation.replica(key);
            replica.refusal().ifPresent(why -> byGtid.leave(key, why));
            replica.value().ifPresent(r -> {
                if (GtidMove.isPossible(r, two.above())) {
                    byGtid.addByGtid(key, two.above());
                } else if (two.middle().instance().isBinlogServer()) {
                    byGtid.addInPlace(key, above);
                } else {
                    check(r, two, situation)
                            .refusal()
                            .ifPresentOrElse(why -> byGtid.leave(key, why), () -> byPosition.add(r));
                }
            });
        }
        String purpose = "Place replicas of " + source + " below " + above;
        return byPosition.isEmpty() ? byGtid.planned(purpose) : lined(byGtid, byPosition, two, situation, purpose);
    }

    private static Checked<Replica> check(Replica replica, Two two, Situation situation) {
        return Checked.of(replica)
                .unless(r -> Replica.toGroupMember(r.instance()))
                .unless(r -> Objections.toRing(situation, r.key(), two.above().key()))
                .unless(r -> Objections.toPair(situation, r.instance(), two.above()))
                .unless(r -> Objections.toLosingGtid(r, two.above().key()))
                .unless(r -> Objections.toStanding(r, situation));
    }

    private Planned lined(Many many, List<Replica> byPosition, Two two, Situation situation, String purpose) {
        List<Strand> stops = new ArrayList<>(List.of(PositionMove.standStillAsSource(two.middle())));
        for (Replica replica : byPosition) {
            stops.add(Strand.of(replica.key(), IfItFails.LOSE_IT, replica.stop()));
            many.add(strand(replica, two, situation.policy()));
        }
        List<Strand> last = new ArrayList<>(PositionMove.restarting(byPosition.toArray(Replica[]::new)));
        last.addAll(PositionMove.restarting(two.middle()));
        return many.planned(Plan.of(new Stage("Stop " + source + " and its replicas", stops), many.stage(purpose))
                .afterwards(last));
    }

    private Strand strand(Replica replica, Two two, OperationPolicy policy) {
        List<Step> steps = new ArrayList<>(PositionMove.runUntil(replica, new Position.EndOfLog(source), policy));
        steps.addAll(
                PositionMove.follow(replica, two.above().key(), two.middle().executed(), policy));
        return new Strand(replica.key(), IfItFails.LOSE_IT, steps, PositionMove.back(replica));
    }
}
