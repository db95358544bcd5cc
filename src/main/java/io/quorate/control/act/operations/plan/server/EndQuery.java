package io.quorate.control.act.operations.plan.server;

import io.quorate.control.act.operations.plan.ClientStep;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.control.act.operations.plan.SingleServerPlans;
import io.quorate.model.InstanceKey;
import java.util.List;

/** Kills a connection's current statement but not the connection. */
public record EndQuery(InstanceKey key, long connectionId) implements SingleServerOperation {

    @Override
    public String name() {
        return "kill-query";
    }

    @Override
    public String describe() {
        return "kill the query of connection " + connectionId + " on " + key;
    }

    @Override
    public boolean isAllowedInMaintenance() {
        return true;
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        if (connectionId <= 0) {
            return PlanningResult.Refusal.of(
                    RefusalCode.BAD_ARGUMENT, "The connection ID must be greater than 0, but is " + connectionId);
        }
        return planContext
                .requireReachable(key)
                .plan(instance -> SingleServerPlans.withRisks(
                        SingleServerPlans.ready(
                                "Kill a query on " + key, key, new ClientStep.KillQuery(key, connectionId)),
                        List.of("The statement that connection " + connectionId
                                + " is running at that moment is killed; check it with SHOW PROCESSLIST on " + key)));
    }
}
