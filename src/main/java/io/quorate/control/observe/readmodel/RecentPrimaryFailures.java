package io.quorate.control.observe.readmodel;

import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Notices that many primaries have stopped answering, before any of their recoveries has begun. Thread-safe. */
final class RecentPrimaryFailures {

    /** Long enough for an overloaded node to begin the recoveries, which then show the outage. */
    private static final Duration PERIOD = Duration.ofSeconds(30);

    private record Failure(Instant since, String cluster) {}

    private final int maxCount;
    private final Map<String, Failure> failuresByCluster = new ConcurrentHashMap<>();
    private final NavigableSet<Failure> newestFirst =
            new TreeSet<>(Comparator.comparing(Failure::since).reversed().thenComparing(Failure::cluster));
    private volatile Instant areManyUntil = Instant.MIN;

    /** @param maxCount more failures than this are many */
    RecentPrimaryFailures(int maxCount) {
        this.maxCount = maxCount;
    }

    boolean areMany(Instant now) {
        return now.isBefore(areManyUntil);
    }

    /** A server without replicas, such as a replaced primary, does not count. */
    void record(Topology topology) {
        for (Member root : topology.roots()) {
            Instant since = root.observation().failingSince().orElse(null);
            if (since != null && !topology.replicasOf(root.key()).isEmpty()) {
                Failure failure = new Failure(since, topology.name());
                if (!failure.equals(failuresByCluster.get(topology.name()))) {
                    replace(topology.name(), failure);
                }
                return;
            }
        }
        remove(topology.name());
    }

    void remove(String cluster) {
        if (failuresByCluster.containsKey(cluster)) {
            replace(cluster, null);
        }
    }

    private synchronized void replace(String cluster, @Nullable Failure failure) {
        Failure previous =
                failure == null ? failuresByCluster.remove(cluster) : failuresByCluster.put(cluster, failure);
        if (previous != null) {
            newestFirst.remove(previous);
        }
        if (failure != null) {
            newestFirst.add(failure);
        }
        areManyUntil = newestFirst.stream()
                .skip(maxCount)
                .findFirst()
                .map(oldest -> oldest.since().plus(PERIOD))
                .orElse(Instant.MIN);
    }
}
