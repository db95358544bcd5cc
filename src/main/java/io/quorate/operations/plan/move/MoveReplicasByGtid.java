package io.quorate.operations.plan.move;

import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import io.quorate.operations.plan.Concern;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Situation;
import java.util.List;

/**
 * Moves the replicas of one server below another by GTID, several at a time.
 *
 * @param pattern of which; empty for all
 */
public record MoveReplicasByGtid(InstanceKey source, InstanceKey below, String pattern) implements Operation {

    @Override
    public String name() {
        return "move-replicas-gtid";
    }

    @Override
    public String describe() {
        return "move the replicas of " + source + " below " + below + " by GTID"
                + (pattern.isEmpty() ? "" : ", those matching '" + pattern + "'");
    }

    @Override
    public List<InstanceKey> named() {
        return List.of(source, below);
    }

    @Override
    public Concern concern(Topology known) {
        return Concern.changing(Selection.replicas(known, source, pattern, below))
                .lookingAt(List.of(below));
    }

    @Override
    public Planned plan(Situation situation) {
        return Selection.pattern(pattern)
                .then(p -> situation.known(source))
                .then(s -> situation.live(below))
                .plan(target -> {
                    Many many = new Many(situation, below);
                    Selection.replicas(situation.topology(), source, pattern, below)
                            .forEach(replica -> many.addByGtid(replica, target));
                    return many.planned("Place replicas of " + source + " below " + below);
                });
    }
}
