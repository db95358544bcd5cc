package io.quorate.control.act.operations.plan;

import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.model.InstanceKey;
import java.util.List;

/** Builds single-stage plans that act on one server and leave the topology unchanged. */
public final class SingleServerPlans {

    private SingleServerPlans() {}

    /**
     * Builds a plan without a rollback.
     *
     * @param purpose the stage heading, such as "Stop replication on db2:3306"
     */
    public static PlanningResult.Ready ready(String purpose, InstanceKey key, Step... steps) {
        return ready(purpose, key, List.of(steps), List.of());
    }

    /**
     * Builds a plan with a rollback.
     *
     * @param rollback the steps that leave the server working after a step has failed
     */
    public static PlanningResult.Ready ready(String purpose, InstanceKey key, List<Step> steps, List<Step> rollback) {
        ServerSteps serverSteps = new ServerSteps(key, FailurePolicy.ABORT, steps, rollback);
        return new PlanningResult.Ready(Plan.of(new Stage(purpose, List.of(serverSteps))), Prediction.UNCHANGED);
    }

    /** The empty plan for a server that is already in the requested state. */
    public static PlanningResult.Ready noChange() {
        return new PlanningResult.Ready(Plan.EMPTY, Prediction.UNCHANGED);
    }

    public static PlanningResult.Ready withRisks(PlanningResult.Ready ready, List<String> risks) {
        return new PlanningResult.Ready(ready.plan(), ready.prediction().withRisks(risks));
    }
}
