package io.quorate.operations.plan.server;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import io.quorate.operations.plan.OnOneServer;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Situation;
import io.quorate.operations.plan.Step;
import io.quorate.operations.plan.Step.SetSemiSync.Side;
import io.quorate.operations.plan.Step.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Switches one side of semi-sync on a server. The acknowledging side takes effect when the I/O thread connects anew, so
 * one that runs is restarted.
 */
public record SwitchSemiSync(InstanceKey key, Side side, boolean on) implements Operation {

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
    public List<InstanceKey> named() {
        return List.of(key);
    }

    @Override
    public boolean isAllowedInMaintenance() {
        return true;
    }

    @Override
    public Planned plan(Situation situation) {
        return situation.live(key).plan(this::change);
    }

    private Planned change(Instance instance) {
        boolean isSo = instance.semiSync().isAvailable()
                && (side == Side.SOURCE
                        ? instance.semiSync().sourceEnabled() == on
                        : instance.semiSync().replicaEnabled() == on);
        if (isSo) {
            return OnOneServer.nothing();
        }
        List<Step> steps = new ArrayList<>();
        steps.add(new Step.SetSemiSync(key, side, on));
        Optional<ReplicationChannel> fetching =
                instance.channel().filter(c -> side == Side.REPLICA && c.ioThread() != ThreadState.STOPPED);
        List<Step> restart = new ArrayList<>();
        fetching.ifPresent(channel -> {
            steps.add(new Step.StopReplication(key, channel.name(), Threads.IO));
            restart.add(new Step.StartReplication(key, channel.name(), Threads.IO));
        });
        steps.addAll(restart);
        return OnOneServer.risking(
                OnOneServer.ready("Switch semi-sync on " + key, key, steps, restart),
                instance.semiSync().isAvailable()
                        ? List.of()
                        : List.of(key + " has not loaded both semi-sync plugins: this fails without the "
                                + (side == Side.SOURCE ? "source" : "replica") + " plugin"));
    }
}
