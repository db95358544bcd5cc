package io.quorate.service.backup;

import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.ClusterRegistry;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.model.ClusterDowntime;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Restores each cluster's ID, alias, policy and downtime under the name of its current primary. */
final class ClusterRestore {

    private final RestorePlan plan;
    private final LiveServers servers;
    private final ClusterRegistry currentClusters;
    private final Map<InstanceKey, String> clusterNameByServer = new HashMap<>();
    private final Set<String> restoredNames = new HashSet<>();

    ClusterRestore(RestorePlan plan, LiveServers servers) {
        this.plan = plan;
        this.servers = servers;
        this.currentClusters = plan.currentState.clusters();
        currentClusters
                .byName()
                .forEach((name, entry) -> entry.members().forEach(key -> clusterNameByServer.put(key, name)));
    }

    void addClusters() {
        Map<String, ClusterRegistry.Entry> savedClusters =
                plan.savedState.clusters().byName();
        servers.prefetch(
                RestorePlan.filterEntries(
                                savedClusters,
                                (name, entry) -> findCurrentName(entry).isEmpty())
                        .keySet()
                        .stream()
                        .flatMap(name -> InstanceKey.parse(name).stream()));
        savedClusters.forEach((name, entry) -> addCluster(
                name,
                entry,
                findCurrentName(entry).or(() -> findLivePrimary(name, entry)).orElse(name)));
        // Also restore the aliases of clusters that have no registry entry: a cluster can get an alias before it gets
        // an ID.
        for (String name : plan.savedState.metadata().aliasOverrides().keySet()) {
            if (!savedClusters.containsKey(name) && restoredNames.add(name)) {
                addAlias(name, name);
            }
        }
    }

    /**
     * Returns the current name of a cluster from the backup. That is the cluster with the same ID, or else a cluster
     * that shares servers with the saved cluster. Among several, a cluster with a live primary is preferred, and then
     * the cluster with the most shared servers.
     */
    private Optional<String> findCurrentName(ClusterRegistry.Entry savedCluster) {
        return currentClusters
                .nameOf(savedCluster.id())
                .or(() -> savedCluster.members().stream()
                        .flatMap(key -> Stream.ofNullable(clusterNameByServer.get(key)))
                        .collect(Collectors.groupingBy(Function.identity(), TreeMap::new, Collectors.counting()))
                        .entrySet()
                        .stream()
                        .max(Comparator.comparing((Map.Entry<String, Long> sharedServerCount) ->
                                        isPrimary(sharedServerCount.getKey()))
                                .thenComparing(Map.Entry::getValue))
                        .map(Map.Entry::getKey));
    }

    private boolean isPrimary(String name) {
        return InstanceKey.parse(name).filter(servers::isPrimary).isPresent();
    }

    /**
     * Finds the saved cluster's current primary by probing its servers. The saved name cannot be trusted: since the
     * backup, that primary may have been replaced and then become writable again. Restoring the alias there would send
     * clients to the wrong server.
     */
    private Optional<String> findLivePrimary(String name, ClusterRegistry.Entry savedCluster) {
        if (isPrimary(name)) {
            return Optional.of(name);
        }
        servers.prefetch(savedCluster.members().stream());
        return savedCluster.members().stream()
                .flatMap(key -> Stream.concat(Stream.of(key), servers.get(key).flatMap(Instance::upstream).stream()))
                .filter(servers::isPrimary)
                .max(Comparator.comparingInt(
                        key -> servers.get(key).orElseThrow().replicas().size()))
                .map(InstanceKey::toString);
    }

    private void addCluster(String savedName, ClusterRegistry.Entry savedCluster, String name) {
        if (!restoredNames.add(name)) {
            plan.omit("The cluster " + savedName + " is now part of " + name
                    + "; its alias, policy and downtime are not restored");
            return;
        }
        Optional<ClusterRegistry.Entry> existingCluster = currentClusters.findByName(name);
        String id = existingCluster.orElse(savedCluster).id();
        if (existingCluster.isEmpty()) {
            plan.add(new ClusterChange.RegisterCluster(
                    name,
                    id,
                    savedCluster.alias().equals(savedName) ? name : savedCluster.alias(),
                    savedCluster.members()));
            plan.countRestored("clusters", 1);
        }
        addAlias(savedName, name);
        plan.reconcile(
                "policySettings",
                savedCluster.settings(),
                existingCluster.map(ClusterRegistry.Entry::settings).orElseGet(TreeMap::new),
                (setting, value) -> new ClusterChange.SetPolicy(
                        id, /* replacesAll= */ false, new TreeMap<>(Map.of(setting, value))),
                setting ->
                        new ClusterChange.SetPolicy(id, /* replacesAll= */ false, new TreeMap<>(Map.of(setting, ""))));
        plan.reconcile(
                "clusterDowntimes",
                asMap(id, activeDowntime(savedCluster)),
                asMap(id, existingCluster.flatMap(this::activeDowntime)),
                (cluster, downtime) -> new ClusterChange.SetDowntime(cluster, Optional.of(downtime)),
                cluster -> new ClusterChange.SetDowntime(cluster, Optional.empty()));
    }

    private Optional<ClusterDowntime> activeDowntime(ClusterRegistry.Entry cluster) {
        return cluster.downtime().filter(downtime -> downtime.isActiveAt(plan.now));
    }

    /**
     * Restores the cluster's manual alias. An alias is never removed or taken from another cluster, because clients use
     * it to find their primary.
     */
    private void addAlias(String savedName, String name) {
        String alias = plan.savedState.metadata().aliasOverrides().get(savedName);
        if (alias == null) {
            return;
        }
        Map<String, String> overrides = plan.currentState.metadata().aliasOverrides();
        boolean isTaken = currentClusters.byName().entrySet().stream()
                .anyMatch(other -> !other.getKey().equals(name)
                        && overrides
                                .getOrDefault(other.getKey(), other.getValue().alias())
                                .equals(alias));
        if (isTaken) {
            plan.omit("The alias " + alias + " of " + name + " is not restored, because another cluster has it now");
        } else if (!plan.entriesToWrite("aliases", Map.of(name, alias), overrides)
                .isEmpty()) {
            plan.add(new MetadataChange.SetAliasOverride(name, alias));
        }
    }

    private static <V> Map<String, V> asMap(String key, Optional<V> value) {
        return value.map(presentValue -> Map.of(key, presentValue)).orElse(Map.of());
    }
}
