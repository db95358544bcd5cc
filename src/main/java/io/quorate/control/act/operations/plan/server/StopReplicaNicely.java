package io.quorate.control.act.operations.plan.server;

import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.control.act.operations.plan.SingleServerPlans;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.Step.Threads;
import io.quorate.control.act.operations.plan.move.RelayLogLossCheck;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Stops a replica after it has applied its relay logs. A delayed replica is stopped without waiting.
 *
 * @param limit how long to wait; after a timeout, replication resumes as before
 */
public record StopReplicaNicely(InstanceKey key, Duration limit) implements SingleServerOperation {

    public static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(5);

    @Override
    public String name() {
        return "stop-replica-nice";
    }

    @Override
    public String describe() {
        return "stop replication on " + key + " once its relay logs are applied";
    }

    @Override
    public boolean isAllowedInMaintenance() {
        return true;
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext.requireReplica(key).check(this::checkNoSqlError).plan(replica -> stop(replica, planContext));
    }

    private Optional<Refusal> checkNoSqlError(Replica replica) {
        boolean isBroken = !replica.channel().sqlThread().isRunning()
                && replica.channel().sqlError().isPresent();
        return isBroken
                ? Optional.of(new Refusal(
                        RefusalCode.WRONG_STATE,
                        "The SQL thread of " + key + " stopped with error "
                                + replica.channel().sqlError() + ": it cannot apply its relay logs",
                        "fix the error first, or stop replication immediately with stop-replica"))
                : Optional.empty();
    }

    private PlanningResult stop(Replica replica, PlanContext planContext) {
        String channel = replica.channel().name();
        List<Step> steps = new ArrayList<>();
        steps.add(new Step.StopReplication(key, channel, Threads.IO));
        if (replica.channel().configuredDelay().isZero()) {
            if (!replica.channel().sqlThread().isRunning()) {
                steps.add(new Step.StartReplication(key, channel, Threads.SQL));
            }
            steps.add(new Step.AwaitRelayLogsApplied(key, channel, limit));
        }
        steps.add(new Step.StopReplication(key, channel, Threads.BOTH));
        PlanningResult plan = SingleServerPlans.ready(
                "Apply the relay logs and stop replication on " + key, key, steps, replica.restartSteps());
        return RelayLogLossCheck.refuseIfDataLoss(planContext.topology(), replica, steps, plan);
    }
}
