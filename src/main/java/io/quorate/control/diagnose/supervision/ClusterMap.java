package io.quorate.control.diagnose.supervision;

import io.quorate.model.InstanceKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Assigns servers to clusters. A cluster is named after its root, the server at the top of the replication chain. With
 * circular replication there is no root: the cluster keeps its name if the server of that name is in the ring, and is
 * otherwise named after the lowest key in the ring. The additional channels of a multi-source replica do not merge
 * clusters; they only add their sources to this map.
 *
 * <p>Not thread-safe. A change takes time in proportion to the subtree that moves.
 */
final class ClusterMap {

    private final Map<InstanceKey, InstanceKey> sourceByReplica = new HashMap<>();
    private final Map<InstanceKey, Set<InstanceKey>> replicasBySource = new HashMap<>();
    private final Map<InstanceKey, String> clusterOf = new HashMap<>();

    /**
     * The additional sources of each multi-source replica, apart from its source in {@code sourceByReplica}.
     * {@code otherReplicas} is the reverse mapping.
     */
    private final Map<InstanceKey, Set<InstanceKey>> otherSources = new HashMap<>();

    private final Map<InstanceKey, Set<InstanceKey>> otherReplicas = new HashMap<>();

    /**
     * Sets the server's source.
     *
     * @return the servers whose cluster has changed, including this server if it is new
     */
    Set<InstanceKey> setSource(InstanceKey key, Optional<InstanceKey> source) {
        boolean isNew = !clusterOf.containsKey(key);
        if (!isNew && Optional.ofNullable(sourceByReplica.get(key)).equals(source)) {
            return Set.of();
        }
        unlink(key);
        source.ifPresent(s -> link(key, s));
        Set<InstanceKey> changedServers = updateClusterNames(key);
        source.filter(s -> !clusterOf.containsKey(s)).ifPresent(s -> changedServers.addAll(updateClusterNames(s)));
        return changedServers;
    }

    /**
     * Sets the sources of the server's additional channels.
     *
     * @return the sources that were unknown until now
     */
    Set<InstanceKey> setOtherSources(InstanceKey key, Set<InstanceKey> sources) {
        if (otherSourcesOf(key).equals(sources)) {
            return Set.of();
        }
        for (InstanceKey formerSource : otherSourcesOf(key)) {
            otherReplicas.computeIfPresent(formerSource, (source, replicas) -> {
                replicas.remove(key);
                return replicas.isEmpty() ? null : replicas;
            });
        }
        otherSources.compute(key, (k, formerSources) -> sources.isEmpty() ? null : sources);
        Set<InstanceKey> newSources = new HashSet<>();
        for (InstanceKey source : sources) {
            otherReplicas.computeIfAbsent(source, s -> new HashSet<>()).add(key);
            if (clusterOf.putIfAbsent(source, source.toString()) == null) {
                newSources.add(source);
            }
        }
        return Collections.unmodifiableSet(newSources);
    }

    Set<InstanceKey> otherSourcesOf(InstanceKey key) {
        return otherSources.getOrDefault(key, Set.of());
    }

    /** The servers of this server's cluster, except multi-source replicas and the servers below them. */
    Set<InstanceKey> membersExceptMultiSource(InstanceKey member) {
        Set<InstanceKey> path = new HashSet<>();
        InstanceKey root = member;
        for (InstanceKey current = member;
                current != null && path.add(current);
                current = sourceByReplica.get(current)) {
            root = current;
        }
        Set<InstanceKey> members = new HashSet<>();
        Deque<InstanceKey> queue = new ArrayDeque<>(List.of(root));
        while (!queue.isEmpty()) {
            InstanceKey key = queue.pop();
            if (members.add(key)) {
                replicasBySource.getOrDefault(key, Set.of()).stream()
                        .filter(replica -> !otherSources.containsKey(replica))
                        .forEach(queue::add);
            }
        }
        return members;
    }

    /**
     * Removes a server that is no longer monitored. If it still has replicas, it stays in the map as their root.
     *
     * @return the servers whose cluster has changed
     */
    Set<InstanceKey> remove(InstanceKey key) {
        unlink(key);
        setOtherSources(key, Set.of());
        if (isSource(key)) {
            return updateClusterNames(key);
        }
        clusterOf.remove(key);
        return Set.of();
    }

    /** The cluster's name; empty for a server that was neither added nor named as a source. */
    Optional<String> clusterOf(InstanceKey key) {
        return Optional.ofNullable(clusterOf.get(key));
    }

    /** Empty if the server has no known source. */
    Optional<InstanceKey> sourceOf(InstanceKey key) {
        return Optional.ofNullable(sourceByReplica.get(key));
    }

    boolean isSource(InstanceKey key) {
        return replicasBySource.containsKey(key) || otherReplicas.containsKey(key);
    }

    private void link(InstanceKey key, InstanceKey source) {
        sourceByReplica.put(key, source);
        replicasBySource.computeIfAbsent(source, s -> new LinkedHashSet<>()).add(key);
    }

    private void unlink(InstanceKey key) {
        InstanceKey formerSource = sourceByReplica.remove(key);
        if (formerSource == null) {
            return;
        }
        Set<InstanceKey> siblings = replicasBySource.getOrDefault(formerSource, new HashSet<>());
        siblings.remove(key);
        if (siblings.isEmpty()) {
            replicasBySource.remove(formerSource);
        }
    }

    private Set<InstanceKey> updateClusterNames(InstanceKey subtreeRoot) {
        String name = clusterNameFor(subtreeRoot);
        Set<InstanceKey> changedServers = new HashSet<>();
        Set<InstanceKey> visited = new HashSet<>();
        Deque<InstanceKey> queue = new ArrayDeque<>(List.of(subtreeRoot));
        while (!queue.isEmpty()) {
            InstanceKey key = queue.pop();
            if (visited.add(key)) {
                if (!name.equals(clusterOf.put(key, name))) {
                    changedServers.add(key);
                    changedServers.addAll(otherReplicas.getOrDefault(key, Set.of()));
                }
                queue.addAll(replicasBySource.getOrDefault(key, Set.of()));
            }
        }
        return changedServers;
    }

    private String clusterNameFor(InstanceKey key) {
        List<InstanceKey> path = new ArrayList<>();
        InstanceKey current = key;
        while (current != null && !path.contains(current)) {
            path.add(current);
            current = sourceByReplica.get(current);
        }
        return current == null
                ? path.get(path.size() - 1).toString()
                : nameOfRing(path.subList(path.indexOf(current), path.size()));
    }

    private String nameOfRing(List<InstanceKey> ring) {
        for (InstanceKey member : ring) {
            if (member.toString().equals(clusterOf.get(member))) {
                return member.toString();
            }
        }
        return new TreeSet<>(ring).first().toString();
    }
}
