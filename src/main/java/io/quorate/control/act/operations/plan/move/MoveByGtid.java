package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.Prediction;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.model.InstanceKey;

/** Moves a replica below any server, using only GTIDs. */
public record MoveByGtid(InstanceKey replica, InstanceKey below) implements SingleMove {

    @Override
    public String name() {
        return "move-below-gtid";
    }

    @Override
    public String describe() {
        return "move " + replica + " below " + below + " by GTID";
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext
                .requireReplica(replica)
                .then(probedReplica -> planContext
                        .requireReachable(below)
                        .then(source -> GtidMove.check(planContext, probedReplica, source)))
                .plan(move -> buildPlan(move, planContext));
    }

    static PlanningResult buildPlan(GtidMove move, PlanContext planContext) {
        InstanceKey key = move.replica().key();
        InstanceKey source = move.source().key();
        return new PlanningResult.Ready(
                Plan.of(Stage.of(
                        "Place " + key + " below " + source, move.steps(planContext.policy(), FailurePolicy.ABORT))),
                Prediction.of(key, source).withRisks(move.risks(planContext)));
    }
}
