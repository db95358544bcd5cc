package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.Position;
import io.quorate.control.act.operations.plan.Prediction;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Moves a replica below its grandparent. With binlog coordinates, replication on the source is stopped, the replica
 * runs to the end of the source's binary log, and then continues from the source's executed position. With GTIDs, the
 * source keeps replicating throughout.
 */
public record MoveUp(InstanceKey replica) implements ReplicaOperation {

    @Override
    public String name() {
        return "move-up";
    }

    @Override
    public String describe() {
        return "move " + replica + " up one level";
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        Optional<InstanceKey> source = knownTopology.sourceOf(replica).map(Member::key);
        Optional<InstanceKey> grandparent =
                source.flatMap(knownTopology::sourceOf).map(Member::key);
        List<InstanceKey> serversToChange = new ArrayList<>(List.of(replica));
        if (grandparent.isPresent() && !MoveMethods.isByGtid(knownTopology, replica, grandparent.get())) {
            source.ifPresent(serversToChange::add);
        }
        List<InstanceKey> serversToProbe = new ArrayList<>();
        source.ifPresent(serversToProbe::add);
        grandparent.ifPresent(serversToProbe::add);
        return OperationScope.changing(serversToChange).alsoProbing(serversToProbe);
    }

    private record ReplicationChain(Replica replica, Replica source, Instance grandparent) {}

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext
                .requireReplica(replica)
                .plan(probedReplica -> MoveMethods.groupPrimary(planContext, probedReplica.source())
                        .map(primary -> new MoveByGtid(replica, primary).plan(planContext))
                        .orElseGet(() ->
                                requireChain(probedReplica, planContext).plan(chain -> plan(chain, planContext))));
    }

    private static Checked<ReplicationChain> requireChain(Replica probedReplica, PlanContext planContext) {
        return requireIntermediateSource(probedReplica, planContext)
                .then(intermediate -> planContext
                        .requireReachable(intermediate.source())
                        .map(grandparent -> new ReplicationChain(probedReplica, intermediate, grandparent)));
    }

    /** Returns the replica's source, which must be reachable and itself a replica. */
    static Checked<Replica> requireIntermediateSource(Replica replica, PlanContext planContext) {
        return planContext
                .requireReachable(replica.source())
                .then(intermediate -> intermediate.isReplica() || intermediate.isGroupSecondary()
                        ? Replica.of(intermediate)
                        : Checked.refused(Refusal.of(
                                        RefusalCode.NOT_A_REPLICA,
                                        intermediate.key() + ", the source of " + replica.key()
                                                + ", is the primary and has no source")
                                .because(Cause.SOURCE_NOT_A_REPLICA.of(intermediate.key()))));
    }

    private PlanningResult plan(ReplicationChain chain, PlanContext planContext) {
        InstanceKey grandparent = chain.grandparent().key();
        if (GtidMove.isPossible(chain.replica(), chain.grandparent())) {
            return new MoveByGtid(replica, grandparent).plan(planContext);
        }
        if (chain.source().instance().isBinlogServer()) {
            return new Repoint(replica, Optional.of(grandparent)).plan(planContext);
        }
        return Checked.of(chain)
                .check(servers ->
                        Replica.checkNotGroupSecondary(servers.replica().instance()))
                .check(servers -> MoveChecks.checkNoCycle(planContext, replica, grandparent))
                .check(servers -> MoveChecks.checkCompatible(
                        planContext, servers.replica().instance(), servers.grandparent()))
                .check(servers -> MoveChecks.checkKeepsGtid(servers.replica(), grandparent))
                .check(servers -> MoveChecks.checkReplicatingWithinLag(servers.replica(), planContext))
                .plan(servers -> buildPlan(servers, planContext));
    }

    private PlanningResult buildPlan(ReplicationChain chain, PlanContext planContext) {
        Replica probedReplica = chain.replica();
        Replica intermediate = chain.source();
        InstanceKey grandparent = chain.grandparent().key();
        Plan plan = Plan.of(
                        Stage.of(
                                "Stop replication on both servers",
                                PositionMove.stopAndReadLogEnd(intermediate),
                                ServerSteps.of(replica, FailurePolicy.ABORT, probedReplica.stopStep())),
                        Stage.of(
                                "Let " + replica + " catch up with " + intermediate.key(),
                                new ServerSteps(
                                        replica,
                                        FailurePolicy.ABORT,
                                        PositionMove.runUntil(
                                                probedReplica,
                                                new Position.EndOfLog(intermediate.key()),
                                                planContext.policy()))),
                        new Stage(
                                "Place " + replica + " below " + grandparent,
                                MoveBelow.withRestart(
                                        new ServerSteps(
                                                replica,
                                                FailurePolicy.ABORT,
                                                PositionMove.changeSource(
                                                        probedReplica,
                                                        grandparent,
                                                        intermediate.executedPosition(),
                                                        planContext.policy()),
                                                PositionMove.rollback(probedReplica)),
                                        intermediate)))
                .finallySteps(PositionMove.restartSteps(probedReplica, intermediate));
        return new PlanningResult.Ready(
                plan, Prediction.of(replica, grandparent).withRisks(risks(intermediate)));
    }

    static List<String> risks(Replica source) {
        return source.instance().isReadOnly()
                ? List.of()
                : List.of(source.key() + " is writable: transactions written directly to it are missing on its source");
    }
}
