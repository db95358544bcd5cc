package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import java.util.List;

/**
 * Moves the replicas of a server, including those below its binlog servers, to another server by Pseudo-GTID. The old
 * source may be unreachable.
 *
 * @param pattern a regular expression that selects replicas; empty for all
 */
public record MatchReplicas(InstanceKey source, InstanceKey below, String pattern) implements Operation {

    @Override
    public String name() {
        return "multi-match-replicas";
    }

    @Override
    public String describe() {
        return "match the replicas of " + source + " below " + below + ReplicaSelection.describe(pattern);
    }

    @Override
    public List<InstanceKey> namedServers() {
        return List.of(source, below);
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        return OperationScope.changing(replicas(knownTopology)).alsoProbing(List.of(below));
    }

    private List<InstanceKey> replicas(Topology topology) {
        return ReplicaSelection.binlogReaders(topology, source, pattern, below);
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return ReplicaSelection.validatePattern(pattern)
                .then(validPattern -> planContext.requireKnown(source))
                .then(sourceInstance -> planContext.requireReachable(below))
                .plan(target -> plan(target, planContext));
    }

    private PlanningResult plan(Instance target, PlanContext planContext) {
        MoveBatch moveBatch = new MoveBatch(planContext, below);
        moveBatch.addEach(
                replicas(planContext.topology()), replica -> addMove(replica, target, planContext, moveBatch));
        return moveBatch.withReportedNewSource(below).toResult("Match replicas of " + source + " below " + below);
    }

    /**
     * A move between a binlog server and its source needs no Pseudo-GTID matching, because both have the same
     * coordinates.
     */
    private void addMove(Replica replica, Instance target, PlanContext planContext, MoveBatch moveBatch) {
        if (MoveMethods.canRepoint(planContext.topology(), replica.key(), below)) {
            moveBatch.addRepoint(replica.key(), below);
        } else {
            moveBatch.addByPseudoGtid(replica.key(), target);
        }
    }
}
