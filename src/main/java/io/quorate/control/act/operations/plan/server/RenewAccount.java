package io.quorate.control.act.operations.plan.server;

import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.ChannelStep;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.control.act.operations.plan.SingleServerPlans;
import io.quorate.model.InstanceKey;
import java.util.Optional;

/** Sets a stopped replica's replication account from the credentials stored on that server. */
public record RenewAccount(InstanceKey key) implements SingleServerOperation {

    @Override
    public String name() {
        return "change-master-credentials";
    }

    @Override
    public String describe() {
        return "renew the replication account of " + key;
    }

    @Override
    public boolean isAllowedInMaintenance() {
        return true;
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext.requireReplica(key).check(this::checkStopped).plan(this::renew);
    }

    private Optional<Refusal> checkStopped(Replica replica) {
        return replica.runningThreads()
                .map(threads -> new Refusal(
                                RefusalCode.WRONG_STATE,
                                "Replication is running on " + key,
                                "stop it first with stop-replica")
                        .because(Cause.REPLICATION_RUNNING.of(key)));
    }

    private PlanningResult renew(Replica replica) {
        return SingleServerPlans.ready(
                "Renew the account of " + key,
                key,
                new ChannelStep.RenewAccount(key, replica.channel().name()));
    }
}
