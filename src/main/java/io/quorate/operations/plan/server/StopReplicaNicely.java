package io.quorate.operations.plan.server;

import io.quorate.model.InstanceKey;
import io.quorate.operations.plan.OnOneServer;
import io.quorate.operations.plan.Operation;
import io.quorate.operations.plan.Planned;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.Replica;
import io.quorate.operations.plan.Situation;
import io.quorate.operations.plan.Step;
import io.quorate.operations.plan.Step.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Stops a replica after it has executed all that it received, so that its relay logs hold nothing more. One that is
 * delayed on purpose is not waited for.
 *
 * @param limit how long that may take; if it takes longer it fetches again as before
 */
public record StopReplicaNicely(InstanceKey key, Duration limit) implements Operation {

    /** When nobody says how long. */
    public static final Duration USUAL_LIMIT = Duration.ofMinutes(5);

    @Override
    public String name() {
        return "stop-replica-nice";
    }

    @Override
    public String describe() {
        return "stop replication on " + key + " once its relay logs are applied";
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
        return situation.replica(key).unless(this::brokenDown).plan(this::stop);
    }

    private Optional<Refusal> brokenDown(Replica replica) {
        boolean isBroken = !replica.channel().sqlThread().isRunning()
                && replica.channel().sqlError().isPresent();
        return isBroken
                ? Optional.of(new Refusal(
                        RefusalCode.WRONG_STATE,
                        "The SQL thread of " + key + " stopped with error "
                                + replica.channel().sqlError() + ": it cannot apply its relay logs",
                        "repair it first, or stop it at once with stop-replica"))
                : Optional.empty();
    }

    private Planned stop(Replica replica) {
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
        return OnOneServer.ready("Apply the relay logs and stop replication on " + key, key, steps, replica.restart());
    }
}
