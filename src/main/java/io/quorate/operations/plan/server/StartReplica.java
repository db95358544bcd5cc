package io.quorate.operations.plan.server;

import io.quorate.model.InstanceKey;
import io.quorate.model.ThreadState;
import io.quorate.model.Topology;
import io.quorate.operations.plan.Concern;
import io.quorate.operations.plan.OnOneServer;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Replica;
import io.quorate.operations.plan.Situation;
import io.quorate.operations.plan.Step;
import io.quorate.operations.plan.Step.Threads;
import io.quorate.operations.plan.move.RelayLogLoss;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts both threads of a replica and sees them run, with semi-sync as its priority asks for.
 *
 * @param isRestart whether they are stopped first
 */
public record StartReplica(InstanceKey key, boolean isRestart) implements Operation {

    @Override
    public String name() {
        return isRestart ? "restart-replica" : "start-replica";
    }

    @Override
    public String describe() {
        return (isRestart ? "restart" : "start") + " replication on " + key;
    }

    @Override
    public List<InstanceKey> named() {
        return List.of(key);
    }

    @Override
    public Concern concern(Topology known) {
        return Concern.changing(named()).lookingAt(SemiSyncAtStart.looksAt(known, key));
    }

    @Override
    public boolean isAllowedInMaintenance() {
        return true;
    }

    @Override
    public Planned plan(Situation situation) {
        return situation
                .replica(key)
                .unless(replica -> RelayLogLoss.ofStart(situation.topology(), replica, isRestart))
                .plan(replica -> start(replica, situation));
    }

    private Planned start(Replica replica, Situation situation) {
        SemiSyncAtStart semiSync = SemiSyncAtStart.of(replica, situation);
        String channel = replica.channel().name();
        List<Step> steps = new ArrayList<>();
        boolean runs = replica.channel().ioThread() != ThreadState.STOPPED;
        if (isRestart) {
            steps.add(replica.stop());
        } else if (runs && !semiSync.steps().isEmpty()) {
            steps.add(new Step.StopReplication(key, channel, Threads.IO));
        }
        steps.addAll(semiSync.steps());
        steps.add(new Step.StartReplication(key, channel, Threads.BOTH));
        steps.add(Step.AwaitReplicating.onTrial(key, channel, situation.policy().patience()));
        List<Step> otherwise = isRestart || runs ? replica.restart() : List.of();
        return OnOneServer.risking(
                OnOneServer.ready((isRestart ? "Restart" : "Start") + " replication on " + key, key, steps, otherwise),
                semiSync.risks());
    }
}
