package io.quorate.operations.plan.move;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.operations.plan.Concern;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Situation;
import java.util.List;

/** Finds a replica's place in the log of the source it has anew, by matching logs (pseudo-GTID). */
public record Rematch(InstanceKey replica) implements Operation {

    @Override
    public String name() {
        return "match-below";
    }

    @Override
    public String describe() {
        return "rematch " + replica + " below its source";
    }

    @Override
    public List<InstanceKey> named() {
        return List.of(replica);
    }

    @Override
    public Concern concern(Topology known) {
        return Concern.changing(named())
                .lookingAt(known.sourceOf(replica).stream().map(Member::key).toList());
    }

    @Override
    public Planned plan(Situation situation) {
        return situation
                .replica(replica)
                .plan(r -> new Match(replica, r.source().reattached()).plan(situation));
    }
}
