package io.quorate.control.act.operations.plan.server;

import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.ChannelStep;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.control.act.operations.plan.SingleServerPlans;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.Step.Threads;
import io.quorate.control.act.operations.plan.move.RelayLogLossCheck;
import io.quorate.model.InstanceKey;
import io.quorate.model.ThreadState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Sets a replica's replication delay, and restarts any threads that had to be stopped for it. */
public record DelayReplication(InstanceKey key, Duration delay) implements SingleServerOperation {

    @Override
    public String name() {
        return "delay-replication";
    }

    @Override
    public String describe() {
        return "delay replication on " + key + " by " + delay.toSeconds() + " s";
    }

    @Override
    public boolean isAllowedInMaintenance() {
        return true;
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        if (delay.isNegative()) {
            return PlanningResult.Refusal.of(
                            RefusalCode.BAD_ARGUMENT,
                            "The delay must not be negative, but is " + delay.toSeconds() + " s")
                    .because(Cause.NEGATIVE_DELAY.of(delay.toSeconds()));
        }
        return planContext.requireReplica(key).plan(replica -> planDelay(replica, planContext));
    }

    private PlanningResult planDelay(Replica replica, PlanContext planContext) {
        if (replica.channel().configuredDelay().equals(delay)) {
            return SingleServerPlans.noChange();
        }
        Optional<Threads> stoppedThreads = threadsToStop(replica);
        String channel = replica.channel().name();
        List<Step> steps = new ArrayList<>();
        stoppedThreads.ifPresent(threads -> steps.add(new Step.StopReplication(key, channel, threads)));
        steps.add(new ChannelStep.SetDelay(key, channel, delay));
        List<Step> restartSteps = stoppedThreads
                .map(threads -> List.<Step>of(new Step.StartReplication(key, channel, threads)))
                .orElse(List.of());
        steps.addAll(restartSteps);
        PlanningResult plan = SingleServerPlans.ready("Delay replication on " + key, key, steps, restartSteps);
        return RelayLogLossCheck.refuseIfDataLoss(planContext.topology(), replica, steps, plan);
    }

    /** Changing the delay requires a stopped SQL thread on MySQL, and both threads stopped on MariaDB. */
    private static Optional<Threads> threadsToStop(Replica replica) {
        if (replica.instance().version().isMariaDb()) {
            return replica.runningThreads();
        }
        return replica.channel().sqlThread() == ThreadState.STOPPED ? Optional.empty() : Optional.of(Threads.SQL);
    }
}
