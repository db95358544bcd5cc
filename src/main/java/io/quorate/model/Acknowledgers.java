package io.quorate.model;

import java.util.Collection;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The replicas that may hold the commits that a primary has acknowledged to its clients. An entry of that
 * primary.
 *
 * <p>Every acknowledged commit was received by at least {@code count} of the {@code servers}. To keep that true, add a
 * server or lower the count <em>before</em> changing the servers. Remove a server or raise the count only
 * <em>after</em> enough of the remaining servers have received all earlier commits.
 *
 * @param servers may contain too many servers, but never too few
 * @param count 0 while there is no guarantee: semi-sync is being enabled, was lost in a restart, or was disabled because
 *     no replica was left
 * @param requiredCount the highest count that has been in force, or 0. If the policy blocks writes, the primary is
 *     made to wait for this many replicas even while they are missing.
 */
public record Acknowledgers(SortedSet<InstanceKey> servers, int count, int requiredCount) implements RecordEntry {

    public static final String TAG = "acknowledgers";

    public static final Acknowledgers NONE = new Acknowledgers(new TreeSet<>(), 0, 0);

    public Acknowledgers {
        servers = Collections.unmodifiableSortedSet(new TreeSet<>(servers));
    }

    /** Creates a record whose guarantee is in force, unless the count is 0. */
    public static Acknowledgers of(Collection<InstanceKey> servers, int count) {
        return new Acknowledgers(new TreeSet<>(servers), count, count);
    }

    /** The record of this primary as of the topology's publication, which can lag behind the replicated state. */
    public static Optional<Acknowledgers> of(Member primary) {
        return primary.record().get(Acknowledgers.class);
    }

    public boolean isGuaranteed() {
        return count > 0;
    }

    public Acknowledgers plus(Collection<InstanceKey> moreServers) {
        SortedSet<InstanceKey> allServers = new TreeSet<>(servers);
        allServers.addAll(moreServers);
        return new Acknowledgers(allServers, count, requiredCount);
    }

    /** Lowers the count, but not {@link #requiredCount}. */
    public Acknowledgers withCountAtMost(int limit) {
        return new Acknowledgers(servers, Math.min(count, limit), requiredCount);
    }
}
