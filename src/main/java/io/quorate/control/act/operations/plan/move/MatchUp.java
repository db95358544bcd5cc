package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Moves a replica below its grandparent by Pseudo-GTID. The current source may be unreachable. */
public record MatchUp(InstanceKey replica) implements ReplicaOperation {

    @Override
    public String name() {
        return "match-below";
    }

    @Override
    public String describe() {
        return "match " + replica + " below the source of its source";
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        List<InstanceKey> serversToProbe = new ArrayList<>();
        Optional<InstanceKey> source = knownTopology.sourceOf(replica).map(Member::key);
        source.ifPresent(serversToProbe::add);
        source.flatMap(knownTopology::sourceOf).map(Member::key).ifPresent(serversToProbe::add);
        return OperationScope.changing(namedServers()).alsoProbing(serversToProbe);
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext
                .requireReplica(replica)
                .then(probedReplica ->
                        planContext.requireKnown(probedReplica.source()).then(Replica::of))
                .plan(intermediate -> new Match(replica, intermediate.source()).plan(planContext));
    }
}
