package io.quorate.service.declaration;

import io.quorate.consensus.statemachine.ClusterRegistry;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.control.observe.readmodel.SuccessorChain;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The clusters that have an ID, and the servers that belong to each, whichever server is the primary. */
final class StoredClusters {

    /**
     * @param name the recorded primary's {@code host:port}
     * @param alias set manually or detected
     */
    record Cluster(String id, String name, Optional<String> alias, SortedMap<String, String> settings) {
        String label() {
            return alias.orElse(name);
        }
    }

    final FleetView view;
    final ReplicatedState state;
    private final Map<String, Cluster> byId = new HashMap<>();
    private final Map<String, List<Cluster>> byAlias = new HashMap<>();

    StoredClusters(FleetView view, ReplicatedState state) {
        this.view = view;
        this.state = state;
        state.clusters().byName().forEach((name, entry) -> {
            Cluster cluster = new Cluster(entry.id(), name, aliasOf(name, entry), entry.settings());
            byId.put(entry.id(), cluster);
            cluster.alias()
                    .ifPresent(alias -> byAlias.computeIfAbsent(alias, _ -> new ArrayList<>())
                            .add(cluster));
        });
    }

    /** Just after a promotion, no topology has the cluster's name yet, and only the recorded alias is reliable. */
    private Optional<String> aliasOf(String name, ClusterRegistry.Entry entry) {
        String detectedAlias = view.cluster(name).map(ClusterView::alias).orElse(entry.alias());
        boolean isServerName = detectedAlias.equals(name)
                || entry.members().stream().anyMatch(key -> key.toString().equals(detectedAlias));
        return Optional.ofNullable(state.metadata().aliasOverrides().get(name))
                .or(() -> isServerName ? Optional.empty() : Optional.of(detectedAlias))
                .filter(alias -> !alias.isBlank());
    }

    Collection<Cluster> all() {
        return byId.values();
    }

    /** A pattern of {@code ClusterNameToAlias} can give several clusters the same alias. */
    List<Cluster> withAlias(String alias) {
        return byAlias.getOrDefault(alias, List.of());
    }

    /** A former primary or lost replica counts as part of its cluster, even after it was forgotten. */
    Optional<Cluster> of(InstanceKey server) {
        return view.clusterOf(server)
                .flatMap(this::of)
                .or(() -> recordedClusterOf(server))
                .or(() -> successorOf(server)
                        .flatMap(successor ->
                                view.clusterOf(successor).flatMap(this::of).or(() -> recordedClusterOf(successor))));
    }

    Optional<Cluster> of(ClusterView topology) {
        return LeftBehindServers.owningCluster(view, topology)
                .orElse(topology)
                .id()
                .map(byId::get);
    }

    private Optional<Cluster> recordedClusterOf(InstanceKey server) {
        return state.clusters().findByMember(server).map(entry -> byId.get(entry.id()));
    }

    private Optional<InstanceKey> successorOf(InstanceKey server) {
        return state.recoveries().involving(server).isEmpty()
                ? Optional.empty()
                : SuccessorChain.currentSuccessorOf(server, state.recoveries().recoveries());
    }

    /** Whether the cluster's topology shows the server. A multi-source replica is in several topologies. */
    boolean shows(Cluster cluster, InstanceKey server) {
        return view.cluster(cluster.name())
                .flatMap(topology -> topology.member(server))
                .isPresent();
    }

    boolean isMultiSource(InstanceKey server) {
        return view.member(server)
                .map(Member::observation)
                .filter(observation -> observation.multiSource().isPresent())
                .isPresent();
    }

    boolean isMonitored(InstanceKey server) {
        return view.clusterOf(server).isPresent() || state.fleet().known().contains(server);
    }

    /** The server's tags, without those that Quorate sets itself. */
    SortedMap<String, String> userTags(InstanceKey server) {
        SortedMap<String, String> tags = new TreeMap<>(state.tagsOf(server));
        tags.keySet().removeIf(ReservedTags::contains);
        return tags;
    }

    Optional<String> permanentRule(InstanceKey server) {
        return Optional.ofNullable(state.metadata().permanentRules().get(server))
                .map(rule -> rule.apiName());
    }
}
