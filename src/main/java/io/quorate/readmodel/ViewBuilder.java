package io.quorate.readmodel;

import io.quorate.model.InstanceKey;
import io.quorate.model.ServerStatus;
import io.quorate.statemachine.ClusterRegistry;
import io.quorate.statemachine.MapDifference;
import io.quorate.statemachine.RecoveryHistory;
import io.quorate.statemachine.ReplicatedState;
import io.quorate.statemachine.ServerStatuses;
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
    /** A promoted server's own topology is normally published within milliseconds. */
    private static final Duration DEFERRAL_LIMIT = Duration.ofSeconds(2);

    private record Deferred(LiveReadModel.Update update, Instant until) {}

    private final ClusterNaming naming;
    private final Aliases aliases = new Aliases();

    /**
     * The clusters that contain each server. There can be several: a multi-source replica is in each of its sources'
     * clusters, and a server that moves is briefly in two.
     */
    private final NameIndex<InstanceKey> clustersByServer = new NameIndex<>();

    /** By cluster name, the latest update that {@link #dropsRecordedPrimary}. */
    private final Map<String, Deferred> deferred = new TreeMap<>();

    private TreePMap<String, ClusterView> clusters = TreePMap.empty();
    private PMap<InstanceKey, String> clusterOf = HashTreePMap.empty();
    private RecoveryHistory history = RecoveryHistory.EMPTY;
    private ServerStatuses statuses = ServerStatuses.EMPTY;

    ViewBuilder(ClusterNaming naming) {
        this.naming = naming;
    }

    static FleetView empty(ReplicatedState state) {
        return new FleetView(TreePMap.empty(), Map.of(), Map.of(), TreePMap.empty(), state);
    }

    FleetView next(
            FleetView last, Map<String, Optional<LiveReadModel.Update>> updates, ReplicatedState state, Instant now) {
        Set<String> changed = changedBetween(last.state(), state);
        for (String name : changed) {
            cluster(name).ifPresent(view -> put(view.annotated(state.annotationsIn(name))));
        }
        BiConsumer<String, Optional<LiveReadModel.Update>> apply = (name, update) -> {
            if (applyUpdate(name, update, state) || !claim(name, state, now).equals(aliases.claimOf(name))) {
                changed.add(name);
            }
        };
        updates.forEach((name, update) -> {
            Deferred earlier = deferred.remove(name);
            if (update.isPresent() && dropsRecordedPrimary(name, update.get(), state)) {
                deferred.put(
                        name, new Deferred(update.get(), earlier == null ? now.plus(DEFERRAL_LIMIT) : earlier.until()));
            } else {
                apply.accept(name, update);
            }
        });
        for (String name : List.copyOf(deferred.keySet())) {
            Deferred waiting = Objects.requireNonNull(deferred.get(name));
            if (now.isAfter(waiting.until()) || !dropsRecordedPrimary(name, waiting.update(), state)) {
                deferred.remove(name);
                apply.accept(name, Optional.of(waiting.update()));
            }
        }
        Set<String> renamed = new HashSet<>();
        changed.forEach(name -> renamed.addAll(aliases.claim(name, claim(name, state, now))));
        for (String name : renamed) {
            cluster(name).ifPresent(view -> put(view.named(naming(name, state.clusters()))));
            aliases.show(name, cluster(name).filter(view -> !isFenced(view)).map(ClusterView::alias));
        }
        return new FleetView(clusters, clusterOf, aliases.nameByAlias(), last.blockedByKey(), state);
    }

    /**
     * Whether the update would leave a cluster's primary in no topology, so that its alias and ID would resolve to nothing.
     * A promoted server leaves its old topology and joins its new one in two separate updates.
     */
    private boolean dropsRecordedPrimary(String name, LiveReadModel.Update update, ReplicatedState state) {
        for (InstanceKey key : keys(cluster(name))) {
            if (update.topology().member(key).isEmpty()
                    && clustersByServer.of(key).size() == 1
                    && !key.toString().equals(name)
                    && state.clusters().named(key.toString()).isPresent()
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
    private Set<String> changedBetween(ReplicatedState before, ReplicatedState now) {
        Set<String> names = new HashSet<>();
        if (Identity.same(before, now) && Identity.same(history, now.recoveries())) {
            return names;
        }
        Set<InstanceKey> servers = new HashSet<>(now.notes().changedSince(before.notes()));
        if (!Identity.same(history, now.recoveries())) {
            ServerStatuses earlier = statuses;
            history = now.recoveries();
            statuses = history.servers();
            MapDifference.addTo(servers, earlier.byKey(), statuses.byKey());
        }
        MapDifference.addTo(names, before.clusters().byName(), now.clusters().byName());
        MapDifference.addTo(names, before.notes().aliasOverrides(), now.notes().aliasOverrides());
        // Also revisit the topologies of a changed cluster record's members. A topology without a record of its own
        // uses the record that lists its top server.
        for (String name : names) {
            before.clusters().named(name).ifPresent(entry -> servers.addAll(entry.members()));
            now.clusters().named(name).ifPresent(entry -> servers.addAll(entry.members()));
        }
        for (InstanceKey server : servers) {
            names.add(server.toString());
            names.addAll(clustersByServer.of(server));
        }
        names.removeIf(name -> !clusters.containsKey(name));
        return names;
    }

    /** Returns whether the cluster is new, is gone, or has other servers than before. */
    private boolean applyUpdate(String name, Optional<LiveReadModel.Update> update, ReplicatedState state) {
        Optional<ClusterView> before = cluster(name);
        ClusterView.Naming kept = before.map(ClusterView::naming).orElseGet(() -> ClusterView.Naming.by(name));
        Optional<ClusterView> after =
                update.map(a -> new ClusterView(a.topology(), a.analysis(), kept, ClusterNaming.domain(a.topology()))
                        .annotated(state.annotationsIn(name)));
        after.ifPresentOrElse(this::put, () -> clusters = clusters.minus(name));
        List<InstanceKey> former = keys(before);
        List<InstanceKey> present = keys(after);
        if (before.isPresent() == after.isPresent() && former.equals(present)) {
            // The main ("home") cluster of a multi-source replica can change even though no cluster gains or loses a
            // server.
            after.ifPresent(view -> view.topology().members().stream()
                    .filter(member -> member.observation().multiSource().isPresent())
                    .forEach(member -> locate(member.key())));
            return false;
        }
        former.forEach(key -> clustersByServer.remove(key, name));
        present.forEach(key -> clustersByServer.add(key, name));
        former.forEach(this::locate);
        present.forEach(this::locate);
        return true;
    }

    private static List<InstanceKey> keys(Optional<ClusterView> cluster) {
        List<InstanceKey> keys = new ArrayList<>();
        cluster.ifPresent(view -> view.topology().members().forEach(member -> keys.add(member.key())));
        return keys;
    }

    /**
     * Chooses the cluster that a lookup of the server returns: the main ("home") cluster of a multi-source replica,
     * otherwise the cluster in which the server was seen last.
     */
    private void locate(InstanceKey key) {
        Comparator<String> preferred =
                Comparator.comparing((String name) -> isHome(name, key)).thenComparing(name -> seenIn(name, key));
        clusterOf = clustersByServer.of(key).stream()
                .reduce((a, b) -> preferred.compare(b, a) < 0 ? a : b)
                .map(name -> clusterOf.plus(key, name))
                .orElseGet(() -> clusterOf.minus(key));
    }

    private boolean isHome(String name, InstanceKey key) {
        return cluster(name)
                .flatMap(view -> view.member(key))
                .filter(member -> member.observation().isHome())
                .isPresent();
    }

    private Instant seenIn(String name, InstanceKey key) {
        return cluster(name)
                .flatMap(view -> view.member(key))
                .flatMap(m -> m.observation().lastSeen())
                .orElse(Instant.MIN);
    }

    private Optional<ClusterNaming.Claim> claim(String name, ReplicatedState state, Instant now) {
        return cluster(name)
                .flatMap(view -> naming.claim(view.topology(), state.notes().aliasOverrides(), state.clusters(), now)
                        .filter(claim -> !isFenced(view)));
    }

    /** Whether the topology consists of a fenced server and the replicas that were left with it. */
    private boolean isFenced(ClusterView cluster) {
        return InstanceKey.parse(cluster.name())
                .flatMap(statuses::fenceOf)
                .filter(status -> cluster.member(status.primary()).isEmpty())
                .isPresent();
    }

    /**
     * The cluster's ID, alias and settings. A cluster gets the alias that it claims only if its claim ranks highest;
     * otherwise it gets the alias of a matching pattern, or its own name.
     */
    private ClusterView.Naming naming(String name, ClusterRegistry registry) {
        Optional<String> id = registry.named(name).map(ClusterRegistry.Entry::id);
        SortedMap<String, String> settings =
                registry.of(name).map(ClusterRegistry.Entry::settings).orElse(Collections.emptySortedMap());
        Optional<ServerStatus> root = InstanceKey.parse(name).flatMap(statuses::of);
        Optional<ClusterNaming.Claim> owner = aliases.claimOf(name).flatMap(claim -> aliases.ownerOf(claim.alias()));
        if (owner.isPresent() && owner.get().clusterName().equals(name)) {
            return new ClusterView.Naming(id, owner.get().alias(), Optional.empty(), settings, root);
        }
        Optional<AliasConflict> conflict = owner.filter(
                        other -> areDistinctClusters(name, other.clusterName(), registry))
                .map(other -> new AliasConflict(other.alias(), other.clusterName()));
        return new ClusterView.Naming(id, naming.byPattern(name), conflict, settings, root);
    }

    /**
     * Whether both names belong to recorded clusters. A cluster that is changing its primary briefly appears as two
     * topologies, which is not an alias conflict.
     */
    private static boolean areDistinctClusters(String name, String other, ClusterRegistry registry) {
        return registry.named(name).isPresent() && registry.named(other).isPresent();
    }
}
