package io.quorate.control.act.recovery.plan.failover;

import io.quorate.model.Instance;
import io.quorate.model.ServerVersion;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The most common version and binlog format among the replicas. Promoting a server with a later version or a
 * higher-ranked format would lose the replicas that cannot read its log. A tie goes to the lower version and format.
 *
 * @param version a version of the most common release series
 * @param formatRank the most common {@link io.quorate.model.BinaryLog#formatRank()}
 */
record ReplicaMajority(ServerVersion version, int formatRank) {

    /**
     * Finds the majority among all replicas, because all of them should replicate from the new primary. If every
     * candidate has a later version or a higher-ranked format than that majority, finds the majority among the
     * candidates instead.
     *
     * @param replicas not empty
     * @param candidates the replicas that may be promoted
     */
    static ReplicaMajority of(List<Instance> replicas, List<Instance> candidates) {
        ReplicaMajority overallMajority = of(replicas);
        return candidates.isEmpty() || candidates.stream().anyMatch(overallMajority::isCompatibleWith)
                ? overallMajority
                : of(candidates);
    }

    private boolean isCompatibleWith(Instance candidate) {
        return !version.isOlderSeriesThan(candidate.version())
                && candidate.binaryLog().formatRank() <= formatRank;
    }

    private static ReplicaMajority of(List<Instance> replicas) {
        Comparator<ServerVersion> byReleaseSeries =
                Comparator.comparingInt(ServerVersion::major).thenComparingInt(ServerVersion::minor);
        Map<ServerVersion, Integer> versions = new TreeMap<>(byReleaseSeries);
        Map<Integer, Integer> formats = new TreeMap<>();
        for (Instance replica : replicas) {
            versions.merge(replica.version(), 1, Integer::sum);
            formats.merge(replica.binaryLog().formatRank(), 1, Integer::sum);
        }
        return new ReplicaMajority(mostFrequent(versions), mostFrequent(formats));
    }

    /** On a tie, returns the first key, which is the lowest. */
    private static <T> T mostFrequent(Map<T, Integer> counts) {
        return counts.entrySet().stream()
                .reduce((best, next) -> next.getValue() > best.getValue() ? next : best)
                .orElseThrow()
                .getKey();
    }
}
