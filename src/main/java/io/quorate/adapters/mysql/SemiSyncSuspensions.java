package io.quorate.adapters.mysql;

import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * The times that this node's fences have suspended semi-sync, after they had disconnected the clients. A server counts these
 * together with the times that someone else has disabled it. Thread-safe.
 */
public final class SemiSyncSuspensions {

    /** Longer than any failover. */
    private static final Duration RETENTION = Duration.ofDays(1);

    private record Suspension(InstanceKey server, long stopCount) {}

    private final Map<Suspension, Instant> times = new ConcurrentHashMap<>();

    /** @param stopCount the server's {@link io.quorate.model.SemiSync#stopCount} afterwards */
    public void add(InstanceKey server, long stopCount, Instant at) {
        times.values().removeIf(at.minus(RETENTION)::isAfter);
        times.put(new Suspension(server, stopCount), at);
    }

    public Set<InstanceKey> servers() {
        return times.keySet().stream().map(Suspension::server).collect(Collectors.toSet());
    }

    /**
     * Adds this node's suspensions to a server's count, up to the first stop that someone else has caused.
     *
     * @param countedAt excludes earlier suspensions, because a restart resets the count
     */
    public long addedTo(InstanceKey server, long stopCount, Instant countedAt) {
        long count = stopCount;
        while (times.getOrDefault(new Suspension(server, count + 1), Instant.MIN)
                .isAfter(countedAt)) {
            count++;
        }
        return count;
    }
}
