package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import java.util.List;

/**
 * Moves the replicas of one server below another by GTID, several at a time.
 *
 * @param pattern a regular expression that selects replicas; empty for all
 */
public record MoveReplicasByGtid(InstanceKey source, InstanceKey below, String pattern) implements Operation {

    @Override
    public String name() {
        return "move-replicas-gtid";
    }

    @Override
    public String describe() {
        return "move the replicas of " + source + " below " + below + " by GTID" + ReplicaSelection.describe(pattern);
    }

    @Override
    public List<InstanceKey> namedServers() {
        return List.of(source, below);
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        return OperationScope.changing(ReplicaSelection.replicas(knownTopology, source, pattern, below))
                .alsoProbing(List.of(below));
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return ReplicaSelection.validatePattern(pattern)
                .then(validPattern -> planContext.requireKnown(source))
                .then(sourceInstance -> planContext.requireReachable(below))
                .plan(target -> {
                    MoveBatch moveBatch = new MoveBatch(planContext, below);
                    ReplicaSelection.replicas(planContext.topology(), source, pattern, below)
                            .forEach(replica -> moveBatch.addByGtid(replica, target));
                    return moveBatch.toResult("Place replicas of " + source + " below " + below);
                });
    }
}
