package io.quorate.control.diagnose.analysis;

import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Limits how often emergency actions run on a server. Immutable: the caller keeps {@link Decision#updatedThrottle}.
 * Probes and I/O thread restarts are limited separately. Probing a server as a source and probing it as a replica share
 * one limit.
 */
public final class EmergencyThrottle {

    public static final EmergencyThrottle NONE = new EmergencyThrottle(Map.of());

    /** The longest {@code minInterval} of any action. An older entry can no longer throttle anything and is dropped. */
    private static final Duration MAX_INTERVAL = Duration.ofMinutes(10);

    private static final Duration MAX_PROBE_WAIT = Duration.ofSeconds(1);

    private final Map<ActionKey, Instant> lastRunAt;

    /**
     * Identifies an action on one server.
     *
     * @param suspectSource for a restart of the I/O thread, the source whose state is in doubt; empty for a probe. The
     *     source is part of the key so that, after a failover, a restart made for the old source does not throttle a
     *     restart for the new source
     */
    private record ActionKey(InstanceKey key, Optional<InstanceKey> suspectSource) {}

    /**
     * The decision for one server.
     *
     * @param updatedThrottle the throttle to use from now on
     */
    public record Decision(boolean isAllowed, EmergencyThrottle updatedThrottle) {}

    /**
     * The decision for all targets of an action.
     *
     * @param targets the servers on which the action may run now; may be empty
     * @param updatedThrottle the throttle to use from now on
     */
    public record Selection(List<InstanceKey> targets, EmergencyThrottle updatedThrottle) {}

    private EmergencyThrottle(Map<ActionKey, Instant> lastRunAt) {
        this.lastRunAt = lastRunAt;
    }

    /** Decides whether the action may run on the server now, and if so records it as run. */
    public Decision tryAcquire(InstanceKey key, EmergencyAction action, Instant now) {
        Selection selection = select(List.of(key), action, now);
        return new Decision(!selection.targets().isEmpty(), selection.updatedThrottle());
    }

    /** Selects the targets on which the action may run now, and records it as run on them. */
    public Selection tryAcquire(EmergencyAction action, Instant now) {
        return select(action.targets(), action, now);
    }

    /**
     * Whether a probe of the server was requested moments ago, and its result has yet to arrive.
     *
     * @param lastChecked the time of the newest result that has arrived
     */
    public boolean isAwaitingProbe(InstanceKey key, Instant lastChecked, Instant now) {
        Instant requestedAt = lastRunAt.get(new ActionKey(key, Optional.empty()));
        return requestedAt != null && lastChecked.isBefore(requestedAt) && !isDue(requestedAt, MAX_PROBE_WAIT, now);
    }

    private Selection select(List<InstanceKey> keys, EmergencyAction action, Instant now) {
        Optional<InstanceKey> suspectSource = action.kind() == EmergencyAction.Kind.RESTART_REPLICA_IO_THREADS
                ? Optional.of(action.source())
                : Optional.empty();
        List<InstanceKey> allowedTargets = keys.stream()
                .filter(key -> isDue(lastRunAt.get(new ActionKey(key, suspectSource)), action.minInterval(), now))
                .toList();
        if (allowedTargets.isEmpty()) {
            return new Selection(allowedTargets, this);
        }
        Map<ActionKey, Instant> updatedRunTimes = new HashMap<>(lastRunAt);
        updatedRunTimes.values().removeIf(at -> at.plus(MAX_INTERVAL).isBefore(now));
        allowedTargets.forEach(key -> updatedRunTimes.put(new ActionKey(key, suspectSource), now));
        return new Selection(allowedTargets, new EmergencyThrottle(updatedRunTimes));
    }

    private static boolean isDue(@Nullable Instant lastRun, Duration minInterval, Instant now) {
        return lastRun == null || !lastRun.plus(minInterval).isAfter(now);
    }
}
