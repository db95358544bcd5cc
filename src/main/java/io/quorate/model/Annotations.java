package io.quorate.model;

import java.time.Instant;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The metadata that operators and recoveries have set on a server and its cluster. It comes from the replicated state,
 * so all nodes agree on it.
 *
 * @param downtime the server's latest downtime, which may have ended. Unlike a cluster downtime, it also affects which
 *     replicas a takeover or recovery selects and moves.
 * @param clusterDowntime the cluster's latest downtime, which may have ended
 * @param maintenance the latest maintenance, which may have ended
 * @param registeredRule a registered promotion rule that has not expired
 * @param tagTexts the tags that no entry of the record shows, above all the operators'. Decisions read {@code record}
 * @param advertisedHost the host name that replicas should use for this server; empty to use the host of the server's
 *     key
 * @param losslessEnd present for a failed lossless primary that has not rejoined
 * @param mayReissueGtids whether a {@link Discard} bars the server from promotion
 */
public record Annotations(
        Optional<Downtime> downtime,
        Optional<ClusterDowntime> clusterDowntime,
        Optional<Maintenance> maintenance,
        Optional<PromotionRule> registeredRule,
        SortedMap<String, String> tagTexts,
        ServerRecord record,
        String advertisedHost,
        Optional<LosslessEnd> losslessEnd,
        boolean mayReissueGtids) {

    public static final Annotations NONE = new Annotations(
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            new TreeMap<>(),
            ServerRecord.EMPTY,
            "",
            Optional.empty(),
            /* mayReissueGtids= */ false);

    public Annotations {
        tagTexts = Collections.unmodifiableSortedMap(new TreeMap<>(tagTexts));
    }

    /** @param entry empty to remove the entry */
    public <T extends RecordEntry> Annotations with(Class<T> type, Optional<T> entry) {
        ServerRecord changed = entry.map(record::with).orElseGet(() -> record.without(type));
        return new Annotations(
                downtime,
                clusterDowntime,
                maintenance,
                registeredRule,
                tagTexts,
                changed,
                advertisedHost,
                losslessEnd,
                mayReissueGtids);
    }

    /** The server's own active downtime, or else its cluster's. */
    public Optional<Downtime> downtimeAt(Instant now, InstanceKey server) {
        return ownDowntimeAt(now).or(() -> clusterDowntimeAt(now).map(d -> d.forServer(server)));
    }

    public Optional<Downtime> ownDowntimeAt(Instant now) {
        return downtime.filter(d -> d.isActiveAt(now));
    }

    public Optional<ClusterDowntime> clusterDowntimeAt(Instant now) {
        return clusterDowntime.filter(d -> d.isActiveAt(now));
    }

    /** Unlike {@link #isInMaintenanceAt}, ignores an operation's lock. */
    public boolean isInOperatorMaintenanceAt(Instant now) {
        return maintenance.filter(m -> m.isActiveAt(now) && !m.isLock()).isPresent();
    }

    public boolean isInMaintenanceAt(Instant now) {
        return maintenance.map(m -> m.isActiveAt(now)).orElse(false);
    }
}
