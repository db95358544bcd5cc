package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import java.util.List;

/**
 * Applies {@link Repoint} to the replicas of a server. The target is usually that same server.
 *
 * @param pattern a regular expression that selects replicas; empty for all
 */
public record RepointReplicas(InstanceKey source, InstanceKey below, String pattern) implements Operation {

    @Override
    public String name() {
        return "repoint-to";
    }

    @Override
    public String describe() {
        return "repoint the replicas of " + source + " at " + below + ReplicaSelection.describe(pattern);
    }

    @Override
    public List<InstanceKey> namedServers() {
        return List.of(source, below);
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        return OperationScope.changing(ReplicaSelection.replicas(knownTopology, source, pattern, below))
                .alsoProbing(namedServers());
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return ReplicaSelection.validatePattern(pattern)
                .then(validPattern -> planContext.requireKnown(source))
                .plan(sourceInstance -> {
                    MoveBatch moveBatch = new MoveBatch(planContext, below);
                    ReplicaSelection.replicas(planContext.topology(), source, pattern, below)
                            .forEach(replica -> moveBatch.addRepoint(replica, below));
                    return moveBatch.toResult("Point replicas of " + source + " at " + below);
                });
    }
}
