package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.Prediction;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.InstanceKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Prefixes the host of a replica's source with {@code //}, so that the replica cannot connect until it is reattached.
 * With GTID positioning, the replica then fetches its unapplied transactions again.
 */
public record Detach(InstanceKey replica) implements ReplicaOperation {

    @Override
    public String name() {
        return "detach-replica-master-host";
    }

    @Override
    public String describe() {
        return "detach " + replica + " from its source";
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext
                .requireReplica(replica)
                .check(probedReplica -> Replica.checkNotGroupSecondary(probedReplica.instance()))
                .check(probedReplica -> probedReplica.source().isDetached()
                        ? Optional.of(Refusal.of(
                                        RefusalCode.WRONG_STATE,
                                        replica + " is already detached from "
                                                + probedReplica.source().reattached())
                                .because(Cause.ALREADY_DETACHED.of(replica)))
                        : Optional.empty())
                .check(probedReplica ->
                        RelayLogLossCheck.check(planContext.topology(), probedReplica, probedReplica.source()))
                .plan(this::buildPlan);
    }

    private PlanningResult buildPlan(Replica probedReplica) {
        List<Step> steps = new ArrayList<>();
        steps.add(probedReplica.stopStep());
        steps.add(new Step.DetachSource(replica, probedReplica.channel().name(), probedReplica.source()));
        steps.addAll(probedReplica.restartSteps());
        return new PlanningResult.Ready(
                Plan.of(
                        "Detach " + replica + " from " + probedReplica.source(),
                        new ServerSteps(replica, FailurePolicy.ABORT, steps, probedReplica.restartSteps())),
                Prediction.UNCHANGED
                        .withoutSource(replica)
                        .withRisks(List.of(replica + " receives nothing from " + probedReplica.source()
                                + " until it is reattached; its I/O thread eventually stops retrying")));
    }
}
