package io.quorate.model.gtid;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The state of one MariaDB replication domain.
 *
 * @param lastGtids the last GTID of each server ID, by ascending sequence number; never empty. The final element is the
 *     domain's position.
 */
record MariaDbDomain(@JsonProperty("heads") List<MariaDbGtid> lastGtids) {

    MariaDbDomain {
        lastGtids = List.copyOf(lastGtids);
    }

    /** Keeps the highest sequence of each server id. */
    static MariaDbDomain of(Collection<MariaDbGtid> gtids) {
        TreeMap<Long, MariaDbGtid> highestByServerId = new TreeMap<>();
        for (MariaDbGtid gtid : gtids) {
            highestByServerId.merge(gtid.server(), gtid, (a, b) -> a.sequence() >= b.sequence() ? a : b);
        }
        return new MariaDbDomain(highestByServerId.values().stream().sorted().toList());
    }

    MariaDbGtid last() {
        return lastGtids.get(lastGtids.size() - 1);
    }

    /** See {@link MariaDbGtidSet#contains(GtidSet)} for the rule. */
    boolean contains(MariaDbGtid gtid) {
        return lastOf(gtid.server())
                .map(ownGtid -> ownGtid.sequence() >= gtid.sequence())
                .orElse(last().sequence() > gtid.sequence());
    }

    MariaDbDomain union(MariaDbDomain other) {
        return of(Stream.concat(lastGtids.stream(), other.lastGtids.stream()).toList());
    }

    /** Estimates how many of this domain's transactions {@code other} lacks. */
    long countBeyond(MariaDbDomain other) {
        boolean contained = lastGtids.stream().allMatch(other::contains);
        // If the histories have diverged, the point of divergence is unknown, but at least one transaction differs.
        return contained ? 0 : Math.max(1, last().sequence() - other.last().sequence());
    }

    Optional<MariaDbGtid> lastOf(long serverId) {
        return lastGtids.stream().filter(gtid -> gtid.server() == serverId).findFirst();
    }
}
