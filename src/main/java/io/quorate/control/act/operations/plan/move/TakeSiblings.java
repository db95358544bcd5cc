package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;

/** Moves all siblings of a replica below it. */
public record TakeSiblings(InstanceKey replica) implements ReplicaOperation {

    @Override
    public String name() {
        return "take-siblings";
    }

    @Override
    public String describe() {
        return "place the siblings of " + replica + " below it";
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        return knownTopology
                .sourceOf(replica)
                .map(Member::key)
                .map(source -> new RelocateReplicas(source, replica, "").scope(knownTopology))
                .orElseGet(() -> OperationScope.changing(namedServers()));
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext
                .requireReplica(replica)
                .plan(probedReplica -> new RelocateReplicas(probedReplica.source(), replica, "").plan(planContext));
    }
}
