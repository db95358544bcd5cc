package io.quorate.supervision;

import io.quorate.model.InstanceKey;
import io.quorate.statemachine.ClusterChange;
import io.quorate.statemachine.ClusterChange.Follow;
import io.quorate.statemachine.ClusterChange.Identify;
import io.quorate.statemachine.ClusterChange.Retire;
import io.quorate.statemachine.ClusterChange.Review;
import io.quorate.statemachine.ClusterRegistry;
import io.quorate.statemachine.ClusterRegistry.Entry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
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
 * <p>A recorded cluster is matched to the topology that contains most of its servers. It stays with its recorded
 * primary, however, while that primary is writable and has a replica. Servers that have left get a cluster ID of their
 * own once their topology is stable, and belong to their former cluster until then.
 *
 * <p>The leader calls this class every two seconds, which takes about 13 ms of processor time for 10,000 servers. Not
 * thread-safe.
 */
public final class ClusterMatcher {

    /**
     * How long a topology's servers must stay the same before it counts as stable. Operators move replicas one at a
     * time, with pauses, so one cluster can look like several for minutes.
     */
    static final Duration STABLE_AFTER = Duration.ofMinutes(10);

    /**
     * How long a cluster must appear to have a new primary before that is recorded. The probes that show the change
     * arrive at different times.
     */
    static final Duration CONFIRMED_AFTER = Duration.ofSeconds(3);

    public enum PrimaryState {
        /** A failover has replaced the primary, so no recorded cluster moves to this topology. */
        FENCED,
        UNREACHABLE,
        READ_ONLY,
        WRITABLE
    }

    /**
     * An observed topology.
     *
     * @param alias the alias that the topology has now
     * @param claimedAlias the alias that the topology would have if no other cluster claimed it. It is never
     * recorded, because two clusters would then own the same alias, which would move between them whenever a
     * primary became unreachable
     * @param reachable the members whose last probe succeeded
     * @param wasReplaced whether a failover replaced the top server, and that server has not rejoined since
     * @param multiSourceReplicas the multi-source replicas, which are in several clusters and so do not identify this cluster
     */
    public record Observed(
            String name,
            String alias,
            String claimedAlias,
            PrimaryState primaryState,
            Set<InstanceKey> members,
            Set<InstanceKey> reachable,
            boolean wasReplaced,
            Set<InstanceKey> multiSourceReplicas) {

        /** Creates a topology that has no multi-source replicas. */
        public Observed(
                String name,
                String alias,
                String claimedAlias,
                PrimaryState primaryState,
                Set<InstanceKey> members,
                Set<InstanceKey> reachable,
                boolean wasReplaced) {
            this(name, alias, claimedAlias, primaryState, members, reachable, wasReplaced, Set.of());
        }

        private boolean isWritableWithReplica() {
            return primaryState == PrimaryState.WRITABLE && reachable.size() > 1;
        }
    }

    /** A value, and the time since which it has been unchanged. */
    private record Since<T>(T value, Instant at) {

        static <T> Since<T> of(@Nullable Since<T> before, T value, Instant now) {
            return before != null && before.value().equals(value) ? before : new Since<>(value, now);
        }

        boolean hasLasted(Duration time, Instant now) {
            return !at.plus(time).isAfter(now);
        }
    }

    /**
     * A recorded cluster, and the observed topology that appears to be that cluster. {@code sharedServerCount} is the
     * number of servers that the two have in common.
     */
    private record Claim(String name, Entry entry, Observed home, long shared) {

        boolean isAtHome() {
            return name.equals(home.name());
        }

        static final Comparator<Claim> GREATEST_FIRST = Comparator.comparingLong(Claim::shared)
                .reversed()
                .thenComparing(claim -> !claim.isAtHome())
                .thenComparing(claim -> claim.entry().id());
    }

    private final Supplier<String> ids;
    private Map<String, Since<Set<InstanceKey>>> memberships = Map.of();
    /** By cluster ID, the name of the other topology that the cluster appears to have moved to. */
    private Map<String, Since<String>> homes = Map.of();

    /**
     * Topologies that split off from a cluster and were writable while the cluster's own primary was writable too, each
     * with its servers at that time.
     */
    private final Map<String, Set<InstanceKey>> splitOff = new HashMap<>();

    /** Names that a cluster has moved away from, while a separate topology still has that name. */
    private final Set<String> formerNames = new HashSet<>();

    /** @param ids returns a new cluster ID on each call */
    public ClusterMatcher(Supplier<String> ids) {
        this.ids = ids;
    }

    /**
     * The changes to propose, in order.
     *
     * @param watched all known servers
     * @param busy primaries that a running recovery is replacing; that recovery records the cluster's new primary
     *     itself
     */
    public List<ClusterChange> changes(
            Collection<Observed> clusters,
            ClusterRegistry registry,
            Set<InstanceKey> watched,
            Set<InstanceKey> busy,
            Instant now) {
        Map<String, Observed> seen = new TreeMap<>();
        clusters.forEach(cluster -> seen.put(cluster.name(), cluster));
        remember(seen, now);
        List<Claim> claims = claims(seen, registry, busy, now);
        Map<String, Claim> owners = new TreeMap<>();
        claims.stream()
                .sorted(Claim.GREATEST_FIRST)
                .forEach(claim -> owners.putIfAbsent(claim.home().name(), claim));

        RecordedMembers recorded = new RecordedMembers(registry);
        Set<InstanceKey> fenced = seen.values().stream()
                .filter(cluster -> cluster.primaryState() == PrimaryState.FENCED)
                .flatMap(cluster -> cluster.members().stream())
                .collect(Collectors.toSet());
        owners.values().stream().filter(claim -> !claim.isAtHome()).forEach(claim -> formerNames.add(claim.name()));
        List<ClusterChange> changes = new ArrayList<>();
        claims.stream()
                .filter(claim -> !seen.containsKey(claim.name()))
                .filter(claim -> !claim.equals(owners.get(claim.home().name())))
                .filter(claim -> isStable(claim.home(), now))
                .forEach(claim -> changes.add(new Retire(claim.name())));
        registry.byName().forEach((name, entry) -> {
            if (!seen.containsKey(name) && entry.members().stream().noneMatch(watched::contains)) {
                changes.add(new Retire(name));
            }
        });
        owners.values().stream()
                .flatMap(claim ->
                        claim.isAtHome() ? review(claim, recorded, fenced, now).stream() : Stream.of(follow(claim)))
                .forEach(changes::add);
        seen.values().stream()
                .filter(cluster -> registry.named(cluster.name()).isEmpty() && !owners.containsKey(cluster.name()))
                .filter(cluster -> !cluster.reachable().isEmpty() && cluster.primaryState() != PrimaryState.FENCED)
                .filter(cluster -> isStable(cluster, now) || recorded.isDisjointFrom(cluster.members(), cluster))
                .map(cluster ->
                        new Identify(cluster.name(), ids.get(), cluster.alias(), new TreeSet<>(cluster.members())))
                .forEach(changes::add);
        return changes;
    }

    private void remember(Map<String, Observed> seen, Instant now) {
        Map<String, Since<Set<InstanceKey>>> next = new HashMap<>();
        seen.forEach((name, cluster) -> next.put(name, Since.of(memberships.get(name), cluster.members(), now)));
        memberships = next;
        splitOff.keySet().retainAll(seen.keySet());
        formerNames.retainAll(seen.keySet());
    }

    private boolean isStable(Observed cluster, Instant now) {
        Since<Set<InstanceKey>> membership = memberships.get(cluster.name());
        return membership != null && membership.hasLasted(STABLE_AFTER, now);
    }

    // ---- locating the recorded clusters

    /** The topology of each reachable server. */
    private static Map<InstanceKey, String> locations(Map<String, Observed> seen) {
        Map<InstanceKey, String> locations = new HashMap<>();
        seen.values()
                .forEach(cluster -> cluster.reachable().stream()
                        .filter(key -> !cluster.multiSourceReplicas().contains(key)
                                || key.toString().equals(cluster.name()))
                        .forEach(key -> locations.put(key, cluster.name())));
        return locations;
    }

    private List<Claim> claims(
            Map<String, Observed> seen, ClusterRegistry registry, Set<InstanceKey> busy, Instant now) {
        Map<InstanceKey, String> locations = locations(seen);
        Map<String, Since<String>> next = new HashMap<>();
        List<Claim> claims = new ArrayList<>();
        registry.byName().forEach((name, entry) -> {
            Optional<Observed> own = Optional.ofNullable(seen.get(name));
            Map<String, Long> shares = new TreeMap<>();
            entry.members().stream()
                    .flatMap(key -> Stream.ofNullable(locations.get(key)))
                    .forEach(location -> shares.merge(location, 1L, Long::sum));
            own.ifPresent(home -> rememberSplits(home, shares.keySet(), seen));
            long stayed = own.filter(home -> home.primaryState() == PrimaryState.FENCED)
                            .isPresent()
                    ? 0
                    : shares.getOrDefault(name, 0L);
            Optional<Claim> elsewhere = shares.entrySet().stream()
                    .filter(share -> share.getValue() > stayed)
                    .flatMap(share -> Stream.ofNullable(seen.get(share.getKey()))
                            .filter(other -> mayFollow(own, other))
                            .map(other -> new Claim(name, entry, other, share.getValue())))
                    .min(Claim.GREATEST_FIRST);
            if (elsewhere.isPresent()) {
                Since<String> since =
                        Since.of(homes.get(entry.id()), elsewhere.get().home().name(), now);
                next.put(entry.id(), since);
                elsewhere
                        .filter(claim -> since.hasLasted(CONFIRMED_AFTER, now))
                        .filter(claim -> entry.members().stream().noneMatch(busy::contains))
                        .ifPresent(claims::add);
            } else {
                own.ifPresent(home -> claims.add(new Claim(name, entry, home, stayed)));
            }
        });
        homes = next;
        return claims;
    }

    private void rememberSplits(Observed home, Set<String> parts, Map<String, Observed> seen) {
        if (home.primaryState() == PrimaryState.WRITABLE) {
            parts.stream()
                    .flatMap(name -> Stream.ofNullable(seen.get(name)))
                    .filter(part -> part.primaryState() == PrimaryState.WRITABLE)
                    .forEach(part -> splitOff.put(part.name(), part.members()));
        }
        splitOff.remove(home.name());
    }

    /**
     * Whether the other topology lacks writes that the cluster's recorded primary has accepted, so that the cluster
     * must not move there. A server that split off earlier must not take over the cluster when the primary becomes
     * unreachable, and a former primary must not take it back by returning.
     */
    private boolean isStale(Observed own, Observed other) {
        boolean isUnchanged = splitOff.getOrDefault(other.name(), Set.of()).containsAll(other.members());
        boolean isFormer = other.wasReplaced() || formerNames.contains(other.name());
        return (own.primaryState() == PrimaryState.UNREACHABLE && isUnchanged)
                || (isFormer
                        && (own.primaryState() == PrimaryState.WRITABLE
                                || other.primaryState() != PrimaryState.WRITABLE));
    }

    /**
     * Whether the recorded cluster may move from its own topology to the other topology. It never moves to an
     * unreachable primary, nor to a read-only primary while its own primary is writable.
     */
    private boolean mayFollow(Optional<Observed> own, Observed other) {
        if (own.filter(home -> home.isWritableWithReplica() || isStale(home, other))
                .isPresent()) {
            return false;
        }
        boolean isWritable = own.filter(cluster -> cluster.primaryState() == PrimaryState.WRITABLE)
                .isPresent();
        return other.primaryState() == PrimaryState.WRITABLE
                || (!isWritable && other.primaryState() == PrimaryState.READ_ONLY);
    }

    // ---- changes to the records

    private static Follow follow(Claim claim) {
        String alias = claim.entry().alias();
        boolean isDetectable =
                alias.equals(claim.name()) || alias.equals(claim.home().claimedAlias());
        return new Follow(claim.name(), claim.home().name(), isDetectable ? "" : alias);
    }

    /**
     * The update of the cluster's recorded members and alias, if any. New members are recorded at once. Members are
     * removed only once the topology is stable, because a disconnected server often returns.
     */
    private Optional<ClusterChange> review(
            Claim claim, RecordedMembers recorded, Set<InstanceKey> fenced, Instant now) {
        Entry entry = claim.entry();
        Observed home = claim.home();
        if (home.reachable().isEmpty() || home.primaryState() == PrimaryState.FENCED) {
            // Keep the record as it is. If this node restarted after the servers became unreachable, it knows only
            // their names and cannot detect the alias.
            return Optional.empty();
        }
        TreeSet<InstanceKey> members = new TreeSet<>(home.members());
        entry.members().stream().filter(fenced::contains).forEach(members::add);
        boolean hasChanged = !members.equals(entry.members());
        boolean isSettled = hasChanged && (isStable(home, now) || hasOnlyGrown(entry, members, home, recorded));
        if (!isSettled && entry.alias().equals(home.alias())) {
            return Optional.empty();
        }
        return Optional.of(new Review(home.name(), home.alias(), isSettled ? members : entry.members()));
    }

    private static boolean hasOnlyGrown(
            Entry entry, Set<InstanceKey> members, Observed home, RecordedMembers recorded) {
        return members.containsAll(entry.members())
                && recorded.isDisjointFrom(
                        members.stream()
                                .filter(key -> !entry.members().contains(key))
                                .toList(),
                        home);
    }

    /** The members of all recorded clusters. Collected on first use, because most rounds do not need them. */
    private static final class RecordedMembers {

        private final ClusterRegistry registry;
        private @Nullable Set<InstanceKey> keys;

        RecordedMembers(ClusterRegistry registry) {
            this.registry = registry;
        }

        /**
         * Whether none of the given servers belongs to a recorded cluster. Multi-source replicas are ignored, because
         * they may be in any number of clusters, unless they are the observed or recorded primary of a cluster.
         */
        boolean isDisjointFrom(Collection<InstanceKey> others, Observed cluster) {
            Set<InstanceKey> all = keys;
            if (all == null) {
                all = new HashSet<>();
                for (Entry entry : registry.byName().values()) {
                    all.addAll(entry.members());
                }
                keys = all;
            }
            return others.stream()
                    .filter(all::contains)
                    .allMatch(key -> cluster.multiSourceReplicas().contains(key)
                            && !key.toString().equals(cluster.name())
                            && registry.named(key.toString()).isEmpty());
        }
    }
}
