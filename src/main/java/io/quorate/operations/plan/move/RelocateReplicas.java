package io.quorate.operations.plan.move;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.operations.plan.Cause;
import io.quorate.operations.plan.Checked;
import io.quorate.operations.plan.Concern;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.Replica;
import io.quorate.operations.plan.Situation;
import java.util.List;
import java.util.Optional;

/**
 * Moves the replicas of one server below another, in whatever way is safe for each, several at a time. The server itself
 * need not answer.
 *
 * @param pattern of which; empty for all
 */
public record RelocateReplicas(InstanceKey source, InstanceKey below, String pattern) implements Operation {

    @Override
    public String name() {
        return "relocate-replicas";
    }

    @Override
    public String describe() {
        return "relocate the replicas of " + source + " below " + below
                + (pattern.isEmpty() ? "" : ", those matching '" + pattern + "'");
    }

    @Override
    public List<InstanceKey> named() {
        return List.of(source, below);
    }

    @Override
    public Concern concern(Topology known) {
        return isUp(known)
                ? new MoveReplicasUp(source, pattern).concern(known)
                : Concern.changing(Selection.replicas(known, source, pattern, below))
                        .lookingAt(named());
    }

    private boolean isUp(Topology topology) {
        return topology.sourceOf(source).map(Member::key).equals(Optional.of(below));
    }

    @Override
    public Planned plan(Situation situation) {
        if (source.equals(below)) {
            return new RepointReplicas(source, below, pattern).plan(situation);
        }
        if (isUp(situation.topology()) && situation.live(source).value().isPresent()) {
            return new MoveReplicasUp(source, pattern).plan(situation);
        }
        return Selection.pattern(pattern)
                .then(p -> situation.known(source))
                .then(s -> situation.live(below))
                .plan(target -> plan(target, situation));
    }

    /** Moving up by position needs the source itself. */
    private boolean isStuck(Operation method, Situation situation) {
        return method instanceof MoveUp && situation.live(source).value().isEmpty();
    }

    private Planned plan(Instance target, Situation situation) {
        Many many = new Many(situation, below);
        for (InstanceKey key : Selection.replicas(situation.topology(), source, pattern, below)) {
            Checked<Replica> replica = situation.replica(key);
            replica.refusal().ifPresent(why -> many.leave(key, why));
            replica.value().ifPresent(r -> add(r, target, situation, many));
        }
        return many.planned("Place replicas of " + source + " below " + below);
    }

    private void add(Replica replica, Instance target, Situation situation, Many many) {
        Optional<Operation> method = Methods.choose(situation.topology(), replica.key(), below);
        if (method.filter(Repoint.class::isInstance).isPresent()) {
            many.addInPlace(replica.key(), below);
        } else if (method.filter(Match.class::isInstance).isPresent()) {
            many.addByMatching(replica.key(), target);
        } else if (replica.channel().usesGtid()) {
            many.addByGtid(replica.key(), target);
        } else {
            many.leave(
                    replica.key(),
                    new Refusal(
                                    RefusalCode.TOO_COMPLEX,
                                    "it replicates by file and position",
                                    method.isPresent() && !isStuck(method.get(), situation)
                                            ? "relocate it separately, which stops replication on " + below
                                            : "enable-gtid, or move it step by step")
                            .because(Cause.NO_MOVE_METHOD.of("replicas of " + source, below)));
        }
    }
}
