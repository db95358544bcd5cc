package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.Prediction;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.model.InstanceKey;

/** Moves a replica below any server, using only Pseudo-GTID. */
public record Match(InstanceKey replica, InstanceKey below) implements SingleMove {

    @Override
    public String name() {
        return "match-below";
    }

    @Override
    public String describe() {
        return "match " + replica + " below " + below;
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext
                .requireReplica(replica)
                .then(probedReplica -> planContext
                        .requireReachable(below)
                        .then(source -> PseudoGtidMove.check(planContext, probedReplica, source)))
                .plan(move -> buildPlan(move, planContext));
    }

    static PlanningResult buildPlan(PseudoGtidMove move, PlanContext planContext) {
        InstanceKey key = move.replica().key();
        InstanceKey source = move.source().key();
        return new PlanningResult.Ready(
                Plan.of(Stage.of("Place " + key + " below " + source, move.steps(planContext, FailurePolicy.ABORT))),
                Prediction.of(key, source).withRisks(move.risks(planContext)));
    }
}
