package io.quorate.operations.plan.move;

import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import io.quorate.operations.plan.Concern;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Situation;
import java.util.List;

/**
 * Points the replicas of a server at a source that has the same history; mostly at that server again.
 *
 * @param pattern of which; empty for all
 */
public record RepointReplicas(InstanceKey source, InstanceKey below, String pattern) implements Operation {

    @Override
    public String name() {
        return "repoint-to";
    }

    @Override
    public String describe() {
        return "repoint the replicas of " + source + " at " + below
                + (pattern.isEmpty() ? "" : ", those matching '" + pattern + "'");
    }

    @Override
    public List<InstanceKey> named() {
        return List.of(source, below);
    }

    @Override
    public Concern concern(Topology known) {
        return Concern.changing(Selection.replicas(known, source, pattern, below))
                .lookingAt(named());
    }

    @Override
    public Planned plan(Situation situation) {
        return Selection.pattern(pattern).then(p -> situation.known(source)).plan(s -> {
            Many many = new Many(situation, below);
            Selection.replicas(situation.topology(), source, pattern, below)
                    .forEach(replica -> many.addInPlace(replica, below));
            return many.planned("Point replicas of " + source + " at " + below);
        });
    }
}
