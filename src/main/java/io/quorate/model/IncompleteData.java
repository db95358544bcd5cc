package io.quorate.model;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Finds replicas that lack rows although their GTID set looks complete. A replication or binlog filter drops rows but
 * keeps the transaction's GTID, on the filtered server and on every server that replicates from it. Skipped
 * transactions are the other cause; see {@link ReplicationGap}.
 */
public final class IncompleteData {

    /**
     * The name of the tag that marks a server which once had a filter or a gap. The tag is needed because removing the
     * cause does not bring the missing rows back.
     */
    public static final String TAG = ReplicationGap.TAG;

    /** The value of the tag for a server on which a filter was seen. */
    public static final String FILTERED = "filtered";

    private IncompleteData() {}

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
        // The tag means that the replica lacks some of the primary's rows. Ignore it if the source is an intermediate
        // source with the same tag, because that source may lack the same rows.
        Optional<String> tag = Optional.ofNullable(replica.annotations().tags().get(TAG))
                .filter(value -> ReplicationGap.fromTag(replica.annotations()).isEmpty())
                .filter(value ->
                        !isIntermediate(source) || !source.annotations().tags().containsKey(TAG));
        return describeFilterBetween(replica, source, topology)
                .or(() -> describeBinlogFilter(replica, source))
                .or(() -> tag.map(IncompleteData::describeTag));
    }

    /** Whether the server's tag has a value that Quorate does not write. */
    public static boolean isMarkedByOperator(Member server) {
        String value = server.annotations().tags().get(TAG);
        return value != null
                && !value.equals(FILTERED)
                && ReplicationGap.fromTagValue(value).isEmpty();
    }

    private static boolean isIntermediate(Member source) {
        return source.depth() > 0 && !source.isCoPrimary();
    }

    private static String describeTag(String value) {
        String cause = value.equals(FILTERED)
                ? "it had a replication or binlog filter earlier"
                : "it is marked as " + (value.isEmpty() ? "incomplete" : "'" + value + "'");
        return cause + "; restore its data, then remove its tag " + TAG;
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
