package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.Operation;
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
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Moves a replica below its sibling. With binlog coordinates, both are stopped and brought to the same position, and
 * the replica continues from the end of the sibling's binary log. With GTIDs, the sibling keeps replicating throughout.
 */
public record MoveBelow(InstanceKey replica, InstanceKey sibling) implements Operation {

    @Override
    public String name() {
        return "move-below";
    }

    @Override
    public String describe() {
        return "move " + replica + " below its sibling " + sibling;
    }

    @Override
    public List<InstanceKey> namedServers() {
        return List.of(replica, sibling);
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        return MoveMethods.isByGtid(knownTopology, replica, sibling)
                ? new MoveByGtid(replica, sibling).scope(knownTopology)
                : OperationScope.changing(namedServers());
    }

    private record Siblings(Replica replica, Replica sibling) {}

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext
                .requireReplica(replica)
                .then(movedReplica -> planContext
                        .requireReplica(sibling)
                        .map(targetSibling -> new Siblings(movedReplica, targetSibling)))
                .check(siblings -> checkSiblings(siblings))
                .plan(siblings -> plan(siblings, planContext));
    }

    private static Optional<Refusal> checkSiblings(Siblings siblings) {
        return siblings.replica().source().equals(siblings.sibling().source())
                ? Optional.empty()
                : Optional.of(new Refusal(
                                RefusalCode.WRONG_STATE,
                                siblings.replica().key() + " replicates from "
                                        + siblings.replica().source() + ", "
                                        + siblings.sibling().key() + " from "
                                        + siblings.sibling().source() + ": they are not siblings",
                                "use relocate, which tries the other methods")
                        .because(Cause.NOT_SIBLINGS.of(
                                siblings.replica().key(), siblings.sibling().key())));
    }

    private PlanningResult plan(Siblings siblings, PlanContext planContext) {
        if (GtidMove.isPossible(siblings.replica(), siblings.sibling().instance())) {
            return new MoveByGtid(replica, sibling).plan(planContext);
        }
        if (siblings.sibling().instance().isBinlogServer()) {
            return new Repoint(replica, Optional.of(sibling)).plan(planContext);
        }
        return Checked.of(siblings)
                .check(pair -> Replica.checkNotGroupSecondary(pair.replica().instance()))
                .check(pair -> MoveChecks.checkNoCycle(planContext, replica, sibling))
                .check(pair -> MoveChecks.checkCompatible(
                        planContext, pair.replica().instance(), pair.sibling().instance()))
                .check(pair -> MoveChecks.checkKeepsGtid(pair.replica(), sibling))
                .check(pair -> MoveChecks.checkReplicatingWithinLag(pair.replica(), planContext))
                .check(pair -> MoveChecks.checkReplicatingWithinLag(pair.sibling(), planContext))
                .plan(pair -> buildPlan(pair, planContext));
    }

    private PlanningResult buildPlan(Siblings siblings, PlanContext planContext) {
        Replica movedReplica = siblings.replica();
        Replica targetSibling = siblings.sibling();
        List<Step> repointSteps =
                PositionMove.changeSource(movedReplica, sibling, new Position.EndOfLog(sibling), planContext.policy());
        Plan plan = Plan.of(
                        Stage.of(
                                "Stop replication on both servers",
                                PositionMove.stopAndRead(movedReplica),
                                PositionMove.stopAndRead(targetSibling)),
                        Stage.of(
                                "Bring both replicas to the same position",
                                catchUpSteps(movedReplica, targetSibling, planContext, List.of()),
                                catchUpSteps(
                                        targetSibling,
                                        movedReplica,
                                        planContext,
                                        List.of(new Step.ReadLogEnd(sibling)))),
                        new Stage(
                                "Place " + replica + " below " + sibling,
                                withRestart(
                                        new ServerSteps(
                                                replica,
                                                FailurePolicy.ABORT,
                                                repointSteps,
                                                PositionMove.rollback(movedReplica)),
                                        targetSibling)))
                .finallySteps(PositionMove.restartSteps(movedReplica, targetSibling));
        return new PlanningResult.Ready(plan, Prediction.of(replica, sibling).withRisks(risks(targetSibling)));
    }

    private static ServerSteps catchUpSteps(
            Replica replica, Replica other, PlanContext planContext, List<Step> followUpSteps) {
        List<Step> steps =
                new ArrayList<>(PositionMove.runUntil(replica, other.executedPosition(), planContext.policy()));
        steps.addAll(followUpSteps);
        return new ServerSteps(replica.key(), FailurePolicy.ABORT, steps);
    }

    /** Adds steps that restart the other replica in the same stage, because it was stopped only for this move. */
    static List<ServerSteps> withRestart(ServerSteps serverSteps, Replica other) {
        List<ServerSteps> stepsPerServer = new ArrayList<>(List.of(serverSteps));
        stepsPerServer.addAll(PositionMove.restartSteps(other));
        return stepsPerServer;
    }

    private static List<String> risks(Replica source) {
        return source.instance().isReadOnly()
                ? List.of()
                : List.of(source.key()
                        + " is writable: the moved replica would miss writes made to that server during the move");
    }
}
