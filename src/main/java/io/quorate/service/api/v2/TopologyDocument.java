package io.quorate.service.api.v2;

import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.TopologySnapshot.Placement;
import io.quorate.service.api.TopologySnapshotText;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

@ApiDoc("The tree of one cluster.")
public record TopologyDocument(
        @ApiDoc("The current cluster name.") String cluster,

        @ApiDoc("The time of the snapshot; null for the live topology.")
        Optional<Instant> recordedAt,

        @ApiDoc("The tree as text, a line for each server.") List<String> lines,
        @ApiDoc("The replication links, ordered by server.") List<Link> links) {

    @ApiDoc("A server and its source.")
    public record Link(
            String instance,
            @ApiDoc("Null for a primary.") Optional<String> source,
            int depth,

            @ApiDoc("Null in a snapshot, which records neither reachability nor replication state.")
            Optional<Boolean> isReachable,

            @ApiDoc("Null for a server that is not a replica or was never reached.")
            Optional<Boolean> isReplicating) {

        static Link of(Member member) {
            return new Link(
                    member.key().toString(),
                    member.observation().upstream().map(InstanceKey::toString),
                    member.depth(),
                    Optional.of(member.isLastCheckValid()),
                    member.instance().filter(i -> i.isReplica()).map(i -> i.isReplicating()));
        }
    }

    public static TopologyDocument of(ClusterView cluster, List<String> lines) {
        return new TopologyDocument(
                cluster.name(),
                Optional.empty(),
                lines,
                cluster.topology().members().stream().map(Link::of).toList());
    }

    /** @param servers the cluster's servers at the time of the snapshot */
    public static TopologyDocument ofSnapshot(String cluster, Instant recordedAt, List<Placement> servers) {
        TopologySnapshotText text = new TopologySnapshotText(servers);
        Map<InstanceKey, Integer> depths = text.depths();
        return new TopologyDocument(
                cluster,
                Optional.of(recordedAt),
                text.tree().lines().toList(),
                servers.stream()
                        .sorted(Comparator.comparing(Placement::key))
                        .map(server -> new Link(
                                server.key().toString(),
                                server.source().map(InstanceKey::toString),
                                depths.getOrDefault(server.key(), 0),
                                Optional.empty(),
                                Optional.empty()))
                        .toList());
    }
}
