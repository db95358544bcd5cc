package io.quorate.operations.plan.server;

import io.quorate.model.InstanceKey;
import io.quorate.operations.plan.PlanContext;
import io.quorate.operations.plan.PlanningResult;
import io.quorate.operations.plan.Replica;
import io.quorate.operations.plan.SingleServerOperation;
import io.quorate.operations.plan.SingleServerPlans;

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
