package io.quorate.control.act.recovery.run.semisync;

import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Allows one {@link SemiSyncExecutor} for each source at a time, and delays changes that failed. Thread-safe. */
public final class SemiSyncSchedule {

    static final Duration FIRST_RETRY_DELAY = Duration.ofSeconds(2);

    private static final Duration PAUSE_BETWEEN_ACTIONS = Duration.ofMillis(500);
    private static final Duration MAX_RETRY_DELAY = Duration.ofSeconds(32);

    /** Long, because a replica that only Quorate cannot reach just connects again. */
    private static final Duration DISCONNECT_INTERVAL = Duration.ofMinutes(2);

    private static final int MAX_RUNNING_ACTIONS = 32;

    private record Failure(Instant retryAt, Duration delay) {}

    /** {@link Instant#MAX} while an action is running. */
    private final Map<InstanceKey, Instant> nextStartByPrimary = new HashMap<>();

    private final Map<InstanceKey, Failure> failures = new HashMap<>();

    private final Map<InstanceKey, Instant> disconnectTimes = new HashMap<>();

    /**
     * @param canWait refuses the start while many actions are running. Hundreds at once, as after the discovery of a
     *     fleet, would exceed their timeouts and mistake healthy replicas for failed ones.
     */
    public synchronized boolean tryStart(InstanceKey primary, boolean canWait, Instant now) {
        nextStartByPrimary.values().removeIf(now::isAfter);
        if (canWait && Collections.frequency(nextStartByPrimary.values(), Instant.MAX) >= MAX_RUNNING_ACTIONS) {
            return false;
        }
        return nextStartByPrimary.putIfAbsent(primary, Instant.MAX) == null;
    }

    public synchronized void end(InstanceKey primary, Instant now) {
        nextStartByPrimary.put(primary, now.plus(PAUSE_BETWEEN_ACTIONS));
    }

    /** Records a failed change, and returns the time until the next attempt. It doubles while changes keep failing. */
    synchronized Duration postpone(InstanceKey server, Instant now) {
        failures.values().removeIf(failure -> now.isAfter(failure.retryAt().plus(MAX_RETRY_DELAY)));
        Failure previous = failures.get(server);
        Duration delay = previous == null ? FIRST_RETRY_DELAY : previous.delay().multipliedBy(2);
        Duration limitedDelay = delay.compareTo(MAX_RETRY_DELAY) > 0 ? MAX_RETRY_DELAY : delay;
        failures.put(server, new Failure(now.plus(limitedDelay), limitedDelay));
        return limitedDelay;
    }

    synchronized void recordDisconnect(InstanceKey replica, Instant now) {
        disconnectTimes.put(replica, now);
    }

    synchronized Map<InstanceKey, Instant> recentDisconnects(Instant now) {
        disconnectTimes.values().removeIf(now.minus(DISCONNECT_INTERVAL)::isAfter);
        return Map.copyOf(disconnectTimes);
    }

    synchronized Set<InstanceKey> postponedServers(Instant now) {
        return failures.entrySet().stream()
                .filter(entry -> now.isBefore(entry.getValue().retryAt()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }
}
