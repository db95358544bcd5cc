package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.Position;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Moves the replicas of a server below that server's source. Replicas that use GTIDs are moved by GTID. To move the
 * others, replication on the server is stopped, and each of them first applies the rest of the server's binary log.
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
        return "move the replicas of " + source + " up one level" + ReplicaSelection.describe(pattern);
    }

    @Override
    public List<InstanceKey> namedServers() {
        return List.of(source);
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        Optional<InstanceKey> grandparent = knownTopology.sourceOf(source).map(Member::key);
        List<InstanceKey> serversToChange = new ArrayList<>(replicas(knownTopology, grandparent));
        boolean isByGtid = grandparent.isPresent()
                && serversToChange.stream()
                        .allMatch(replicaKey -> MoveMethods.isByGtid(knownTopology, replicaKey, grandparent.get()));
        if (!isByGtid) {
            serversToChange.add(source);
        }
        List<InstanceKey> serversToProbe = new ArrayList<>(List.of(source));
        grandparent.ifPresent(serversToProbe::add);
        return OperationScope.changing(serversToChange).alsoProbing(serversToProbe);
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
                .then(validPattern -> planContext.requireReplica(source))
                .then(intermediate -> planContext
                        .requireReachable(intermediate.source())
                        .map(grandparent -> new Upstream(intermediate, grandparent)))
                .plan(upstream -> plan(upstream, planContext));
    }

    private PlanningResult plan(Upstream upstream, PlanContext planContext) {
        InstanceKey grandparent = upstream.grandparent().key();
        MoveBatch moveBatch = new MoveBatch(planContext, grandparent);
        List<Replica> nonGtidReplicas = new ArrayList<>();
        moveBatch.addEach(replicas(planContext.topology(), Optional.of(grandparent)), replica -> {
            if (GtidMove.isPossible(replica, upstream.grandparent())) {
                moveBatch.addByGtid(replica.key(), upstream.grandparent());
            } else if (upstream.intermediate().instance().isBinlogServer()) {
                moveBatch.addRepoint(replica.key(), grandparent);
            } else {
                checkMovableByPosition(replica, upstream, planContext)
                        .refusal()
                        .ifPresentOrElse(
                                refusal -> moveBatch.skip(replica.key(), refusal), () -> nonGtidReplicas.add(replica));
            }
        });
        String purpose = "Place replicas of " + source + " below " + grandparent;
        return nonGtidReplicas.isEmpty()
                ? moveBatch.toResult(purpose)
                : planByCoordinates(moveBatch, nonGtidReplicas, upstream, planContext, purpose);
    }

    private static Checked<Replica> checkMovableByPosition(
            Replica replica, Upstream upstream, PlanContext planContext) {
        return Checked.of(replica)
                .check(probedReplica -> Replica.checkNotGroupSecondary(probedReplica.instance()))
                .check(probedReplica -> MoveChecks.checkNoCycle(
                        planContext, probedReplica.key(), upstream.grandparent().key()))
                .check(probedReplica ->
                        MoveChecks.checkCompatible(planContext, probedReplica.instance(), upstream.grandparent()))
                .check(probedReplica -> MoveChecks.checkKeepsGtid(
                        probedReplica, upstream.grandparent().key()))
                .check(probedReplica -> MoveChecks.checkReplicatingWithinLag(probedReplica, planContext));
    }

    private PlanningResult planByCoordinates(
            MoveBatch moveBatch,
            List<Replica> nonGtidReplicas,
            Upstream upstream,
            PlanContext planContext,
            String purpose) {
        List<ServerSteps> stopSteps = new ArrayList<>(List.of(PositionMove.stopAndReadLogEnd(upstream.intermediate())));
        for (Replica replica : nonGtidReplicas) {
            stopSteps.add(ServerSteps.of(replica.key(), FailurePolicy.MARK_LOST, replica.stopStep()));
            moveBatch.add(stepsFor(replica, upstream, planContext.policy()));
        }
        List<ServerSteps> finallySteps =
                new ArrayList<>(PositionMove.restartSteps(nonGtidReplicas.toArray(Replica[]::new)));
        finallySteps.addAll(PositionMove.restartSteps(upstream.intermediate()));
        return moveBatch.toResult(
                Plan.of(new Stage("Stop " + source + " and its replicas", stopSteps), moveBatch.stage(purpose))
                        .finallySteps(finallySteps));
    }

    private ServerSteps stepsFor(Replica replica, Upstream upstream, OperationPolicy policy) {
        List<Step> steps = new ArrayList<>(PositionMove.runUntil(replica, new Position.EndOfLog(source), policy));
        steps.addAll(PositionMove.changeSource(
                replica, upstream.grandparent().key(), upstream.intermediate().executedPosition(), policy));
        return new ServerSteps(replica.key(), FailurePolicy.MARK_LOST, steps, PositionMove.rollback(replica));
    }
}
