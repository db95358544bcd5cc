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
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Swaps a replica with its intermediate source: the replica moves below its grandparent, and then the source moves
 * below the replica. If the second move fails, both keep replicating as siblings.
 */
public record TakeSource(InstanceKey replica) implements ReplicaOperation {

    @Override
    public String name() {
        return "take-master";
    }

    @Override
    public String describe() {
        return "swap " + replica + " with its source";
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        List<InstanceKey> serversToChange = new ArrayList<>(namedServers());
        Optional<InstanceKey> source = knownTopology.sourceOf(replica).map(Member::key);
        source.ifPresent(serversToChange::add);
        List<InstanceKey> serversToProbe = new ArrayList<>(serversToChange);
        source.flatMap(knownTopology::sourceOf).map(Member::key).ifPresent(serversToProbe::add);
        return OperationScope.changing(serversToChange).alsoProbing(serversToProbe);
    }

    @Override
    public Optional<InstanceKey> promotedReplica() {
        return Optional.of(replica);
    }

    private record Chain(Replica replica, Replica source, Instance grandparent) {}

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext
                .requireReplica(replica)
                .check(probedReplica -> Replica.checkNotGroupSecondary(probedReplica.instance()))
                .then(probedReplica -> MoveUp.requireIntermediateSource(probedReplica, planContext)
                        .then(source -> planContext
                                .requireReachable(source.source())
                                .map(grandparent -> new Chain(probedReplica, source, grandparent))))
                .check(TakeSource::checkNotCoPrimaries)
                .check(chain ->
                        MoveChecks.checkCompatible(planContext, chain.replica().instance(), chain.grandparent()))
                .check(chain -> MoveChecks.checkCompatible(
                        planContext, chain.source().instance(), chain.replica().instance()))
                .plan(chain -> canSwapByGtid(chain)
                        ? planByGtid(chain, planContext)
                        : checkAndPlanByCoordinates(chain, planContext));
    }

    private static Optional<Refusal> checkNotCoPrimaries(Chain chain) {
        return chain.source().source().equals(chain.replica().key())
                ? Optional.of(Refusal.of(
                                RefusalCode.REPLICATION_CYCLE,
                                chain.replica().key() + " and " + chain.source().key() + " replicate from each other")
                        .because(Cause.SOURCE_IS_CO_PRIMARY.of(chain.source().key())))
                : Optional.empty();
    }

    private static boolean canSwapByGtid(Chain chain) {
        return GtidMove.isPossible(chain.replica(), chain.grandparent())
                && GtidMove.isPossible(chain.source(), chain.replica().instance());
    }

    private PlanningResult planByGtid(Chain chain, PlanContext planContext) {
        return Checked.of(chain)
                .check(_ -> MoveChecks.checkNotPurged(chain.replica(), chain.grandparent()))
                .check(_ -> MoveChecks.checkNotPurged(
                        chain.source(), chain.replica().instance()))
                .plan(_ -> withPrediction(
                        chain,
                        Plan.of(
                                gtidMoveStage(
                                        chain.replica(), chain.grandparent().key(), planContext),
                                gtidMoveStage(chain.source(), chain.replica().key(), planContext))));
    }

    private static Stage gtidMoveStage(Replica replica, InstanceKey target, PlanContext planContext) {
        return Stage.of(
                "Place " + replica.key() + " below " + target,
                GtidMove.steps(replica, target, replica.positioning(), planContext.policy(), FailurePolicy.ABORT));
    }

    private PlanningResult checkAndPlanByCoordinates(Chain chain, PlanContext planContext) {
        return Checked.of(chain)
                .check(_ -> MoveChecks.checkKeepsGtid(
                        chain.replica(), chain.grandparent().key()))
                .check(_ -> MoveChecks.checkKeepsGtid(chain.source(), replica))
                .check(_ -> MoveChecks.checkReplicatingWithinLag(chain.replica(), planContext))
                .plan(_ -> withPrediction(chain, planByCoordinates(chain, planContext)));
    }

    private Plan planByCoordinates(Chain chain, PlanContext planContext) {
        Replica probedReplica = chain.replica();
        Replica source = chain.source();
        InstanceKey grandparent = chain.grandparent().key();
        List<Step> catchUpSteps = new ArrayList<>(
                PositionMove.runUntil(probedReplica, new Position.EndOfLog(source.key()), planContext.policy()));
        catchUpSteps.add(new Step.ReadLogEnd(replica));
        List<Step> repointSourceSteps =
                PositionMove.changeSource(source, replica, new Position.EndOfLog(replica), planContext.policy());
        return Plan.of(
                        Stage.of(
                                "Stop replication on both servers",
                                PositionMove.stopAndReadLogEnd(source),
                                ServerSteps.of(replica, FailurePolicy.ABORT, probedReplica.stopStep())),
                        Stage.of(
                                "Let " + replica + " catch up with " + source.key(),
                                new ServerSteps(replica, FailurePolicy.ABORT, catchUpSteps)),
                        Stage.of(
                                "Place " + replica + " below " + grandparent,
                                new ServerSteps(
                                        replica,
                                        FailurePolicy.ABORT,
                                        PositionMove.changeSource(
                                                probedReplica,
                                                grandparent,
                                                source.executedPosition(),
                                                planContext.policy()),
                                        PositionMove.rollback(probedReplica))),
                        Stage.of(
                                "Place " + source.key() + " below " + replica,
                                new ServerSteps(
                                        source.key(),
                                        FailurePolicy.ABORT,
                                        repointSourceSteps,
                                        PositionMove.rollback(source))))
                .finallySteps(PositionMove.restartSteps(probedReplica, source));
    }

    private PlanningResult withPrediction(Chain chain, Plan plan) {
        return new PlanningResult.Ready(
                plan,
                Prediction.of(replica, chain.grandparent().key())
                        .withSource(chain.source().key(), replica)
                        .withRisks(MoveUp.risks(chain.source())));
    }
}
