package io.quorate.control.act.operations.plan.server;

import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.control.act.operations.plan.SingleServerPlans;
import io.quorate.model.InstanceKey;

/** Stops both threads of a replica. Transactions in progress are rolled back. */
public record StopReplica(InstanceKey key) implements SingleServerOperation {

    @Override
    public String name() {
        return "stop-replica";
    }

    @Override
    public String describe() {
        return "stop replication on " + key;
    }

    @Override
    public boolean isAllowedInMaintenance() {
        return true;
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext.requireReplica(key).plan(StopReplica::stop);
    }

    private static PlanningResult stop(Replica replica) {
        return SingleServerPlans.ready("Stop replication on " + replica.key(), replica.key(), replica.stopStep());
    }
}
