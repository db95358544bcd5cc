package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;

/** Recomputes a replica's coordinates on its current source by Pseudo-GTID. */
public record Rematch(InstanceKey replica) implements ReplicaOperation {

    @Override
    public String name() {
        return "match-below";
    }

    @Override
    public String describe() {
        return "rematch " + replica + " below its source";
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        return OperationScope.changing(namedServers())
                .alsoProbing(knownTopology.sourceOf(replica).stream()
                        .map(Member::key)
                        .toList());
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext
                .requireReplica(replica)
                .plan(probedReplica -> new Match(replica, probedReplica.source().reattached()).plan(planContext));
    }
}
