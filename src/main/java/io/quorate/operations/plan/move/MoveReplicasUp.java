package io.quorate.operations.plan.move;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.operations.plan.Checked;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.OperationPolicy;
import io.quorate.operations.plan.OperationScope;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.PlanContext;
import io.quorate.operations.plan.PlanningResult;
import io.quorate.operations.plan.Position;
import io.quorate.operations.plan.Replica;
import io.quorate.operations.plan.ServerSteps;
import io.quorate.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.operations.plan.Stage;
import io.quorate.operations.plan.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Moves the replicas of a server below that server's source. Replicas that use GTIDs are moved by GTID. For the others,
 * replication on the server is stopped and each replica first runs to the end of the server's binary log.
 *
 * @param pattern a regular expression that selects replicas; empty for all
 */
public record MoveReplicasUp(InstanceKey source, String pattern) implements Operation {

    @Override
    public String name() {
        return "move-up-replicas";
    }

    @Override
    public String describe() {
        return "move the replicas of " + source + " up one level"
                + (pattern.isEmpty() ? "" : ", only those matching '" + pattern + "'");
    }

    @Override
    public List<InstanceKey> namedServers() {
        return List.of(source);
    }

    @Override
    public OperationScope scope(Topology known) {
        Optional<InstanceKey> grandparent = known.sourceOf(source).map(Member::key);
        List<InstanceKey> changed = new ArrayList<>(replicas(known, grandparent));
        boolean isByGtid = grandparent.isPresent()
                && changed.stream().allMatch(r -> MoveMethods.isByGtid(known, r, grandparent.get()));
        if (!isByGtid) {
            changed.add(source);
        }
        List<InstanceKey> probed = new ArrayList<>(List.of(source));
        grandparent.ifPresent(probed::add);
        return OperationScope.changing(changed).alsoProbing(probed);
    }

    private List<InstanceKey> replicas(Topology topology, Optional<InstanceKey> grandparent) {
        return ReplicaSelection.replicas(topology, source, pattern, grandparent.orElse(source));
    }

    private record Upstream(Replica intermediate, Instance grandparent) {}

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return MoveMethods.groupPrimary(planContext, source)
                .map(primary -> new MoveReplicasByGtid(source, primary, pattern).plan(planContext))
                .orElseGet(() -> planMoveUp(planContext));
    }

    private PlanningResult planMoveUp(PlanContext planContext) {
        return ReplicaSelection.validatePattern(pattern)
                .then(p -> planContext.requireReplica(source))
                .then(m -> planContext.requireReachable(m.source()).map(g -> new Upstream(m, g)))
                .plan(upstream -> plan(upstream, planContext));
    }

    private PlanningResult plan(Upstream upstream, PlanContext planContext) {
        InstanceKey grandparent = upstream.grandparent().key();
        MoveBatch moveBatch = new MoveBatch(planContext, grandparent);
        List<Replica> byPosition = new ArrayList<>();
        for (InstanceKey key : replicas(planContext.topology(), Optional.of(grandparent))) {
            Checked<Replica> replica = planContext.requireReplica(key);
            replica.refusal().ifPresent(refusal -> moveBatch.skip(key, refusal));
            replica.value().ifPresent(r -> {
                if (GtidMove.isPossible(r, upstream.grandparent())) {
                    moveBatch.addByGtid(key, upstream.grandparent());
                } else if (upstream.intermediate().instance().isBinlogServer()) {
                    moveBatch.addRepoint(key, grandparent);
                } else {
                    check(r, upstream, planContext)
                            .refusal()
                            .ifPresentOrElse(refusal -> moveBatch.skip(key, refusal), () -> byPosition.add(r));
                }
            });
        }
        String purpose = "Place replicas of " + source + " below " + grandparent;
        return byPosition.isEmpty()
                ? moveBatch.toResult(purpose)
                : planByCoordinates(moveBatch, byPosition, upstream, planContext, purpose);
    }

    private static Checked<Replica> check(Replica replica, Upstream upstream, PlanContext planContext) {
        return Checked.of(replica)
                .check(r -> Replica.checkNotGroupSecondary(r.instance()))
                .check(r -> MoveChecks.checkNoCycle(
                        planContext, r.key(), upstream.grandparent().key()))
                .check(r -> MoveChecks.checkCompatible(planContext, r.instance(), upstream.grandparent()))
                .check(r -> MoveChecks.checkKeepsGtid(r, upstream.grandparent().key()))
                .check(r -> MoveChecks.checkReplicatingWithinLag(r, planContext));
    }

    private PlanningResult planByCoordinates(
            MoveBatch moveBatch, List<Replica> byPosition, Upstream upstream, PlanContext planContext, String purpose) {
        List<ServerSteps> stops = new ArrayList<>(List.of(PositionMove.stopAndReadLogEnd(upstream.intermediate())));
        for (Replica replica : byPosition) {
            stops.add(ServerSteps.of(replica.key(), FailurePolicy.MARK_LOST, replica.stop()));
            moveBatch.add(stepsFor(replica, upstream, planContext.policy()));
        }
        List<ServerSteps> finallySteps = new ArrayList<>(PositionMove.restartSteps(byPosition.toArray(Replica[]::new)));
        finallySteps.addAll(PositionMove.restartSteps(upstream.intermediate()));
        return moveBatch.toResult(
                Plan.of(new Stage("Stop " + source + " and its replicas", stops), moveBatch.stage(purpose))
                        .finallySteps(finallySteps));
    }

    private ServerSteps stepsFor(Replica replica, Upstream upstream, OperationPolicy policy) {
        List<Step> steps = new ArrayList<>(PositionMove.runUntil(replica, new Position.EndOfLog(source), policy));
        steps.addAll(PositionMove.changeSource(
                replica, upstream.grandparent().key(), upstream.intermediate().executedPosition(), policy));
        return new ServerSteps(replica.key(), FailurePolicy.MARK_LOST, steps, PositionMove.rollback(replica));
    }
}
