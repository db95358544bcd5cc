package io.quorate.control.observe.readmodel;

import io.quorate.consensus.statemachine.ClusterRegistry;
import io.quorate.consensus.statemachine.MapDifference;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.ServerStatuses;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.TreePMap;

/** Builds the next view from the previous one, visiting only the clusters that a change affects. Not thread-safe. */
final class ViewBuilder {
    /** How long an update may be held back while it waits for a promoted server's new topology to be published. The
     * wait normally takes milliseconds. */
    private static final Duration DEFERRAL_LIMIT = Duration.ofSeconds(2);

    private record DeferredUpdate(LiveReadModel.Update update, Instant deadline) {}

    private final ClusterNaming naming;
    private final Aliases aliases = new Aliases();

    /**
     * The clusters that contain each server. There can be several: a multi-source replica is in each of its sources'
     * clusters, and a server that moves is briefly in two.
     */
    private final NameIndex<InstanceKey> clustersByServer = new NameIndex<>();

    /** The updates that are held back, by cluster name; {@link #dropsRecordedPrimary} explains why. */
    private final Map<String, DeferredUpdate> deferredUpdates = new TreeMap<>();

    private TreePMap<String, ClusterView> clusters = TreePMap.empty();
    private PMap<InstanceKey, String> clusterNameByServer = HashTreePMap.empty();
    private RecoveryHistory history = RecoveryHistory.EMPTY;
    private ServerStatuses statuses = ServerStatuses.EMPTY;

    ViewBuilder(ClusterNaming naming) {
        this.naming = naming;
    }

    static FleetView empty(ReplicatedState state) {
        return new FleetView(TreePMap.empty(), Map.of(), Map.of(), TreePMap.empty(), state);
    }

    FleetView buildNext(
            FleetView previousView,
            Map<String, Optional<LiveReadModel.Update>> updates,
            ReplicatedState state,
            Instant now) {
        Set<String> changedClusters = changedClusterNames(previousView.state(), state);
        for (String name : changedClusters) {
            cluster(name).ifPresent(view -> put(view.withAnnotations(state.annotationsIn(name))));
        }
        BiConsumer<String, Optional<LiveReadModel.Update>> applyAndTrack = (name, update) -> {
            if (applyUpdate(name, update, state)
                    || !aliasClaim(name, state, now).equals(aliases.claimOf(name))) {
                changedClusters.add(name);
            }
        };
        updates.forEach((name, update) -> {
            DeferredUpdate earlierDeferral = deferredUpdates.remove(name);
            if (update.isPresent() && dropsRecordedPrimary(name, update.get(), state)) {
                deferredUpdates.put(
                        name,
                        new DeferredUpdate(
                                update.get(),
                                earlierDeferral == null ? now.plus(DEFERRAL_LIMIT) : earlierDeferral.deadline()));
            } else {
                applyAndTrack.accept(name, update);
            }
        });
        for (String name : List.copyOf(deferredUpdates.keySet())) {
            DeferredUpdate deferredUpdate = Objects.requireNonNull(deferredUpdates.get(name));
            if (now.isAfter(deferredUpdate.deadline()) || !dropsRecordedPrimary(name, deferredUpdate.update(), state)) {
                deferredUpdates.remove(name);
                applyAndTrack.accept(name, Optional.of(deferredUpdate.update()));
            }
        }
        Set<String> possiblyRenamedClusters = new HashSet<>();
        changedClusters.forEach(
                name -> possiblyRenamedClusters.addAll(aliases.replaceClaim(name, aliasClaim(name, state, now))));
        for (String name : possiblyRenamedClusters) {
            cluster(name).ifPresent(view -> put(view.withIdentity(identityOf(name, state.clusters()))));
            aliases.setDisplayedAlias(
                    name, cluster(name).filter(view -> !hasFencedRoot(view)).map(ClusterView::alias));
        }
        return new FleetView(clusters, clusterNameByServer, aliases.nameByAlias(), previousView.blockedByKey(), state);
    }

    /**
     * Whether the update would leave a cluster's primary in no topology, so that its alias and ID would resolve to
     * nothing. A promoted server leaves its old topology and joins its new one in two separate updates.
     */
    private boolean dropsRecordedPrimary(String name, LiveReadModel.Update update, ReplicatedState state) {
        for (InstanceKey key : memberKeys(cluster(name))) {
            if (update.topology().member(key).isEmpty()
                    && clustersByServer.namesFor(key).size() == 1
                    && !key.toString().equals(name)
                    && state.clusters().findByName(key.toString()).isPresent()
                    && state.fleet().known().contains(key)) {
                return true;
            }
        }
        return false;
    }

    private Optional<ClusterView> cluster(String name) {
        return Optional.ofNullable(clusters.get(name));
    }

    private void put(ClusterView view) {
        clusters = clusters.plus(view.name(), view);
    }

    /** The clusters whose annotations or names may differ between the states. */
    private Set<String> changedClusterNames(ReplicatedState before, ReplicatedState after) {
        Set<String> names = new HashSet<>();
        if (Identity.isSameObject(before, after) && Identity.isSameObject(history, after.recoveries())) {
            return names;
        }
        Set<InstanceKey> servers = after.annotationsChangedSince(before);
        if (!Identity.isSameObject(history, after.recoveries())) {
            ServerStatuses previousStatuses = statuses;
            history = after.recoveries();
            statuses = history.serverStatuses();
            MapDifference.collectChangedKeys(servers, previousStatuses.byKey(), statuses.byKey());
        }
        MapDifference.collectChangedKeys(
                names, before.clusters().byName(), after.clusters().byName());
        MapDifference.collectChangedKeys(
                names, before.metadata().aliasOverrides(), after.metadata().aliasOverrides());
        // If a cluster's registry entry changed, also revisit every topology that contains one of its members. A
        // topology without an entry of its own uses the entry that lists its root server.
        for (String name : names) {
            before.clusters().findByName(name).ifPresent(entry -> servers.addAll(entry.members()));
            after.clusters().findByName(name).ifPresent(entry -> servers.addAll(entry.members()));
        }
        for (InstanceKey server : servers) {
            names.add(server.toString());
            names.addAll(clustersByServer.namesFor(server));
        }
        names.removeIf(name -> !clusters.containsKey(name));
        return names;
    }

    /** Returns whether the cluster was added or removed, or its list of servers changed. */
    private boolean applyUpdate(String name, Optional<LiveReadModel.Update> update, ReplicatedState state) {
        Optional<ClusterView> before = cluster(name);
        ClusterView.ClusterIdentity previousIdentity =
                before.map(ClusterView::identity).orElseGet(() -> ClusterView.ClusterIdentity.ofAlias(name));
        Optional<ClusterView> after = update.map(published -> new ClusterView(
                        published.topology(),
                        published.analysis(),
                        previousIdentity,
                        ClusterNaming.domain(published.topology()))
                .withAnnotations(state.annotationsIn(name)));
        after.ifPresentOrElse(this::put, () -> clusters = clusters.minus(name));
        List<InstanceKey> previousKeys = memberKeys(before);
        List<InstanceKey> currentKeys = memberKeys(after);
        if (before.isPresent() == after.isPresent() && previousKeys.equals(currentKeys)) {
            // The main ("home") cluster of a multi-source replica can change even though no cluster gains or loses a
            // server.
            after.ifPresent(view -> view.topology().members().stream()
                    .filter(member -> member.observation().multiSource().isPresent())
                    .forEach(member -> updateClusterLookup(member.key())));
            return false;
        }
        previousKeys.forEach(key -> clustersByServer.remove(key, name));
        currentKeys.forEach(key -> clustersByServer.add(key, name));
        previousKeys.forEach(this::updateClusterLookup);
        currentKeys.forEach(this::updateClusterLookup);
        return true;
    }

    private static List<InstanceKey> memberKeys(Optional<ClusterView> cluster) {
        List<InstanceKey> memberKeys = new ArrayList<>();
        cluster.ifPresent(view -> view.topology().members().forEach(member -> memberKeys.add(member.key())));
        return memberKeys;
    }

    /**
     * Chooses the cluster that a lookup of the server returns: for a multi-source replica, its main ("home") cluster;
     * for any other server, the cluster in which it was seen last.
     */
    private void updateClusterLookup(InstanceKey key) {
        Comparator<String> byPreference = Comparator.comparing((String name) -> isHomeCluster(name, key))
                .thenComparing(name -> lastSeenIn(name, key));
        clusterNameByServer = clustersByServer.namesFor(key).stream()
                .reduce((a, b) -> byPreference.compare(b, a) < 0 ? a : b)
                .map(name -> name.equals(clusterNameByServer.get(key))
                        ? clusterNameByServer
                        : clusterNameByServer.plus(key, name))
                .orElseGet(() -> clusterNameByServer.minus(key));
    }

    private boolean isHomeCluster(String name, InstanceKey key) {
        return cluster(name)
                .flatMap(view -> view.member(key))
                .filter(member -> member.observation().isHomeCluster())
                .isPresent();
    }

    private Instant lastSeenIn(String name, InstanceKey key) {
        return cluster(name)
                .flatMap(view -> view.member(key))
                .flatMap(m -> m.observation().lastSeen())
                .orElse(Instant.MIN);
    }

    private Optional<ClusterNaming.Claim> aliasClaim(String name, ReplicatedState state, Instant now) {
        return cluster(name)
                .flatMap(view -> naming.claim(view.topology(), state.metadata().aliasOverrides(), state.clusters(), now)
                        .filter(claim -> !hasFencedRoot(view)));
    }

    /** Whether the topology consists of a fenced server and the replicas that were left with it. */
    private boolean hasFencedRoot(ClusterView cluster) {
        return InstanceKey.parse(cluster.name())
                .flatMap(statuses::fenceOf)
                .filter(status -> cluster.member(status.primary()).isEmpty())
                .isPresent();
    }

    /**
     * The cluster's ID, alias and settings. A cluster gets the alias that it claims only if its claim ranks highest;
     * otherwise it gets the alias of a matching pattern, or its own name.
     */
    private ClusterView.ClusterIdentity identityOf(String name, ClusterRegistry registry) {
        Optional<String> id = registry.findByName(name).map(ClusterRegistry.Entry::id);
        SortedMap<String, String> settings = registry.findByNameOrMember(name)
                .map(ClusterRegistry.Entry::settings)
                .orElse(Collections.emptySortedMap());
        Optional<ServerStatus> rootStatus = InstanceKey.parse(name).flatMap(statuses::of);
        Optional<ClusterNaming.Claim> winningClaim =
                aliases.claimOf(name).flatMap(claim -> aliases.winningClaim(claim.alias()));
        if (winningClaim.isPresent() && winningClaim.get().clusterName().equals(name)) {
            return new ClusterView.ClusterIdentity(
                    id, winningClaim.get().alias(), Optional.empty(), settings, rootStatus);
        }
        Optional<AliasConflict> conflict = winningClaim
                .filter(other -> areDistinctClusters(name, other.clusterName(), registry))
                .map(other -> new AliasConflict(other.alias(), other.clusterName()));
        return new ClusterView.ClusterIdentity(id, naming.aliasByPattern(name), conflict, settings, rootStatus);
    }

    /**
     * Whether both names belong to recorded clusters. A cluster that is changing its primary briefly appears as two
     * topologies, which is not an alias conflict.
     */
    private static boolean areDistinctClusters(String name, String other, ClusterRegistry registry) {
        return registry.findByName(name).isPresent()
                && registry.findByName(other).isPresent();
    }
}
