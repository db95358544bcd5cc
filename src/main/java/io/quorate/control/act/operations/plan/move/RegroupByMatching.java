package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import java.util.List;

/** A {@link Regroup} that uses only Pseudo-GTID. */
public record RegroupByMatching(InstanceKey source) implements Operation {

    @Override
    public String name() {
        return "regroup-replicas";
    }

    @Override
    public String describe() {
        return "regroup the replicas of " + source + " below the best of them by Pseudo-GTID";
    }

    @Override
    public List<InstanceKey> namedServers() {
        return List.of(source);
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        return new Regroup(source).scope(knownTopology);
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return new Regroup(source)
                .plan(planContext, (moveBatch, replica, chosen) -> moveBatch.addByPseudoGtid(replica, chosen));
    }
}
