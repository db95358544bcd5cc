package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.util.List;

/**
 * Moves the replicas of a server below that server's source by Pseudo-GTID. The server itself may be unreachable.
 *
 * @param pattern a regular expression that selects replicas; empty for all
 */
public record MatchReplicasUp(InstanceKey source, String pattern) implements Operation {

    @Override
    public String name() {
        return "multi-match-replicas";
    }

    @Override
    public String describe() {
        return "match the replicas of " + source + " below its source" + ReplicaSelection.describe(pattern);
    }

    @Override
    public List<InstanceKey> namedServers() {
        return List.of(source);
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        return knownTopology
                .sourceOf(source)
                .map(Member::key)
                .map(grandparent -> new MatchReplicas(source, grandparent, pattern).scope(knownTopology))
                .orElseGet(() -> OperationScope.changing(List.of()))
                .alsoProbing(namedServers());
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext
                .requireKnown(source)
                .then(Replica::of)
                .plan(intermediate -> new MatchReplicas(source, intermediate.source(), pattern).plan(planContext));
    }
}
