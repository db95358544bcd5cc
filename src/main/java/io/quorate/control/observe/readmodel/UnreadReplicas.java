package io.quorate.control.observe.readmodel;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The servers that another server lists as its replicas, but that no probe has ever read. The view has a topology for
 * each, because only the replica itself can say which source it has.
 */
public final class UnreadReplicas {

    private UnreadReplicas() {}

    public static Stream<Member> of(FleetView view, Member source) {
        return source.instance().stream()
                .flatMap(server -> server.replicas().stream())
                .flatMap(listed -> view.clusterOf(listed).flatMap(UnreadReplicas::unreadServerOf).stream());
    }

    /** The topology that lists this topology's only server as a replica; empty if that server has been read. */
    static Optional<ClusterView> listingTopology(FleetView view, ClusterView topology) {
        return unreadServerOf(topology)
                .map(server -> view.topologyByUnreadReplica().get(server.key()));
    }

    static Map<InstanceKey, ClusterView> index(FleetView view) {
        Map<InstanceKey, ClusterView> topologies = new HashMap<>();
        for (ClusterView topology : view.clusters()) {
            topology.topology().members().stream()
                    .flatMap(source -> of(view, source))
                    .forEach(replica -> topologies.putIfAbsent(replica.key(), topology));
        }
        return topologies;
    }

    private static Optional<Member> unreadServerOf(ClusterView topology) {
        return topology.topology()
                .primary()
                .filter(server -> topology.size() == 1
                        && server.instance().isEmpty()
                        && server.observation().failure().isPresent());
    }
}
