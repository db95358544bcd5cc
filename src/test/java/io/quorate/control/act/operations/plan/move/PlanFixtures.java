package io.quorate.control.act.operations.plan.move;

import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.recovery.plan.failover.FailoverRanking;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topologies;

/** Helpers that plan an operation on a topology given as text. */
public final class PlanFixtures {

    private PlanFixtures() {}

    public static InstanceKey key(String name) {
        return Topologies.key(name);
    }

    static PlanContext context(String topologyText) {
        return new PlanContext(
                Topologies.parse(topologyText),
                OperationPolicy.DEFAULTS.withRanking(FailoverRanking.of(OperationPolicy.DEFAULTS)),
                Topologies.NOW);
    }

    public static PlanningResult plan(Operation operation, String topologyText) {
        return operation.plan(context(topologyText));
    }

    /** The plan as a dry run prints it. */
    public static String planText(Operation operation, String topologyText) {
        return readyPlan(operation, topologyText).plan().toString();
    }

    public static PlanningResult.Ready readyPlan(Operation operation, String topologyText) {
        return plan(operation, topologyText).fold(ready -> ready, refusal -> {
            throw new AssertionError("refused: " + refusal.message());
        });
    }

    /** Returns the refusal's code and reason, and fails if the operation is not refused. */
    public static String refusal(Operation operation, String topologyText) {
        return plan(operation, topologyText)
                .fold(
                        ready -> {
                            throw new AssertionError("expected a refusal, but got this plan:\n" + ready.plan());
                        },
                        refusal -> refusal.code().apiName() + ": " + refusal.reason());
    }
}
