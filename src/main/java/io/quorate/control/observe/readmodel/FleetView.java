package io.quorate.control.observe.readmodel;

import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PMap;

/**
 * This node's view of all replication clusters, with the replicated state from which it was built. Immutable; lookups
 * take logarithmic time.
 */
public final class FleetView {

    private final SortedMap<String, ClusterView> clusters;
    private final Map<InstanceKey, String> clusterOf;
    private final Map<String, String> nameByAlias;
    private final PMap<InstanceKey, BlockedRecovery> blockedRecoveryByServer;
    private final ReplicatedState state;
    private final RenderCache renderCache = new RenderCache();
    private volatile @Nullable Map<InstanceKey, ClusterView> topologyByUnreadReplica;

    /** The caller must not change the maps afterwards. */
    FleetView(
            SortedMap<String, ClusterView> clusters,
            Map<InstanceKey, String> clusterOf,
            Map<String, String> nameByAlias,
            PMap<InstanceKey, BlockedRecovery> blockedByKey,
            ReplicatedState state) {
        this.clusters = clusters;
        this.clusterOf = clusterOf;
        this.nameByAlias = nameByAlias;
        this.blockedRecoveryByServer = blockedByKey;
        this.state = state;
    }

    /** All clusters, sorted by name. */
    public Collection<ClusterView> clusters() {
        return clusters.values();
    }

    public Optional<ClusterView> cluster(String name) {
        return Optional.ofNullable(clusters.get(name));
    }

    /**
     * The cluster with this alias. A failover records the alias for the new primary before probes show that server at
     * the top of a topology. Until they do, the alias resolves to the cluster in which the new primary was last seen.
     */
    public Optional<ClusterView> clusterByAlias(String alias) {
        return Optional.ofNullable(nameByAlias.get(alias))
                .flatMap(this::cluster)
                .or(() -> clusterByRecordedAlias(alias));
    }

    private Optional<ClusterView> clusterByRecordedAlias(String alias) {
        return recordedClusterName(alias).flatMap(this::clusterByPrimaryName);
    }

    /**
     * Whether the replicated state records this alias for a cluster whose primary is monitored. The result stays true
     * just after a promotion, when the new primary moves between topologies and briefly no topology may have the alias.
     */
    public boolean isRecordedAlias(String alias) {
        return recordedClusterName(alias)
                .flatMap(InstanceKey::parse)
                .filter(primary -> state.fleet().known().contains(primary))
                .isPresent();
    }

    private Optional<String> recordedClusterName(String alias) {
        Stream<String> byManualAlias = state.metadata().aliasOverrides().entrySet().stream()
                .filter(entry -> entry.getValue().equals(alias))
                .map(Map.Entry::getKey)
                .filter(name -> state.clusters().findByName(name).isPresent());
        return Stream.concat(state.clusters().namesWithAlias(alias), byManualAlias)
                .min(Comparator.naturalOrder());
    }

    private Optional<ClusterView> clusterByPrimaryName(String name) {
        return cluster(name).or(() -> InstanceKey.parse(name).flatMap(this::clusterOf));
    }

    /**
     * The cluster with this ID. If its primary was just promoted, returns the cluster in which that server is currently
     * seen.
     */
    public Optional<ClusterView> clusterById(String id) {
        return state.clusters().nameOf(id).flatMap(this::clusterByPrimaryName);
    }

    public Optional<ClusterView> clusterOf(InstanceKey key) {
        return Optional.ofNullable(clusterOf.get(key)).flatMap(this::cluster);
    }

    public Optional<Member> member(InstanceKey key) {
        return clusterOf(key).flatMap(cluster -> cluster.member(key));
    }

    /** Stays the same object while no server changes its cluster. */
    public Map<InstanceKey, String> clusterNameByServer() {
        return clusterOf;
    }

    /** Stays the same object while only probe results change. */
    public Map<String, String> clusterNameByAlias() {
        return nameByAlias;
    }

    /** Every server that is a member of a cluster, in no particular order. */
    public Collection<InstanceKey> serverKeys() {
        return clusterOf.keySet();
    }

    /**
     * The recoveries that were still blocked at their cluster's latest analysis, newest first. Omits a recovery if the
     * earlier recovery that blocked it has since been acknowledged or has passed its block period.
     */
    public List<BlockedRecovery> blockedRecoveries(Instant now) {
        return blockedRecoveryByServer.values().stream()
                .filter(this::isStillRefused)
                .filter(b -> b.blockingRecoveryId() == 0 || mayStillBlock(b.blockingRecoveryId(), now))
                .sorted(Comparator.comparing(BlockedRecovery::blockedAt).reversed())
                .toList();
    }

    private boolean mayStillBlock(long recoveryId, Instant now) {
        return state.recoveries().recoveries().stream().anyMatch(r -> r.id() == recoveryId && r.mayBlockAt(now));
    }

    private boolean isStillRefused(BlockedRecovery blockedRecovery) {
        return clusterOf(blockedRecovery.failedServer())
                .flatMap(cluster -> cluster.recoveryRefusalReason(blockedRecovery.failedServer()))
                .isPresent();
    }

    public ReplicatedState state() {
        return state;
    }

    /** Caches output rendered from this view. */
    public RenderCache renderCache() {
        return renderCache;
    }

    /** Computed when it is first needed, which in most fleets is never. */
    Map<InstanceKey, ClusterView> topologyByUnreadReplica() {
        Map<InstanceKey, ClusterView> index = topologyByUnreadReplica;
        if (index == null) {
            index = UnreadReplicas.index(this);
            topologyByUnreadReplica = index;
        }
        return index;
    }

    FleetView withBlockedRecovery(BlockedRecovery blockedRecovery) {
        PMap<InstanceKey, BlockedRecovery> updatedByKey =
                blockedRecoveryByServer.plus(blockedRecovery.failedServer(), blockedRecovery);
        return new FleetView(clusters, clusterOf, nameByAlias, updatedByKey, state);
    }

    PMap<InstanceKey, BlockedRecovery> blockedByKey() {
        return blockedRecoveryByServer;
    }
}
