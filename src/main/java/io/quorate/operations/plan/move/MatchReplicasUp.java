package io.quorate.operations.plan.move;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.operations.plan.Concern;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Replica;
import io.quorate.operations.plan.Situation;
import java.util.List;

/**
 * Moves the replicas of a server, which may be gone, beside it by matching logs (pseudo-GTID).
 *
 * @param pattern of which; empty for all
 */
public record MatchReplicasUp(InstanceKey source, String pattern) implements Operation {

    @Override
    public String name() {
        return "multi-match-replicas";
    }

    @Override
    public String describe() {
        return "match the replicas of " + source + " below its source"
                + (pattern.isEmpty() ? "" : ", those matching '" + pattern + "'");
    }

    @Override
    public List<InstanceKey> named() {
        return List.of(source);
    }

    @Override
    public Concern concern(Topology known) {
        return known.sourceOf(source)
                .map(Member::key)
                .map(above -> new MatchReplicas(source, above, pattern).concern(known))
                .orElseGet(() -> Concern.changing(List.of()))
                .lookingAt(named());
    }

    @Override
    public Planned plan(Situation situation) {
        return situation
                .known(source)
                .then(Replica::of)
                .plan(middle -> new MatchReplicas(source, middle.source(), pattern).plan(situation));
    }
}
