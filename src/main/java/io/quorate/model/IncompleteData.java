package io.quorate.model;

import io.quorate.model.gtid.GtidSet;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * The record that a replica lacks rows although its GTID set looks complete. It is stored because removing the cause does not bring
 * the rows back. A replication or binlog filter drops rows but keeps the transaction's GTID, on the filtered server and on every
 * server that replicates from it. Skipped transactions are the other cause; see {@link ReplicationGap}.
 *
 * @param missing the transactions of a gap, or the reused GTIDs of a divergence; empty if they are unknown. Only a gap with known
 *     transactions ends without an operator
 * @param note an operator's text
 */
public record IncompleteData(Cause cause, Optional<GtidSet> missing, String note) implements RecordEntry {

    public static final String TAG = "incomplete-data";

    /** A larger set is not stored. */
    private static final int MAX_GTIDS_LENGTH = 196;

    /** The constant names are stored. */
    public enum Cause {
        GAP,
        DIVERGED,
        UNSYNCED,
        FILTERED,
        OPERATOR
    }

    public static IncompleteData of(Cause cause) {
        return new IncompleteData(cause, Optional.empty(), "");
    }

    public static IncompleteData of(ReplicationGap gap) {
        return switch (gap.kind()) {
            case DIVERGED -> of(Cause.DIVERGED);
            case UNSYNCED -> of(Cause.UNSYNCED);
            default ->
                new IncompleteData(
                        Cause.GAP,
                        Optional.of(gap.missing())
                                .filter(gtids ->
                                        !gtids.isEmpty() && gtids.toLine().length() <= MAX_GTIDS_LENGTH),
                        "");
        };
    }

    /** Empty if the cause is a filter or an operator's mark. */
    public Optional<ReplicationGap> gap() {
        return switch (cause) {
            case GAP ->
                Optional.of(missing.map(gtids -> new ReplicationGap(ReplicationGap.Kind.SKIPPED, gtids))
                        .orElseGet(ReplicationGap::withUnknownTransactions));
            case DIVERGED -> Optional.of(ReplicationGap.diverged());
            case UNSYNCED -> Optional.of(ReplicationGap.unsynced());
            case FILTERED, OPERATOR -> Optional.empty();
        };
    }

    public static Optional<ReplicationGap> recordedGap(Member server) {
        return server.record().get(IncompleteData.class).flatMap(IncompleteData::gap);
    }

    /** Why the tables or the binary log of the replica may lack rows of the source; empty when no reason is known. */
    public static Optional<String> describeMissingRows(Member replica, Member source, Topology topology) {
        return ReplicationGaps.of(replica, topology)
                .filter(gap -> gap.isPermanent() && !isIntermediateWithPermanentGap(source, topology))
                .map(ReplicationGap::describe)
                .or(() -> describeFilteredRows(replica, source, topology));
    }

    /**
     * Whether the source is an intermediate source that permanently lacks transactions. In that case, gaps on its
     * replicas are ignored, because the replicas may have inherited them from the source.
     */
    public static boolean isIntermediateWithPermanentGap(Member source, Topology topology) {
        return isIntermediate(source)
                && ReplicationGaps.of(source, topology)
                        .filter(ReplicationGap::isPermanent)
                        .isPresent();
    }

    /**
     * Why the replica may lack rows because of a current or earlier filter, ignoring skipped transactions. These are
     * the reasons that {@code AllowFilteredPromotion} tolerates.
     */
    public static Optional<String> describeFilteredRows(Member replica, Member source, Topology topology) {
        // The entry means that the replica lacks some of the primary's rows. An intermediate source with such an entry
        // may lack the same rows.
        Optional<IncompleteData> recorded = replica.record()
                .get(IncompleteData.class)
                .filter(entry -> entry.gap().isEmpty()
                        && !(isIntermediate(source) && source.record().has(IncompleteData.class)));
        return describeFilterBetween(replica, source, topology)
                .or(() -> describeBinlogFilter(replica, source))
                .or(() -> recorded.map(IncompleteData::describe));
    }

    public static boolean isMarkedByOperator(Member server) {
        return server.record()
                .get(IncompleteData.class)
                .filter(entry -> entry.cause == Cause.OPERATOR)
                .isPresent();
    }

    private static boolean isIntermediate(Member source) {
        return source.depth() > 0 && !source.isCoPrimary();
    }

    private String describe() {
        String reason = cause == Cause.FILTERED
                ? "it had a replication or binlog filter earlier"
                : "it is marked as " + (note.isEmpty() ? "incomplete" : "'" + note + "'");
        return reason + "; restore its data, then remove its tag " + TAG;
    }

    /** Describes a filter that currently keeps the source's rows from reaching the replica. */
    public static Optional<String> describeFilterBetween(Member replica, Member source, Topology topology) {
        Set<InstanceKey> visited = new HashSet<>(Set.of(source.key()));
        Optional<Member> nextServer = Optional.of(replica);
        while (nextServer.isPresent() && visited.add(nextServer.get().key())) {
            Member server = nextServer.get();
            Optional<String> filter = describeReplicationFilter(server)
                    .or(() -> server.key().equals(replica.key())
                            ? Optional.empty()
                            : describeBinlogFilter(server, source));
            if (filter.isPresent()) {
                return filter;
            }
            nextServer = topology.sourceOf(server.key());
        }
        return Optional.empty();
    }

    private static Optional<String> describeReplicationFilter(Member server) {
        return server.channel()
                .filter(ReplicationChannel::isFiltered)
                .map(channel -> server.key() + " has replication filters");
    }

    /**
     * Describes the server's binlog filter. A filter equal to the source's is ignored, because it drops no further
     * rows.
     */
    private static Optional<String> describeBinlogFilter(Member server, Member source) {
        String sourceFilter =
                source.instance().map(instance -> instance.binaryLog().filter()).orElse("");
        return server.instance()
                .map(instance -> instance.binaryLog().filter())
                .filter(filter -> !filter.isEmpty() && !filter.equals(sourceFilter))
                .map(filter -> server.key() + " filters its binary log with " + filter);
    }
}
