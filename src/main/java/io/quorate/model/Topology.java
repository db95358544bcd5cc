package io.quorate.model;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * One replication cluster as last observed. Immutable: a new probe produces a new topology.
 *
 * <p>A topology is usually a tree, but may contain a ring of two or more servers; traversals visit each member once. A
 * server that a replica names as its source is a member even if it was never probed.
 */
public final class Topology {

    private static final Comparator<Member> ROOT_ORDER = Comparator.comparing(Topology::isNotWritable)
            .thenComparing(member -> !member.isLastCheckValid())
            .thenComparingInt(Member::depth)
            .thenComparing(Member::key);

    private final String name;
    private final Shape shape;
    private final List<Member> members;

    /** The direct replicas of each member, in the order of {@link #members}. */
    private final List<List<Member>> replicas;

    private final List<Member> roots;
    private final Map<Object, Object> derivedValues = new ConcurrentHashMap<>(2);

    /** Which member replicates from which. Most probes leave this unchanged, so successive topologies share it. */
    private static final class Shape {
        static final int NO_SOURCE = -1;

        final Map<InstanceKey, Integer> indexByKey = new HashMap<>();
        final int[] sourceIndexes;

        Shape(List<Member> members) {
            members.forEach(member -> indexByKey.put(member.key(), indexByKey.size()));
            sourceIndexes = new int[members.size()];
            for (int i = 0; i < sourceIndexes.length; i++) {
                sourceIndexes[i] = members.get(i)
                        .observation()
                        .upstream()
                        .map(indexByKey::get)
                        .orElse(NO_SOURCE);
            }
        }
    }

    private Topology(String name, List<Member> sortedMembers, Shape shape) {
        this.name = name;
        this.shape = shape;
        this.members = List.copyOf(sortedMembers);
        this.replicas = groupBySource(members, shape);
        this.roots = findRoots(members);
    }

    /**
     * Builds a topology. A source without an observation becomes an unprobed member.
     *
     * @param name the cluster name, which is the root's {@code host:port}
     * @param annotations called once for each server
     */
    public static Topology of(
            String name, Collection<Observation> observations, Function<InstanceKey, Annotations> annotations) {
        Map<InstanceKey, Observation> observationsByKey = new HashMap<>();
        for (Observation observation : observations) {
            observationsByKey.put(observation.key(), observation);
        }
        for (Observation observation : observations) {
            InstanceKey upstream = observation.upstream().orElse(null);
            if (upstream != null) {
                observationsByKey.computeIfAbsent(upstream, Observation::unprobed);
            }
        }
        SortedMap<InstanceKey, Member> members = new TreeMap<>();
        observationsByKey.forEach((key, observation) -> members.put(
                key,
                new Member(
                        observation,
                        annotations.apply(key),
                        depthOf(key, name, observationsByKey),
                        isCoPrimary(observation, observationsByKey))));
        List<Member> sortedMembers = List.copyOf(members.values());
        return new Topology(name, sortedMembers, new Shape(sortedMembers));
    }

    /** Like {@link #of} with this topology's name, but much cheaper if the same servers, sorted by key, have the same sources. */
    public Topology with(Collection<Observation> observations, Function<InstanceKey, Annotations> annotations) {
        if (!hasShapeOf(observations)) {
            return of(name, observations, annotations);
        }
        List<Member> updatedMembers = new ArrayList<>(members.size());
        for (Observation observation : observations) {
            Member previous = members.get(updatedMembers.size());
            updatedMembers.add(new Member(
                    observation, annotations.apply(observation.key()), previous.depth(), previous.isCoPrimary()));
        }
        return new Topology(name, updatedMembers, shape);
    }

    @SuppressWarnings("ReferenceEquality") // Most observations are the very same as before.
    private boolean hasShapeOf(Collection<Observation> observations) {
        if (observations.size() != members.size()) {
            return false;
        }
        int index = 0;
        for (Observation observation : observations) {
            Observation previous = members.get(index++).observation();
            if (observation != previous
                    && !(observation.key().equals(previous.key())
                            && observation.upstream().equals(previous.upstream()))) {
                return false;
            }
        }
        return true;
    }

    private static int depthOf(InstanceKey key, String name, Map<InstanceKey, Observation> observationsByKey) {
        Set<InstanceKey> visited = new HashSet<>();
        InstanceKey current = key;
        int depth = 0;
        while (visited.add(current)) {
            Optional<InstanceKey> upstream = upstream(current, observationsByKey);
            if (upstream.isEmpty() || isRootOfRing(current, name, observationsByKey)) {
                return depth;
            }
            current = upstream.get();
            depth++;
        }
        return Math.max(0, visited.size() - 1);
    }

    private static boolean isRootOfRing(InstanceKey key, String name, Map<InstanceKey, Observation> observationsByKey) {
        Observation observation = observationsByKey.get(key);
        return observation != null
                && name.startsWith(key.host())
                && key.toString().equals(name)
                && isInRing(key, observationsByKey);
    }

    private static boolean isInRing(InstanceKey key, Map<InstanceKey, Observation> observationsByKey) {
        Set<InstanceKey> visited = new HashSet<>();
        Optional<InstanceKey> current = upstream(key, observationsByKey);
        while (current.isPresent() && visited.add(current.get())) {
            if (current.get().equals(key)) {
                return true;
            }
            current = upstream(current.get(), observationsByKey);
        }
        return false;
    }

    private static boolean isCoPrimary(Observation observation, Map<InstanceKey, Observation> observationsByKey) {
        InstanceKey source = observation.upstream().orElse(null);
        return source != null
                && observation.key().equals(upstream(source, observationsByKey).orElse(null));
    }

    private static Optional<InstanceKey> upstream(InstanceKey key, Map<InstanceKey, Observation> observationsByKey) {
        Observation observation = observationsByKey.get(key);
        return observation == null ? Optional.empty() : observation.upstream();
    }

    private static List<List<Member>> groupBySource(List<Member> members, Shape shape) {
        List<List<Member>> bySource = new ArrayList<>(Collections.nCopies(members.size(), List.of()));
        for (int i = 0; i < members.size(); i++) {
            int source = shape.sourceIndexes[i];
            if (source != Shape.NO_SOURCE) {
                if (bySource.get(source).isEmpty()) {
                    bySource.set(source, new ArrayList<>(4));
                }
                bySource.get(source).add(members.get(i));
            }
        }
        bySource.replaceAll(List::copyOf);
        return bySource;
    }

    /** Computes an immutable value that depends only on this topology, once for each type. */
    public <T> T derive(Class<T> type, Function<Topology, T> derivation) {
        Object value = derivedValues.get(type);
        if (value == null) {
            value = derivation.apply(this);
            derivedValues.put(type, value);
        }
        return type.cast(value);
    }

    /** The root's {@code host:port}, which orchestrator calls the cluster name. */
    public String name() {
        return name;
    }

    /** All servers, sorted by key. */
    public Collection<Member> members() {
        return members;
    }

    /** The active downtime of the whole cluster. It is stored in the annotations of every member. */
    public Optional<ClusterDowntime> downtimeAt(Instant now) {
        return members().stream()
                .findFirst()
                .flatMap(member -> member.annotations().clusterDowntimeAt(now));
    }

    public Optional<Member> member(InstanceKey key) {
        Integer index = shape.indexByKey.get(key);
        return index == null ? Optional.empty() : Optional.of(members.get(index));
    }

    /** The server as it was last read, even if its latest probe has failed. */
    public Optional<Instance> instance(InstanceKey key) {
        return member(key).flatMap(Member::instance);
    }

    /** Empty unless the server's latest probe has succeeded. */
    public Optional<Instance> reachableInstance(InstanceKey key) {
        return member(key).filter(Member::isLastCheckValid).flatMap(Member::instance);
    }

    /** The direct replicas, sorted by key. Group Replication secondaries count as replicas of their primary. */
    public List<Member> replicasOf(InstanceKey key) {
        Integer index = shape.indexByKey.get(key);
        return index == null ? List.of() : replicas.get(index);
    }

    /** The direct and indirect replicas. */
    public List<Member> serversBelow(InstanceKey key) {
        return members().stream()
                .filter(member -> !member.key().equals(key) && isAncestor(key, member.key()))
                .toList();
    }

    public Optional<Member> sourceOf(InstanceKey key) {
        Integer index = shape.indexByKey.get(key);
        int source = index == null ? Shape.NO_SOURCE : shape.sourceIndexes[index];
        return source == Shape.NO_SOURCE ? Optional.empty() : Optional.of(members.get(source));
    }

    /**
     * The servers at depth 0 and the co-primaries. Writable servers come first, then reachable servers; ties are
     * ordered by depth and key.
     */
    public List<Member> roots() {
        return roots;
    }

    private static List<Member> findRoots(List<Member> members) {
        List<Member> roots = new ArrayList<>(1);
        for (Member member : members) {
            if (member.depth() == 0 || member.isCoPrimary()) {
                roots.add(member);
            }
        }
        roots.sort(ROOT_ORDER);
        return List.copyOf(roots);
    }

    private static boolean isNotWritable(Member member) {
        return member.instance().map(Instance::isReadOnly).orElse(true);
    }

    /**
     * The first of the {@link #roots()}; empty only for an empty topology, or for a ring that is not named after one of
     * its members.
     */
    public Optional<Member> primary() {
        return roots.isEmpty() ? Optional.empty() : Optional.of(roots.get(0));
    }

    public boolean isAncestor(InstanceKey ancestor, InstanceKey descendant) {
        Set<InstanceKey> visited = new HashSet<>();
        Optional<Member> current = sourceOf(descendant);
        while (current.isPresent() && visited.add(current.get().key())) {
            if (current.get().key().equals(ancestor)) {
                return true;
            }
            current = sourceOf(current.get().key());
        }
        return false;
    }

    /** Prints the tree in the console's format, for messages and test failures. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        Set<InstanceKey> printed = new HashSet<>();
        roots().forEach(root -> print(root, 0, text, printed));
        members.forEach(member -> print(member, 0, text, printed));
        return text.toString();
    }

    private void print(Member member, int indent, StringBuilder text, Set<InstanceKey> printed) {
        if (!printed.add(member.key())) {
            return;
        }
        text.append("  ".repeat(indent)).append(indent > 0 ? "+ " : "").append(member.key());
        text.append(member.isLastCheckValid() ? "" : " unreachable").append('\n');
        replicasOf(member.key()).forEach(replica -> print(replica, indent + 1, text, printed));
    }
}
