package io.quorate.control.observe.readmodel;

import io.quorate.consensus.statemachine.ServerStatuses;
import io.quorate.model.Downtime;
import io.quorate.model.GroupMembership;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LastKnownServer;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Assigns former primaries and lost replicas to their clusters. The view lists such a server as a topology of its own,
 * because the server does not replicate from the current primary.
 */
public final class LeftBehindServers {

    /**
     * A server that a recovery left behind.
     *
     * @param status empty for a replica that stayed below such a server, and after a fence was released
     * @param since when the recovery left the server behind; empty if that is not known
     * @param isReplaced whether another server now answers at its address
     */
    public record Server(
            Member member,
            Optional<ServerStatus> status,
            boolean wasPrimary,
            Optional<Instant> since,
            boolean isReplaced) {}

    private LeftBehindServers() {}

    /** The cluster to which this topology belongs; empty if the topology is a cluster of its own. */
    public static Optional<ClusterView> owningCluster(FleetView view, ClusterView topology) {
        return topology.leftBehindStatus()
                .flatMap(status -> view.clusterOf(status.primary()))
                .filter(cluster -> cluster.leftBehindStatus().isEmpty())
                .or(() -> groupOfDeadMember(view, topology))
                .or(() -> UnreadReplicas.listingTopology(view, topology)
                        .map(source -> owningCluster(view, source).orElse(source)));
    }

    /**
     * The cluster in which a replication group has elected another primary than this unreachable server. A server
     * that still has asynchronous replicas stays separate, because their recovery needs its topology.
     */
    private static Optional<ClusterView> groupOfDeadMember(FleetView view, ClusterView topology) {
        return topology.topology()
                .primary()
                .filter(root -> mayBeDeadGroupMember(topology) && !root.isLastCheckValid())
                .flatMap(LeftBehindServers::singlePrimaryGroup)
                .flatMap(group -> group.members().stream()
                        .flatMap(member -> view.clusterOf(member).stream())
                        .filter(cluster -> cluster.topology()
                                .primary()
                                .filter(Member::isLastCheckValid)
                                .flatMap(LeftBehindServers::singlePrimaryGroup)
                                .filter(other ->
                                        other.isPrimary() && other.groupName().equals(group.groupName()))
                                .isPresent())
                        .findFirst());
    }

    /** Whether the topology is a single member of a replication group, so that probes decide its owning cluster. */
    public static boolean mayBeDeadGroupMember(ClusterView topology) {
        return topology.size() == 1
                && topology.id().isEmpty()
                && topology.topology()
                        .primary()
                        .flatMap(LeftBehindServers::singlePrimaryGroup)
                        .isPresent();
    }

    private static Optional<GroupMembership> singlePrimaryGroup(Member server) {
        return server.instance().flatMap(Instance::group).filter(GroupMembership::isSinglePrimary);
    }

    /** The view's clusters, without the topologies that belong to another cluster. */
    public static List<ClusterView> clusters(FleetView view) {
        return view.clusters().stream()
                .filter(cluster -> owningCluster(view, cluster).isEmpty())
                .toList();
    }

    /**
     * The left-behind servers of a cluster.
     *
     * @param statuses the view's statuses, which the caller should keep because they can be costly to derive
     */
    public static List<Server> of(FleetView view, ServerStatuses statuses, ClusterView cluster, Instant now) {
        Map<InstanceKey, Server> servers = new TreeMap<>();
        Consumer<Member> add = member -> servers.put(member.key(), describe(view, statuses, member, now));
        for (Member member : cluster.topology().members()) {
            statuses.findByPrimary(member.key())
                    .filter(ServerStatus::isLeftBehind)
                    .forEach(status -> {
                        view.cluster(status.key().toString())
                                .filter(topology ->
                                        owningCluster(view, topology).isPresent())
                                .ifPresent(topology -> topology.topology().members().stream()
                                        .filter(server ->
                                                cluster.member(server.key()).isEmpty())
                                        .forEach(add));
                        // A former co-primary stays in the topology, as the source of its successor.
                        cluster.member(status.key())
                                .filter(server -> status.isFenced() && (server.depth() == 0 || server.isCoPrimary()))
                                .ifPresent(add);
                    });
        }
        cluster.topology()
                .primary()
                .filter(root -> cluster.leftBehindStatus().isPresent() || isReleasedAndDown(statuses, root, now))
                .ifPresent(add);
        if (cluster.topology()
                .primary()
                .flatMap(LeftBehindServers::singlePrimaryGroup)
                .isPresent()) {
            view.clusters().stream()
                    .filter(other -> groupOfDeadMember(view, other)
                            .filter(owner -> owner.name().equals(cluster.name()))
                            .isPresent())
                    .forEach(other -> other.topology().members().forEach(add));
        }
        return List.copyOf(servers.values());
    }

    /** Whether the server is a former primary that is still down, and that no longer has a fence. */
    private static boolean isReleasedAndDown(ServerStatuses statuses, Member root, Instant now) {
        return !root.isLastCheckValid()
                && recoveryDowntime(root, now).isPresent()
                && statuses.of(root.key())
                        .filter(status -> status.primary().equals(root.key()))
                        .isEmpty();
    }

    private static Optional<Downtime> recoveryDowntime(Member member, Instant now) {
        return member.annotations().ownDowntimeAt(now).filter(Downtime::isLostInRecovery);
    }

    private static Server describe(FleetView view, ServerStatuses statuses, Member member, Instant now) {
        Optional<ServerStatus> status = statuses.of(member.key()).filter(ServerStatus::isLeftBehind);
        Optional<Instant> since = status.map(found -> view.state()
                        .recoveries()
                        .recovery(found.recoveryUid())
                        .map(RecoveryRecord::startedAt)
                        .orElse(found.since()))
                .or(() -> recoveryDowntime(member, now).map(Downtime::begins));
        boolean wasPrimary = status.filter(found ->
                        found.role() == ServerStatus.Role.PRIMARY || found.role() == ServerStatus.Role.CO_PRIMARY)
                .isPresent();
        LastKnownServer recorded = view.state().fleet().lastKnown().get(member.key());
        boolean isReplaced = status.isPresent()
                && recorded != null
                && member.isLastCheckValid()
                && member.instance().filter(recorded::isReplacedBy).isPresent();
        return new Server(member, status, wasPrimary, since, isReplaced);
    }
}
