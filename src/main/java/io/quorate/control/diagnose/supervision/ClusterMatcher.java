package io.quorate.control.diagnose.supervision;

import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.ClusterChange.RegisterCluster;
import io.quorate.consensus.statemachine.ClusterChange.RemoveCluster;
import io.quorate.consensus.statemachine.ClusterChange.RenameCluster;
import io.quorate.consensus.statemachine.ClusterChange.UpdateCluster;
import io.quorate.consensus.statemachine.ClusterRegistry;
import io.quorate.consensus.statemachine.ClusterRegistry.Entry;
import io.quorate.model.InstanceKey;
import java.time.Duration;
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
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Matches the observed topologies to the recorded clusters, so that a cluster keeps its ID when its primary changes.
 * Quorate's recoveries and takeovers record a new primary themselves, but other tools and manual changes do not.
 *
 * <p>A recorded cluster is matched to the topology that contains most of its servers. However, as long as its
 * recorded primary is writable and has a replica, the cluster is matched to that primary's topology. Servers that have
 * split off get a new cluster ID once their topology is stable, and belong to their former cluster until then.
 *
 * <p>The leader calls this class every two seconds. Not thread-safe.
 */
public final class ClusterMatcher {

    /**
     * How long a topology's servers must stay the same before it counts as stable. Operators move replicas one at a
     * time, with pauses, so one cluster can look like several for minutes.
     */
    static final Duration MEMBERS_STABLE_AFTER = Duration.ofMinutes(10);

    /**
     * How long a cluster must appear to have a new primary before that is recorded. The probes that show the change
     * arrive at different times.
     */
    static final Duration NEW_PRIMARY_CONFIRMED_AFTER = Duration.ofSeconds(3);

    public enum PrimaryState {
        /** A failover has replaced the primary, or it is receiving a copy, so no recorded cluster moves to this topology. */
        FENCED,
        UNREACHABLE,
        READ_ONLY,
        WRITABLE
    }

    /**
     * An observed topology.
     *
     * @param alias the alias that the topology has now
     * @param claimedAlias the alias that the topology asks for, even if another cluster has it. This alias is never
     * recorded. Otherwise two clusters would own it, and it would switch between them whenever one of their primaries
     * became unreachable
     * @param reachable the members whose last probe succeeded
     * @param wasReplaced whether a failover replaced the topology's root server, and that server has not rejoined since
     * @param multiSourceReplicas the multi-source replicas, which are in several clusters and so do not identify this
     *     cluster
     */
    public record ObservedTopology(
            String name,
            String alias,
            String claimedAlias,
            PrimaryState primaryState,
            Set<InstanceKey> members,
            Set<InstanceKey> reachable,
            boolean wasReplaced,
            Set<InstanceKey> multiSourceReplicas) {
        private boolean isWritableWithReplica() {
            return primaryState == PrimaryState.WRITABLE && reachable.size() > 1;
        }
    }

    /** A value, and the time since which it has been unchanged. */
    private record TimedValue<T>(T value, Instant since) {
        static <T> TimedValue<T> of(@Nullable TimedValue<T> before, T value, Instant now) {
            return before != null && before.value().equals(value) ? before : new TimedValue<>(value, now);
        }

        boolean hasLasted(Duration duration, Instant now) {
            return !since.plus(duration).isAfter(now);
        }
    }

    /**
     * A recorded cluster, and the observed topology that appears to be that cluster. {@code sharedServerCount} is the
     * number of servers that the two have in common.
     */
    private record Match(String name, Entry entry, ObservedTopology topology, long sharedServerCount) {
        boolean hasSameName() {
            return name.equals(topology.name());
        }

        static final Comparator<Match> BEST_FIRST = Comparator.comparingLong(Match::sharedServerCount)
                .reversed()
                .thenComparing(match -> !match.hasSameName())
                .thenComparing(match -> match.entry().id());
    }

    private record Inputs(
            List<ObservedTopology> topologies,
            ClusterRegistry registry,
            Set<InstanceKey> knownServers,
            Set<InstanceKey> primariesInRecovery) {}

    private final Supplier<String> idGenerator;
    private @Nullable Inputs lastInputs;
    /** Until this time, {@link #lastInputs} call for no change. */
    private Instant unchangedUntil = Instant.MIN;

    private Map<String, TimedValue<Set<InstanceKey>>> memberships = Map.of();
    /** By cluster ID, the name of the other topology that the cluster appears to have moved to. */
    private Map<String, TimedValue<String>> pendingRenames = Map.of();

    /**
     * Topologies that split off from a cluster and were writable at the same time as the cluster's own primary. Maps
     * each topology's name to the servers that it had at that time.
     */
    private final Map<String, Set<InstanceKey>> splitOffTopologies = new HashMap<>();

    /** Former names of renamed clusters. A name is kept as long as an observed topology still has it. */
    private final Set<String> formerNames = new HashSet<>();

    /** @param idGenerator returns a new cluster ID on each call */
    public ClusterMatcher(Supplier<String> idGenerator) {
        this.idGenerator = idGenerator;
    }

    /**
     * The changes to propose, in order.
     *
     * @param knownServers all known servers
     * @param primariesInRecovery primaries that a running recovery is replacing; that recovery records the cluster's
     *     new primary itself
     */
    public List<ClusterChange> changes(
            Collection<ObservedTopology> topologies,
            ClusterRegistry registry,
            Set<InstanceKey> knownServers,
            Set<InstanceKey> primariesInRecovery,
            Instant now) {
        Inputs inputs = new Inputs(List.copyOf(topologies), registry, knownServers, primariesInRecovery);
        if (now.isBefore(unchangedUntil) && inputs.equals(lastInputs)) {
            return List.of();
        }
        Map<String, Set<InstanceKey>> earlierSplits = new HashMap<>(splitOffTopologies);
        Set<String> earlierNames = new HashSet<>(formerNames);
        List<ClusterChange> changes = computeChanges(topologies, registry, knownServers, primariesInRecovery, now);
        boolean isSettled = changes.isEmpty()
                && pendingRenames.isEmpty()
                && earlierSplits.equals(splitOffTopologies)
                && earlierNames.equals(formerNames);
        lastInputs = inputs;
        unchangedUntil = isSettled ? nextStableAt(now) : Instant.MIN;
        return changes;
    }

    /** When the next topology becomes stable. */
    private Instant nextStableAt(Instant now) {
        return memberships.values().stream()
                .map(membership -> membership.since().plus(MEMBERS_STABLE_AFTER))
                .filter(now::isBefore)
                .min(Comparator.naturalOrder())
                .orElse(Instant.MAX);
    }

    /** Like {@link #changes}, but never reuses the last result. */
    List<ClusterChange> computeChanges(
            Collection<ObservedTopology> topologies,
            ClusterRegistry registry,
            Set<InstanceKey> knownServers,
            Set<InstanceKey> primariesInRecovery,
            Instant now) {
        Map<String, ObservedTopology> topologiesByName = new TreeMap<>();
        topologies.forEach(topology -> topologiesByName.put(topology.name(), topology));
        trackMemberships(topologiesByName, now);
        List<Match> matches = findMatches(topologiesByName, registry, primariesInRecovery, now);
        Map<String, Match> bestMatches = new TreeMap<>();
        matches.stream()
                .sorted(Match.BEST_FIRST)
                .forEach(match -> bestMatches.putIfAbsent(match.topology().name(), match));

        RecordedMembers recordedMembers = new RecordedMembers(registry);
        Set<InstanceKey> fencedMembers = topologiesByName.values().stream()
                .filter(topology -> topology.primaryState() == PrimaryState.FENCED)
                .flatMap(topology -> topology.members().stream())
                .collect(Collectors.toSet());
        bestMatches.values().stream()
                .filter(match -> !match.hasSameName())
                .forEach(match -> formerNames.add(match.name()));
        List<ClusterChange> changes = new ArrayList<>();
        matches.stream()
                .filter(match -> !topologiesByName.containsKey(match.name()))
                .filter(match -> !match.equals(bestMatches.get(match.topology().name())))
                .filter(match -> isStable(match.topology(), now))
                .forEach(match -> changes.add(new RemoveCluster(match.name())));
        registry.byName().forEach((name, entry) -> {
            if (!topologiesByName.containsKey(name) && entry.members().stream().noneMatch(knownServers::contains)) {
                changes.add(new RemoveCluster(name));
            }
        });
        bestMatches.values().stream()
                .flatMap(match -> match.hasSameName()
                        ? membersAndAliasUpdate(match, recordedMembers, fencedMembers, now).stream()
                        : Stream.of(renameChange(match)))
                .forEach(changes::add);
        Set<InstanceKey> movingServers = movingServers(topologies);
        topologiesByName.values().stream()
                .filter(topology ->
                        registry.findByName(topology.name()).isEmpty() && !bestMatches.containsKey(topology.name()))
                .filter(topology -> !topology.reachable().isEmpty() && topology.primaryState() != PrimaryState.FENCED)
                .filter(topology -> isStable(topology, now)
                        || (recordedMembers.isDisjointFrom(topology.members(), topology)
                                && Collections.disjoint(movingServers, topology.reachable())))
                .map(topology -> new RegisterCluster(
                        topology.name(), idGenerator.get(), topology.alias(), new TreeSet<>(topology.members())))
                .forEach(changes::add);
        return changes;
    }

    /**
     * The servers that have joined one topology and not yet left another. Recorded in both clusters, such a server could
     * pass for a promoted multi-source replica.
     */
    private static Set<InstanceKey> movingServers(Collection<ObservedTopology> topologies) {
        Set<InstanceKey> seenServers = new HashSet<>();
        Set<InstanceKey> movingServers = new HashSet<>();
        for (ObservedTopology topology : topologies) {
            for (InstanceKey key : topology.reachable()) {
                if (!topology.multiSourceReplicas().contains(key) && !seenServers.add(key)) {
                    movingServers.add(key);
                }
            }
        }
        return movingServers;
    }

    private void trackMemberships(Map<String, ObservedTopology> topologiesByName, Instant now) {
        Map<String, TimedValue<Set<InstanceKey>>> updatedMemberships = new HashMap<>();
        topologiesByName.forEach((name, topology) ->
                updatedMemberships.put(name, TimedValue.of(memberships.get(name), topology.members(), now)));
        memberships = updatedMemberships;
        splitOffTopologies.keySet().retainAll(topologiesByName.keySet());
        formerNames.retainAll(topologiesByName.keySet());
    }

    private boolean isStable(ObservedTopology topology, Instant now) {
        TimedValue<Set<InstanceKey>> membership = memberships.get(topology.name());
        return membership != null && membership.hasLasted(MEMBERS_STABLE_AFTER, now);
    }

    // ---- locating the recorded clusters

    /** The topology of each reachable server. */
    private static Map<InstanceKey, String> topologyNameByServer(Map<String, ObservedTopology> topologiesByName) {
        Map<InstanceKey, String> topologyNameByServer = new HashMap<>();
        topologiesByName
                .values()
                .forEach(topology -> topology.reachable().stream()
                        .filter(key -> !topology.multiSourceReplicas().contains(key)
                                || key.toString().equals(topology.name()))
                        .forEach(key -> topologyNameByServer.put(key, topology.name())));
        return topologyNameByServer;
    }

    private List<Match> findMatches(
            Map<String, ObservedTopology> topologiesByName,
            ClusterRegistry registry,
            Set<InstanceKey> primariesInRecovery,
            Instant now) {
        Map<InstanceKey, String> topologyNameByServer = topologyNameByServer(topologiesByName);
        Map<String, TimedValue<String>> updatedRenames = new HashMap<>();
        List<Match> matches = new ArrayList<>();
        registry.byName().forEach((name, entry) -> {
            Optional<ObservedTopology> recordedTopology = Optional.ofNullable(topologiesByName.get(name));
            Map<String, Long> sharedCounts = new TreeMap<>();
            entry.members().stream()
                    .flatMap(key -> Stream.ofNullable(topologyNameByServer.get(key)))
                    .forEach(topologyName -> sharedCounts.merge(topologyName, 1L, Long::sum));
            recordedTopology.ifPresent(
                    ownTopology -> trackSplits(ownTopology, sharedCounts.keySet(), topologiesByName));
            long ownSharedCount = recordedTopology
                            .filter(ownTopology -> ownTopology.primaryState() == PrimaryState.FENCED)
                            .isPresent()
                    ? 0
                    : sharedCounts.getOrDefault(name, 0L);
            Optional<Match> betterMatch = sharedCounts.entrySet().stream()
                    .filter(sharedCount -> sharedCount.getValue() > ownSharedCount)
                    .flatMap(sharedCount -> Stream.ofNullable(topologiesByName.get(sharedCount.getKey()))
                            .filter(other -> mayMoveTo(recordedTopology, other))
                            .map(other -> new Match(name, entry, other, sharedCount.getValue())))
                    .min(Match.BEST_FIRST);
            if (betterMatch.isPresent()) {
                TimedValue<String> pendingRename = TimedValue.of(
                        pendingRenames.get(entry.id()),
                        betterMatch.get().topology().name(),
                        now);
                updatedRenames.put(entry.id(), pendingRename);
                betterMatch
                        .filter(match -> pendingRename.hasLasted(NEW_PRIMARY_CONFIRMED_AFTER, now))
                        .filter(match -> entry.members().stream().noneMatch(primariesInRecovery::contains))
                        .ifPresent(matches::add);
            } else {
                recordedTopology.ifPresent(
                        ownTopology -> matches.add(new Match(name, entry, ownTopology, ownSharedCount)));
            }
        });
        pendingRenames = updatedRenames;
        return matches;
    }

    private void trackSplits(
            ObservedTopology ownTopology, Set<String> topologyNames, Map<String, ObservedTopology> topologiesByName) {
        if (ownTopology.primaryState() == PrimaryState.WRITABLE) {
            topologyNames.stream()
                    .flatMap(name -> Stream.ofNullable(topologiesByName.get(name)))
                    .filter(otherTopology -> otherTopology.primaryState() == PrimaryState.WRITABLE)
                    .forEach(otherTopology -> splitOffTopologies.put(otherTopology.name(), otherTopology.members()));
        }
        splitOffTopologies.remove(ownTopology.name());
    }

    /**
     * Whether the other topology lacks writes that the cluster's recorded primary has accepted, in which case the
     * cluster must not be matched to it. This covers a server that split off before the primary became unreachable,
     * and a former primary that has returned.
     */
    private boolean isStale(ObservedTopology recordedTopology, ObservedTopology other) {
        boolean hasNotGrownSinceSplit =
                splitOffTopologies.getOrDefault(other.name(), Set.of()).containsAll(other.members());
        boolean isFormerPrimary = other.wasReplaced() || formerNames.contains(other.name());
        return (recordedTopology.primaryState() == PrimaryState.UNREACHABLE && hasNotGrownSinceSplit)
                || (isFormerPrimary
                        && (recordedTopology.primaryState() == PrimaryState.WRITABLE
                                || other.primaryState() != PrimaryState.WRITABLE));
    }

    /**
     * Whether the recorded cluster may move from its own topology to the other topology. It never moves to an
     * unreachable primary, nor to a read-only primary while its own primary is writable.
     */
    private boolean mayMoveTo(Optional<ObservedTopology> recordedTopology, ObservedTopology other) {
        if (recordedTopology
                .filter(topology -> topology.isWritableWithReplica() || isStale(topology, other))
                .isPresent()) {
            return false;
        }
        boolean isOwnPrimaryWritable = recordedTopology
                .filter(topology -> topology.primaryState() == PrimaryState.WRITABLE)
                .isPresent();
        return other.primaryState() == PrimaryState.WRITABLE
                || (!isOwnPrimaryWritable && other.primaryState() == PrimaryState.READ_ONLY);
    }

    // ---- changes to the records

    private static RenameCluster renameChange(Match match) {
        String alias = match.entry().alias();
        boolean needsNoAliasOverride =
                alias.equals(match.name()) || alias.equals(match.topology().claimedAlias());
        return new RenameCluster(match.name(), match.topology().name(), needsNoAliasOverride ? "" : alias);
    }

    /**
     * The update of the cluster's recorded members and alias, if any. New members are recorded at once. Members are
     * removed only once the topology is stable, because a disconnected server often returns.
     */
    private Optional<ClusterChange> membersAndAliasUpdate(
            Match match, RecordedMembers recordedMembers, Set<InstanceKey> fencedMembers, Instant now) {
        Entry entry = match.entry();
        ObservedTopology topology = match.topology();
        if (topology.reachable().isEmpty() || topology.primaryState() == PrimaryState.FENCED) {
            // Keep the record as it is. If this node restarted after the servers became unreachable, it knows only
            // their names and cannot detect the alias.
            return Optional.empty();
        }
        TreeSet<InstanceKey> members = new TreeSet<>(topology.members());
        entry.members().stream().filter(fencedMembers::contains).forEach(members::add);
        boolean hasChanged = !members.equals(entry.members());
        boolean shouldUpdateMembers =
                hasChanged && (isStable(topology, now) || hasOnlyGrown(entry, members, topology, recordedMembers));
        if (!shouldUpdateMembers && entry.alias().equals(topology.alias())) {
            return Optional.empty();
        }
        return Optional.of(
                new UpdateCluster(topology.name(), topology.alias(), shouldUpdateMembers ? members : entry.members()));
    }

    private static boolean hasOnlyGrown(
            Entry entry, Set<InstanceKey> members, ObservedTopology topology, RecordedMembers recordedMembers) {
        return members.containsAll(entry.members())
                && recordedMembers.isDisjointFrom(
                        members.stream()
                                .filter(key -> !entry.members().contains(key))
                                .toList(),
                        topology);
    }

    /** The members of all recorded clusters. Collected on first use, because they are rarely needed. */
    private static final class RecordedMembers {

        private final ClusterRegistry registry;
        private @Nullable Set<InstanceKey> keys;

        RecordedMembers(ClusterRegistry registry) {
            this.registry = registry;
        }

        /**
         * Whether none of the given servers belongs to a recorded cluster. A multi-source replica may be in any number
         * of clusters, so it counts only if it is the observed or recorded primary of a cluster.
         */
        boolean isDisjointFrom(Collection<InstanceKey> servers, ObservedTopology topology) {
            Set<InstanceKey> recordedKeys = keys;
            if (recordedKeys == null) {
                recordedKeys = new HashSet<>();
                for (Entry entry : registry.byName().values()) {
                    recordedKeys.addAll(entry.members());
                }
                keys = recordedKeys;
            }
            return servers.stream()
                    .filter(recordedKeys::contains)
                    .allMatch(key -> topology.multiSourceReplicas().contains(key)
                            && !key.toString().equals(topology.name())
                            && registry.findByName(key.toString()).isEmpty());
        }
    }
}
