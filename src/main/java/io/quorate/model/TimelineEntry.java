package io.quorate.model;

import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;

/**
 * One event on a timeline: an audited change, a detected failure, a recovery or a planned takeover.
 *
 * @param id the ID of the audit record, detection or recovery
 * @param cluster the cluster's current alias, or its recorded alias if the cluster is no longer monitored
 * @param server the server that was changed or that failed
 * @param otherServers further servers that the event involves, such as a promoted replica
 * @param user empty if the caller was anonymous, or if Quorate acted automatically
 * @param origin the caller's address, or {@code JMX}; empty if Quorate acted automatically
 */
public record TimelineEntry(
        long id,
        Instant at,
        Kind kind,
        Optional<String> cluster,
        Optional<InstanceKey> server,
        Set<InstanceKey> otherServers,
        Optional<String> user,
        Optional<String> origin,
        String summary,
        boolean isFailure,
        Optional<String> recoveryUid) {

    /** In the order in which events with the same time occur. */
    public enum Kind {
        AUDIT,
        DETECTION,
        RECOVERY,
        TAKEOVER
    }

    /** The place of an entry in the timeline; no two entries have the same. */
    public record Position(Instant at, Kind kind, long id) {
        public static final Comparator<Position> NEWEST_FIRST = Comparator.comparing(Position::at)
                .thenComparing(Position::kind)
                .thenComparingLong(Position::id)
                .reversed();

        /** The text is the cursor of a page. */
        @Override
        public String toString() {
            return at + " " + kind + " " + id;
        }
    }

    public TimelineEntry {
        otherServers = Set.copyOf(otherServers);
    }

    public Position position() {
        return new Position(at, kind, id);
    }

    public boolean involves(InstanceKey key) {
        return server.equals(Optional.of(key)) || otherServers.contains(key);
    }
}
