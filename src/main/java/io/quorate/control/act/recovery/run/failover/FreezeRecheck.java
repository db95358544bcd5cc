package io.quorate.control.act.recovery.run.failover;

import io.quorate.base.concurrent.Deadline;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.util.List;

/**
 * Checks that the replicas are still frozen after a slow catch-up or hook. A replica that restarts connects to the old primary
 * by itself, and can acknowledge commits that the candidate lacks. Its planned move would then discard them.
 */
final class FreezeRecheck {

    /** A server needs longer than this to restart. */
    private static final Duration FREEZE_VALIDITY = Duration.ofSeconds(1);

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    private final RecoveryContext context;
    private final FailoverState state;
    private final Deadline validity;

    /** Call right after the freeze. */
    FreezeRecheck(RecoveryContext context, FailoverState state) {
        this.context = context;
        this.state = state;
        this.validity = context.tasks().deadline(FREEZE_VALIDITY);
    }

    /** False if the failover must freeze the replicas and choose again. */
    boolean holds(InstanceKey candidate) {
        if (!validity.isExpired()) {
            return true;
        }
        List<InstanceKey> frozen = state.measurement.positions().keySet().stream()
                .filter(key -> !key.equals(candidate)
                        && state.freeze.stoppedReplicas().contains(key)
                        && !state.measurement.connectingReplicas().contains(key))
                .toList();
        List<InstanceKey> resumed = context.probes().probeAll(frozen, PROBE_TIMEOUT).values().stream()
                .filter(this::hasResumed)
                .map(Instance::key)
                .toList();
        resumed.forEach(key -> context.record(key + " has replicated from " + state.failure.failed()
                + " again since it was stopped; choosing again"));
        return resumed.isEmpty();
    }

    private boolean hasResumed(Instance replica) {
        ReplicaPosition frozen = state.measurement.positions().get(replica.key());
        return frozen != null
                && replica.channels().stream()
                        .filter(channel -> channel.source().equals(state.failure.failed()))
                        .anyMatch(channel -> channel.ioThread().isRunning()
                                || channel.readCoordinates()
                                        .isAfter(frozen.channel(channel).readCoordinates()));
    }
}
