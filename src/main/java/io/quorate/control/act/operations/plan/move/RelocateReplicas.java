package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.util.List;
import java.util.Optional;

/**
 * Moves the replicas of one server below another, several at a time, choosing a safe method for each. The old source
 * may be unreachable.
 *
 * @param pattern a regular expression that selects replicas; empty for all
 */
public record RelocateReplicas(InstanceKey source, InstanceKey below, String pattern) implements Operation {

    @Override
    public String name() {
        return "relocate-replicas";
    }

    @Override
    public String describe() {
        return "relocate the replicas of " + source + " below " + below + ReplicaSelection.describe(pattern);
    }

    @Override
    public List<InstanceKey> namedServers() {
        return List.of(source, below);
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        return isMoveUp(knownTopology)
                ? new MoveReplicasUp(source, pattern).scope(knownTopology)
                : OperationScope.changing(ReplicaSelection.replicas(knownTopology, source, pattern, below))
                        .alsoProbing(namedServers());
    }

    private boolean isMoveUp(Topology topology) {
        return topology.sourceOf(source).map(Member::key).equals(Optional.of(below));
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        if (source.equals(below)) {
            return new RepointReplicas(source, below, pattern).plan(planContext);
        }
        if (isMoveUp(planContext.topology())
                && planContext.requireReachable(source).value().isPresent()) {
            return new MoveReplicasUp(source, pattern).plan(planContext);
        }
        return ReplicaSelection.validatePattern(pattern)
                .then(validPattern -> planContext.requireKnown(source))
                .then(sourceInstance -> planContext.requireReachable(below))
                .plan(target -> plan(target, planContext));
    }

    /**
     * Whether the method cannot be used because the current source is unreachable. Only {@link MoveUp} needs that
     * source.
     */
    private boolean needsUnreachableSource(Operation method, PlanContext planContext) {
        return method instanceof MoveUp
                && planContext.requireReachable(source).value().isEmpty();
    }

    private PlanningResult plan(Instance target, PlanContext planContext) {
        MoveBatch moveBatch = new MoveBatch(planContext, below);
        moveBatch.addEach(
                ReplicaSelection.replicas(planContext.topology(), source, pattern, below),
                replica -> addMove(replica, target, planContext, moveBatch));
        return moveBatch.toResult("Place replicas of " + source + " below " + below);
    }

    private void addMove(Replica replica, Instance target, PlanContext planContext, MoveBatch moveBatch) {
        Optional<Operation> method = MoveMethods.choose(planContext.topology(), replica.key(), below);
        if (method.filter(Repoint.class::isInstance).isPresent()) {
            moveBatch.addRepoint(replica.key(), below);
        } else if (method.filter(Match.class::isInstance).isPresent()) {
            moveBatch.addByPseudoGtid(replica.key(), target);
        } else if (replica.channel().usesGtid()) {
            moveBatch.addByGtid(replica.key(), target);
        } else {
            moveBatch.skip(
                    replica.key(),
                    new Refusal(
                                    RefusalCode.NO_MOVE_METHOD,
                                    "it replicates by file and position",
                                    method.isPresent() && !needsUnreachableSource(method.get(), planContext)
                                            ? "relocate it separately, which stops replication on " + below
                                            : "run enable-gtid, or move it step by step")
                            .because(Cause.NO_MOVE_METHOD.of("replicas of " + source, below)));
        }
    }
}
