package io.quorate.control.diagnose.supervision;

import io.quorate.consensus.statemachine.ClusterRegistry;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.ServerStatuses;
import io.quorate.control.diagnose.analysis.ClusterContext;
import io.quorate.model.InstanceKey;
import io.quorate.model.LastKnownServer;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Collects what the analysis needs to know about a cluster's servers that are outside the given topology. */
final class ClusterContexts {

    private ClusterContexts() {}

    /** @param findMember finds a server in any topology */
    static ClusterContext of(
            Topology topology, ReplicatedState state, Function<InstanceKey, Optional<Member>> findMember) {
        Set<InstanceKey> linkedServers = recordedMembersOutside(topology, state.clusters());
        ServerStatuses statuses = state.serverStatuses();
        if (!statuses.byKey().isEmpty()) {
            serversLinkedByFence(topology, statuses).forEach(linkedServers::add);
        }
        List<Member> membersInOtherTopologies = new ArrayList<>();
        for (InstanceKey key : linkedServers) {
            if (topology.member(key).isEmpty()) {
                findMember.apply(key).ifPresent(membersInOtherTopologies::add);
            }
        }
        return new ClusterContext(
                membersInOtherTopologies,
                key -> Optional.ofNullable(state.fleet().lastKnown().get(key)).map(LastKnownServer::identity));
    }

    /**
     * The recorded members of the cluster that are not in this topology. Leaves out servers that have become the
     * primary of a cluster with another ID.
     */
    private static Set<InstanceKey> recordedMembersOutside(Topology topology, ClusterRegistry clusters) {
        Set<InstanceKey> outside = new LinkedHashSet<>();
        clusters.findByNameOrMember(topology.name()).ifPresent(cluster -> {
            for (InstanceKey key : cluster.members()) {
                if (topology.member(key).isEmpty()
                        && clusters.findByName(key.toString())
                                .map(ownCluster -> ownCluster.id().equals(cluster.id()))
                                .orElse(true)) {
                    outside.add(key);
                }
            }
        });
        return outside;
    }

    /**
     * The servers linked to this topology by a fence: fenced servers and the primaries that replaced them. A fenced
     * server counts as part of its successor's cluster for as long as the fence lasts.
     */
    private static Stream<InstanceKey> serversLinkedByFence(Topology topology, ServerStatuses statuses) {
        return topology.members().stream()
                .flatMap(member ->
                        Stream.concat(statuses.of(member.key()).stream(), statuses.findByPrimary(member.key())))
                .filter(status -> statuses.isFenced(status.key()))
                .flatMap(status -> Stream.of(status.key(), status.primary()));
    }
}
