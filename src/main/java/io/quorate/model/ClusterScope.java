package io.quorate.model;

import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.GtidSource;
import io.quorate.model.gtid.MariaDbGtid;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

/**
 * Gives one cluster's view of a multi-source replica. In the view, the cluster's channel comes first, so that
 * {@link Instance#channel()} returns it, and the GTID sets contain only the cluster's transactions. Immutable.
 *
 * <p>A transaction belongs to the cluster if the cluster's other servers know its server UUID (MySQL) or GTID domain
 * (MariaDB). A view is only for comparisons: its GTID sets are incomplete and must never be written to a server.
 */
public final class ClusterScope {

    private static final String GROUP_CHANNEL_PREFIX = "group_replication_";

    private final Set<InstanceKey> members;

    /** The name of the channel that connected each member to the cluster at its last probe. */
    private final Map<InstanceKey, String> channelNames;

    private final Set<UUID> uuids = new HashSet<>();
    private final Set<Long> domains = new HashSet<>();
    private final Set<Long> serverIds = new HashSet<>();

    private ClusterScope(
            Collection<InstanceKey> members, Map<InstanceKey, String> channelNames, Collection<Instance> writers) {
        this.members = Set.copyOf(members);
        this.channelNames = channelNames;
        for (Instance writer : writers) {
            GtidSource.parseUuid(writer.serverUuid()).ifPresent(uuids::add);
            serverIds.add(writer.serverId());
            writer.executedGtids().ifPresent(this::addOriginsOf);
        }
    }

    /**
     * Creates a scope from explicit servers.
     *
     * @param members the cluster's servers; a channel belongs to the cluster if its source is a member
     * @param writers servers that hold only this cluster's transactions; their UUIDs and GTID domains define which
     *     transactions belong to the cluster
     */
    public static ClusterScope of(Collection<InstanceKey> members, Collection<Instance> writers) {
        return new ClusterScope(members, Map.of(), writers);
    }

    public static ClusterScope of(Topology cluster) {
        List<Instance> writers = new ArrayList<>();
        Set<InstanceKey> visited = new HashSet<>();
        Deque<Member> membersToVisit = new ArrayDeque<>(cluster.roots());
        while (!membersToVisit.isEmpty()) {
            Member member = membersToVisit.pop();
            // Skip a multi-source replica and its replicas, because they also hold the transactions of other clusters.
            boolean isMultiSourceReplica =
                    member.depth() > 0 && member.observation().multiSource().isPresent();
            if (!isMultiSourceReplica && visited.add(member.key())) {
                member.instance().ifPresent(writers::add);
                membersToVisit.addAll(cluster.replicasOf(member.key()));
            }
        }
        Map<InstanceKey, String> names = new HashMap<>();
        cluster.members()
                .forEach(member -> member.channel().ifPresent(channel -> names.put(member.key(), channel.name())));
        return new ClusterScope(cluster.members().stream().map(Member::key).toList(), names, writers);
    }

    private void addOriginsOf(GtidSet set) {
        if (set instanceof OracleGtidSet oracle) {
            uuids.addAll(oracle.sourceUuids());
        } else if (set instanceof MariaDbGtidSet mariaDb) {
            domains.addAll(mariaDb.domainIds());
            mariaDb.lastGtids().forEach(gtid -> serverIds.add(gtid.server()));
        }
    }

    /**
     * Whether the server has several asynchronous channels with a source. Always false for a Group Replication
     * secondary, which follows its group's primary.
     */
    public static boolean isMultiSource(Instance server) {
        return server.channels().size() > 1
                && !server.isGroupSecondary()
                && channelsWithSource(server.channels()).size() > 1;
    }

    /** The asynchronous channels that have a source, detached or not. */
    public static List<ReplicationChannel> channelsWithSource(List<ReplicationChannel> channels) {
        return channels.stream()
                .filter(channel -> channel.source().reattached().isValid())
                .filter(channel -> !channel.name().startsWith(GROUP_CHANNEL_PREFIX))
                .toList();
    }

    /**
     * Returns the cluster of each server that an operation names. A multi-source replica belongs to several clusters;
     * this method prefers a cluster that also contains another of the named servers. When such a replica is repointed,
     * its new source therefore determines which channel is changed.
     *
     * @param clusterLookup returns a server's cluster; for a multi-source replica, its default (home) cluster
     */
    public static List<Topology> clustersOf(
            List<InstanceKey> namedServers, Function<InstanceKey, Optional<Topology>> clusterLookup) {
        List<Topology> singleSourceClusters = namedServers.stream()
                .flatMap(key -> clusterLookup.apply(key).filter(cluster -> !isMultiSourceMember(key, cluster)).stream())
                .toList();
        return namedServers.stream()
                .flatMap(key -> singleSourceClusters.stream()
                        .filter(cluster -> isMultiSourceMember(key, cluster))
                        .findFirst()
                        .or(() -> clusterLookup.apply(key))
                        .stream())
                .toList();
    }

    private static boolean isMultiSourceMember(InstanceKey key, Topology cluster) {
        return cluster.member(key)
                .flatMap(member -> member.observation().multiSource())
                .isPresent();
    }

    /**
     * Reduces a multi-source replica's GTID set to the server UUIDs or domains that also occur in
     * {@code other}. If the two sets have none in common, returns the whole set, so that an unrelated server
     * never appears to have the replica's transactions.
     */
    public static GtidSet restrictToCommonOrigins(GtidSet multiSourceGtids, GtidSet other) {
        ClusterScope scope = of(List.of(), List.of());
        scope.addOriginsOf(other);
        GtidSet commonGtids = scope.restrict(multiSourceGtids, scope.uuids);
        return commonGtids.isEmpty() ? multiSourceGtids : commonGtids;
    }

    /** The channel that belongs to this cluster; empty for the cluster's primary. */
    public Optional<ReplicationChannel> channelOf(InstanceKey server, List<ReplicationChannel> channels) {
        List<ReplicationChannel> candidates = channelsWithSource(channels);
        return candidates.stream()
                .filter(channel -> channel.name().equals(channelNames.get(server)))
                .findFirst()
                .or(() -> candidates.stream()
                        .filter(channel -> members.contains(channel.source().reattached()))
                        .findFirst());
    }

    /**
     * Returns the server as this cluster sees it. If no channel belongs to this cluster, the view has no channels and
     * keeps all GTIDs.
     */
    public Instance view(Instance fullInstance) {
        return channelOf(fullInstance.key(), fullInstance.channels())
                .map(channel -> view(fullInstance, channel))
                .orElseGet(() -> fullInstance.withChannels(List.of()).withLag(ReplicationLag.UNKNOWN));
    }

    /** The server as the cluster of this channel sees it. */
    public Instance view(Instance fullInstance, ReplicationChannel channel) {
        List<ReplicationChannel> channels = new ArrayList<>(List.of(restrict(channel)));
        fullInstance.channels().stream()
                .filter(other -> !other.name().equals(channel.name()))
                .forEach(channels::add);
        // ReplicationLagQuery gives one value per server, which counts as the lag of the first channel.
        boolean isFirstChannel = fullInstance.channel().filter(channel::equals).isPresent();
        GtidState gtid = fullInstance.gtid();
        Optional<GtidSet> executed = gtid.executed().flatMap(set -> executed(fullInstance, channel, set));
        return fullInstance
                .withChannels(channels)
                .withLag(isFirstChannel ? fullInstance.lag() : channel.lag())
                .withGtid(new GtidState(
                        gtid.mode(),
                        executed,
                        gtid.purged(),
                        gtid.errant(),
                        gtid.binlogStart(),
                        gtid.binlogState().map(set -> restrict(set, uuids))));
    }

    /**
     * Returns the channel with its retrieved GTIDs limited to this cluster's domains. Only MariaDB needs this: its
     * {@code Gtid_IO_Pos} starts from {@code gtid_slave_pos}, and so includes the domains of all channels.
     */
    public ReplicationChannel restrict(ReplicationChannel channel) {
        if (!(channel.retrievedGtids().orElse(null) instanceof MariaDbGtidSet receivedGtids)) {
            return channel;
        }
        return new ReplicationChannel(
                channel.name(),
                channel.source(),
                channel.sourceUuid(),
                channel.user(),
                channel.ioThread(),
                channel.sqlThread(),
                channel.ioError(),
                channel.sqlError(),
                channel.readCoordinates(),
                channel.executedCoordinates(),
                channel.relayCoordinates(),
                Optional.of(restrict(receivedGtids, uuids)),
                channel.gtidMode(),
                channel.lag(),
                channel.configuredDelay(),
                channel.isFiltered(),
                channel.security());
    }

    /**
     * Returns the executed transactions that originate from this cluster or from the server itself; empty if the GTIDs
     * are ambiguous.
     */
    public Optional<GtidSet> executed(Instance server, ReplicationChannel channel, GtidSet allExecuted) {
        if (allExecuted instanceof MariaDbGtidSet state && isAmbiguous(server, channel, state)) {
            return Optional.empty();
        }
        Set<UUID> originUuids = new HashSet<>(uuids);
        GtidSource.parseUuid(server.serverUuid()).ifPresent(originUuids::add);
        GtidSource.parseUuid(channel.sourceUuid()).ifPresent(originUuids::add);
        if (channel.retrievedGtids().orElse(null) instanceof OracleGtidSet receivedGtids) {
            originUuids.addAll(receivedGtids.sourceUuids());
        }
        return Optional.of(restrict(allExecuted, originUuids));
    }

    /**
     * Whether this cluster's GTID position cannot be told apart from another cluster's. MariaDB keeps one position per
     * domain for all channels. Two clusters can write in the same domain if they replicate by binlog coordinates. The
     * position may then be the other cluster's, and repointing by GTID would skip or repeat transactions.
     */
    private boolean isAmbiguous(Instance server, ReplicationChannel channel, MariaDbGtidSet state) {
        if (domains.isEmpty()) {
            return true;
        }
        List<MariaDbGtid> gtidsToCheck = (channel.usesGtid() ? state.position() : state).lastGtids();
        boolean hasUnknownWriter = gtidsToCheck.stream()
                .filter(gtid -> domains.contains(gtid.domain()))
                .anyMatch(gtid -> gtid.server() != server.serverId() && !serverIds.contains(gtid.server()));
        return hasUnknownWriter || (!channel.usesGtid() && domains.containsAll(state.domainIds()));
    }

    private GtidSet restrict(GtidSet set, Set<UUID> originUuids) {
        return set.fold(
                oracle -> oracle.onlyUuids(originUuids),
                mariaDb -> MariaDbGtidSet.of(mariaDb.lastGtids().stream()
                        .filter(gtid -> domains.contains(gtid.domain()))
                        .toList()));
    }
}
