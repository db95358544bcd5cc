package io.quorate.supervision;

import io.quorate.model.InstanceKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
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
 * otherwise named after the lowest key in the ring. The additional channels of a multi-source replica do not merge clusters;
 * they only make their sources known.
 *
 * <p>Not thread-safe. A change takes time in proportion to the subtree that moves.
 */
final class ClusterMap {

    private final Map<InstanceKey, InstanceKey> above = new HashMap<>();
    private final Map<InstanceKey, Set<InstanceKey>> below = new HashMap<>();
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
    Set<InstanceKey> place(InstanceKey key, Optional<InstanceKey> source) {
        boolean isNew = !clusterOf.containsKey(key);
        if (!isNew && Optional.ofNullable(above.get(key)).equals(source)) {
            return Set.of();
        }
        unlink(key);
        source.ifPresent(s -> link(key, s));
        Set<InstanceKey> changed = rename(key);
        source.filter(s -> !clusterOf.containsKey(s)).ifPresent(s -> changed.addAll(rename(s)));
        return changed;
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
        for (InstanceKey former : otherSourcesOf(key)) {
            otherReplicas.computeIfPresent(former, (source, replicas) -> {
                replicas.remove(key);
                return replicas.isEmpty() ? null : replicas;
            });
        }
        otherSources.compute(key, (k, formerSources) -> sources.isEmpty() ? null : sources);
        Set<InstanceKey> added = new HashSet<>();
        for (InstanceKey source : sources) {
            otherReplicas.computeIfAbsent(source, s -> new HashSet<>()).add(key);
            if (clusterOf.putIfAbsent(source, source.toString()) == null) {
                added.add(source);
            }
        }
        return added;
    }

    Set<InstanceKey> otherSourcesOf(InstanceKey key) {
        return otherSources.getOrDefault(key, Set.of());
    }

    /** The servers of this server's cluster, except multi-source replicas and the servers below them. */
    Set<InstanceKey> withoutMultiSource(InstanceKey member) {
        Set<InstanceKey> path = new HashSet<>();
        InstanceKey root = member;
        for (InstanceKey at = member; at != null && path.add(at); at = above.get(at)) {
            root = at;
        }
        Set<InstanceKey> found = new HashSet<>();
        Deque<InstanceKey> left = new ArrayDeque<>(List.of(root));
        while (!left.isEmpty()) {
            InstanceKey key = left.pop();
            if (found.add(key)) {
                below.getOrDefault(key, Set.of()).stream()
                        .filter(replica -> !otherSources.containsKey(replica))
                        .forEach(left::add);
            }
        }
        return found;
    }

    /**
     * Removes a server that is no longer monitored. It stays as the root of its replicas while it has any.
     *
     * @return the servers whose cluster has changed
     */
    Set<InstanceKey> remove(InstanceKey key) {
        unlink(key);
        setOtherSources(key, Set.of());
        if (isSource(key)) {
            return rename(key);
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
        return Optional.ofNullable(above.get(key));
    }

    boolean isSource(InstanceKey key) {
        return below.containsKey(key) || otherReplicas.containsKey(key);
    }

    private void link(InstanceKey key, InstanceKey source) {
        above.put(key, source);
        below.computeIfAbsent(source, s -> new LinkedHashSet<>()).add(key);
    }

    private void unlink(InstanceKey key) {
        InstanceKey former = above.remove(key);
        if (former == null) {
            return;
        }
        Set<InstanceKey> siblings = below.getOrDefault(former, new HashSet<>());
        siblings.remove(key);
        if (siblings.isEmpty()) {
            below.remove(former);
        }
    }

    private Set<InstanceKey> rename(InstanceKey top) {
        String name = nameFor(top);
        Set<InstanceKey> changed = new HashSet<>();
        Set<InstanceKey> walked = new HashSet<>();
        Deque<InstanceKey> left = new ArrayDeque<>(List.of(top));
        while (!left.isEmpty()) {
            InstanceKey key = left.pop();
            if (walked.add(key)) {
                if (!name.equals(clusterOf.put(key, name))) {
                    changed.add(key);
                    changed.addAll(otherReplicas.getOrDefault(key, Set.of()));
                }
                left.addAll(below.getOrDefault(key, Set.of()));
            }
        }
        return changed;
    }

    private String nameFor(InstanceKey key) {
        List<InstanceKey> path = new ArrayList<>();
        InstanceKey at = key;
        while (at != null && !path.contains(at)) {
            path.add(at);
            at = above.get(at);
        }
        return at == null
                ? path.get(path.size() - 1).toString()
                : nameOfRing(path.subList(path.indexOf(at), path.size()));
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
