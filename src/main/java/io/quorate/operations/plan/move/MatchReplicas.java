package io.quorate.operations.plan.move;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import io.quorate.operations.plan.Checked;
import io.quorate.operations.plan.Concern;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Replica;
import io.quorate.operations.plan.Situation;
import java.util.List;

/**
 * Moves the replicas of one server, which may be gone, below another by matching logs (pseudo-GTID), several at a time;
 * those below its binlog servers too.
 *
 * @param pattern of which; empty for all
 */
public record MatchReplicas(InstanceKey source, InstanceKey below, String pattern) implements Operation {

    @Override
    public String name() {
        return "multi-match-replicas";
    }

    @Override
    public String describe() {
        return "match the replicas of " + source + " below " + below
                + (pattern.isEmpty() ? "" : ", those matching '" + pattern + "'");
    }

    @Override
    public List<InstanceKey> named() {
        return List.of(source, below);
    }

    @Override
    public Concern concern(Topology known) {
        return Concern.changing(replicas(known)).lookingAt(List.of(below));
    }

    private List<InstanceKey> replicas(Topology topology) {
        return Selection.readers(topology, source, pattern, below);
    }

    @Override
    public Planned plan(Situation situation) {
        return Selection.pattern(pattern)
                .then(p -> situation.known(source))
                .then(s -> situation.live(below))
                .plan(target -> plan(target, situation));
    }

    private Planned plan(Instance target, Situation situation) {
        Many many = new Many(situation, below);
        for (InstanceKey key : replicas(situation.topology())) {
            Checked<Replica> replica = situation.replica(key);
            replica.refusal().ifPresent(why -> many.leave(key, why));
            replica.value().ifPresent(r -> add(r, target, situation, many));
        }
        return many.choosing(below).planned("Match replicas of " + source + " below " + below);
    }

    /** Behind binlog servers coordinates stay what they were. */
    private void add(Replica replica, Instance target, Situation situation, Many many) {
        if (Methods.isInPlace(situation.topology(), replica.key(), below)) {
            many.addInPlace(replica.key(), below);
        } else {
            many.addByMatching(replica.key(), target);
        }
    }
}
