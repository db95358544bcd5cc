package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.EquivalentCoordinates.ServerCoordinates;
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
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ThreadState;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Moves an idle replica using equivalent coordinates recorded by an earlier move. Refuses if the target's
 * {@code server_uuid} has changed since, or if its binary log was reset and now ends before those coordinates.
 */
public record MoveEquivalent(InstanceKey replica, InstanceKey below) implements SingleMove {

    @Override
    public String name() {
        return "move-equivalent";
    }

    @Override
    public String describe() {
        return "move " + replica + " below " + below + " by equivalent coordinates";
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        List<InstanceKey> serversToProbe = new ArrayList<>(List.of(below));
        knownTopology.sourceOf(replica).map(Member::key).ifPresent(serversToProbe::add);
        return OperationScope.changing(List.of(replica)).alsoProbing(serversToProbe);
    }

    private record Destination(Replica replica, BinlogCoordinates coordinates) {}

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext
                .requireReplica(replica)
                .check(probedReplica -> Replica.checkNotGroupSecondary(probedReplica.instance()))
                .check(probedReplica -> MoveChecks.checkNoCycle(planContext, replica, below))
                .check(this::checkDifferentSource)
                .check(probedReplica -> MoveChecks.checkKeepsGtid(probedReplica, "moving it by coordinates"))
                .check(MoveEquivalent::checkPositionStable)
                .then(probedReplica -> planContext
                        .requireReachable(below)
                        .check(target -> MoveChecks.checkCompatible(planContext, probedReplica.instance(), target))
                        .then(target -> findDestination(probedReplica, target, planContext)))
                .plan(destination -> buildPlan(destination, planContext));
    }

    private Optional<Refusal> checkDifferentSource(Replica replica) {
        return replica.source().equals(below)
                ? Optional.of(new Refusal(
                        RefusalCode.WRONG_STATE,
                        replica.key() + " replicates from " + below + " already",
                        "run start-replica to resume replication"))
                : Optional.empty();
    }

    /**
     * Refuses if the replica's executed position can still advance. Any event that it applied after the position was
     * read would be applied a second time from the new source.
     */
    private static Optional<Refusal> checkPositionStable(Replica replica) {
        boolean isFullyApplied = replica.channel().isSqlThreadUpToDate()
                && !replica.channel().ioThread().isRunning();
        boolean isStable = replica.channel().sqlThread() == ThreadState.STOPPED || isFullyApplied;
        return isStable
                ? Optional.empty()
                : Optional.of(new Refusal(
                        RefusalCode.WRONG_STATE,
                        replica.key() + " is replicating, so its position keeps changing",
                        "relocate it, or run stop-replica first"));
    }

    private Checked<Destination> findDestination(Replica probedReplica, Instance target, PlanContext planContext) {
        InstanceKey source = probedReplica.source().reattached();
        BinlogCoordinates executed = probedReplica.channel().executedCoordinates();
        return planContext.equivalentCoordinates().find(source, executed).stream()
                .filter(equivalent -> isValidOn(equivalent, target))
                .findFirst()
                .map(equivalent -> Checked.of(new Destination(probedReplica, equivalent.coordinates())))
                .orElseGet(() -> Checked.refused(new Refusal(
                                RefusalCode.NO_MOVE_METHOD,
                                "no coordinates on " + below + " are known to be equivalent to " + executed + " on "
                                        + source,
                                "use relocate, which tries the other methods")
                        .because(Cause.NO_EQUIVALENT_COORDINATES.of(replica))));
    }

    private static boolean isValidOn(ServerCoordinates equivalent, Instance target) {
        return equivalent.server().equals(target.key())
                && equivalent.uuid().equals(target.serverUuid())
                && equivalent.coordinates().compareTo(target.binaryLog().coordinates()) <= 0;
    }

    private PlanningResult buildPlan(Destination destination, PlanContext planContext) {
        Replica probedReplica = destination.replica();
        List<Step> steps = new ArrayList<>(List.of(probedReplica.stopStep(), new Step.ReadPositions(replica)));
        steps.addAll(PositionMove.changeSource(
                probedReplica, below, new Position.Fixed(destination.coordinates()), planContext.policy()));
        return new PlanningResult.Ready(
                Plan.of(
                        "Place " + replica + " below " + below,
                        new ServerSteps(replica, FailurePolicy.ABORT, steps, PositionMove.rollback(probedReplica))),
                Prediction.of(replica, below));
    }
}
