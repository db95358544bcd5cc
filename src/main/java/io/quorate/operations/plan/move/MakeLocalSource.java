package io.quorate.operations.plan.move;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.operations.plan.Concern;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.Replica;
import io.quorate.operations.plan.Situation;
import io.quorate.operations.plan.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Lets a replica take over from the intermediate source above it: it goes below its source's source, and its siblings go
 * below it, all by GTID or, without, by matching logs. The old source, which may be dead, keeps no replicas and is not touched.
 */
public record MakeLocalSource(InstanceKey replica) implements Operation {

    @Override
    public String name() {
        return "make-local-master";
    }

    @Override
    public String describe() {
        return "let " + replica + " take over from the intermediate source above it";
    }

    @Override
    public List<InstanceKey> named() {
        return List.of(replica);
    }

    @Override
    public Concern concern(Topology known) {
        List<InstanceKey> changed = new ArrayList<>(named());
        Optional<InstanceKey> source = known.sourceOf(replica).map(Member::key);
        source.ifPresent(s -> known.replicasOf(s).forEach(m -> changed.add(m.key())));
        List<InstanceKey> looked = new ArrayList<>(source.stream().toList());
        source.flatMap(known::sourceOf).map(Member::key).ifPresent(looked::add);
        return Concern.changing(changed).lookingAt(looked);
    }

    private record Heir(Replica replica, InstanceKey source, Instance above) {}

    @Override
    public Planned plan(Situation situation) {
        return situation
                .replica(replica)
                .then(r -> situation
                        .known(r.source())
                        .then(Replica::of)
                        .then(m -> situation.live(m.source()))
                        .map(g -> new Heir(r, r.source(), g)))
                .plan(heir -> plan(heir, situation));
    }

    private Planned plan(Heir heir, Situation situation) {
        Planned up = MatchMove.isPossible(heir.replica(), heir.above())
                ? MatchMove.check(situation, heir.replica(), heir.above()).plan(move -> Match.ready(move, situation))
                : GtidMove.check(situation, heir.replica(), heir.above())
                        .plan(move -> MoveByGtid.ready(move, situation));
        return up.fold(ready -> withSiblings(ready, heir, situation), this::advised);
    }

    private Planned advised(Refusal refusal) {
        return refusal.code() == RefusalCode.NO_GTID
                ? new Refusal(refusal.code(), refusal.reason(), "take-master swaps the two by position")
                        .because(refusal.causes())
                : refusal;
    }

    private Planned withSiblings(Planned.Ready ready, Heir heir, Situation situation) {
        Many many = new Many(situation, replica);
        for (Member sibling : situation.replicasOf(heir.source())) {
            if (!sibling.key().equals(replica)) {
                many.addByGtidOrMatching(sibling.key(), heir.replica().instance());
            }
        }
        Stage siblings = many.stage("Place the siblings of " + replica + " below it");
        Plan plan = siblings.strands().isEmpty() ? ready.plan() : ready.plan().then(Plan.of(siblings));
        return new Planned.Ready(
                plan,
                many.prediction()
                        .moving(replica, heir.above().key())
                        .risking(ready.prediction().risks()));
    }
}
