package io.quorate.control.act.operations.plan.server;

import io.quorate.base.text.ShellWord;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.control.act.operations.plan.SingleServerPlans;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.Step.SetSemiSync.Side;
import io.quorate.control.act.operations.plan.Step.Threads;
import io.quorate.control.act.operations.plan.move.RelayLogLossCheck;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Enables or disables semi-sync on the source side or the replica side. A replica-side change takes effect when the I/O
 * thread connects, so a running I/O thread is restarted.
 */
public record SwitchSemiSync(InstanceKey key, Side side, boolean on) implements SingleServerOperation {

    @Override
    public String name() {
        return (on ? "enable" : "disable") + "-semi-sync-" + (side == Side.SOURCE ? "master" : "replica");
    }

    @Override
    public String describe() {
        return (on ? "enable" : "disable") + " semi-sync as " + (side == Side.SOURCE ? "source" : "replica") + " on "
                + key;
    }

    @Override
    public boolean isAllowedInMaintenance() {
        return true;
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext.requireReachable(key).plan(instance -> change(instance, planContext));
    }

    private PlanningResult change(Instance instance, PlanContext planContext) {
        boolean isAlreadySet = instance.semiSync().isAvailable()
                && (side == Side.SOURCE
                        ? instance.semiSync().sourceEnabled() == on
                        : instance.semiSync().replicaEnabled() == on);
        if (isAlreadySet) {
            return SingleServerPlans.noChange();
        }
        if (side == Side.SOURCE
                && !on
                && !instance.isReplica()
                && !instance.isReadOnly()
                && planContext.policy().blocksWrites().test(key)) {
            return new Refusal(
                    RefusalCode.WRONG_STATE,
                    "the cluster of " + key + " is lossless, so Quorate would enable semi-sync again at once",
                    "to commit without a replica, run: quorate-client policy " + ShellWord.of(key)
                            + " set onTooFewReplicas=continue");
        }
        List<Step> steps = new ArrayList<>();
        steps.add(new Step.SetSemiSync(key, side, on));
        Optional<ReplicationChannel> runningChannel =
                instance.channel().filter(c -> side == Side.REPLICA && c.ioThread() != ThreadState.STOPPED);
        List<Step> restartSteps = new ArrayList<>();
        runningChannel.ifPresent(channel -> {
            steps.add(new Step.StopReplication(key, channel.name(), Threads.IO));
            restartSteps.add(new Step.StartReplication(key, channel.name(), Threads.IO));
        });
        steps.addAll(restartSteps);
        PlanningResult plan =
                SingleServerPlans.ready("Change the semi-sync setting of " + key, key, steps, restartSteps);
        return runningChannel
                .map(channel -> RelayLogLossCheck.refuseIfDataLoss(
                        planContext.topology(), new Replica(instance, channel), steps, plan))
                .orElse(plan);
    }
}
