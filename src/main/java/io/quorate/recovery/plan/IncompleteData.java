package io.quorate.recovery.plan;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Finds replicas whose GTID set overstates their data. A filter drops rows but keeps the transaction's GTID, on the filtered
 * server and on every server below it.
 */
public final class IncompleteData {

    /** Marks a server that was seen filtered: removing the filter does not bring the rows back. */
    public static final String TAG = "incomplete-data";

    private IncompleteData() {}

    /** Why the tables or the binary log of the replica may lack rows of the source; empty when no reason is known. */
    public static Optional<String> of(Member replica, Member source, Topology topology) {
        // The tag compares a replica with the primary; an intermediate source may lack the same rows.
        boolean isTagged = replica.annotations().tags().containsKey(TAG)
                && (source.depth() == 0
                        || source.isCoPrimary()
                        || !source.annotations().tags().containsKey(TAG));
        return filterBetween(replica, source, topology)
                .or(() -> binlogFilter(replica, source))
                .or(() -> isTagged
                        ? Optional.of("it was filtered earlier; restore its data, then remove its tag " + TAG)
                        : Optional.empty());
    }

    /** The filter that keeps rows of the source from the replica now. */
    public static Optional<String> filterBetween(Member replica, Member source, Topology topology) {
        Set<InstanceKey> visited = new HashSet<>(Set.of(source.key()));
        Optional<Member> next = Optional.of(replica);
        while (next.isPresent() && visited.add(next.get().key())) {
            Member server = next.get();
            Optional<String> filter = replicationFilter(server)
                    .or(() -> server.key().equals(replica.key()) ? Optional.empty() : binlogFilter(server, source));
            if (filter.isPresent()) {
                return filter;
            }
            next = topology.sourceOf(server.key());
        }
        return Optional.empty();
    }

    private static Optional<String> replicationFilter(Member server) {
        return server.instance()
                .flatMap(Instance::channel)
                .filter(ReplicationChannel::isFiltered)
                .map(channel -> server.key() + " has replication filters");
    }

    /** The same filter as on the source drops nothing more. */
    private static Optional<String> binlogFilter(Member server, Member source) {
        String ofSource =
                source.instance().map(instance -> instance.binaryLog().filter()).orElse("");
        return server.instance()
                .map(instance -> instance.binaryLog().filter())
                .filter(filter -> !filter.isEmpty() && !filter.equals(ofSource))
                .map(filter -> server.key() + " filters its binary log with " + filter);
    }
}
