package io.quorate.readmodel;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ServerStatus;
import io.quorate.statemachine.ClusterBook;
import io.quorate.statemachine.ClusterState;
import io.quorate.statemachine.RecoveryHistory;
import io.quorate.statemachine.ServerStatuses;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Makes the next view from the last one, keeping every part that did not change. Not thread-safe. */
final class ViewBuilder {

    private final ClusterNaming naming;

    /** What each cluster would like to be called, as of the last view. */
    private final Map<String, ClusterNaming.Claim> claims = new HashMap<>();

    private RecoveryHistory history = RecoveryHistory.EMPTY;
    private ServerStatuses statuses = ServerStatuses.EMPTY;

    ViewBuilder(ClusterNaming naming) {
        this.naming = naming;
    }

    static FleetView empty(ClusterState state) {
        return new FleetView(new TreeMap<>(), Map.of(), Map.of(), Map.of(), state);
    }

    FleetView next(
            FleetView last, Map<String, Optional<LiveReadModel.Arrival>> arrived, ClusterState state, Instant now) {
        boolean haveFencesChanged = updateStatuses(state.recoveries());
        if (arrived.isEmpty()
                && !haveFencesChanged
                && Identity.same(last.state().notes(), state.notes())
                && Identity.same(last.state().clusters(), state.clusters())) {
            return last.with(state);
        }
        SortedMap<String, ClusterView> clusters = new TreeMap<>(last.clustersByName());
        Set<String> touched = annotate(clusters, last.state(), state);
        arrived.forEach((name, arrival) -> place(clusters, name, arrival, state));
        touched.addAll(arrived.keySet());
        boolean isNamedAnew = haveFencesChanged || isNamedAnew(last.state(), state);
        boolean renamed =
                updateClaims(clusters, isNamedAnew ? clusters.keySet() : touched, last, state, now) || isNamedAnew;
        Map<String, String> nameByAlias = renamed ? name(clusters, state.clusters()) : last.aliases();
        return new FleetView(clusters, index(last, arrived, clusters), nameByAlias, last.blockedByKey(), state);
    }

    private boolean updateStatuses(RecoveryHistory latest) {
        ServerStatuses before = statuses;
        if (!Identity.same(history, latest)) {
            history = latest;
            statuses = latest.servers();
        }
        return !Identity.same(before, statuses) && !before.equals(statuses);
    }

    /** Whether the topology consists of a fenced server and the replicas that were left with it. */
    private boolean isFenced(ClusterView cluster) {
        return InstanceKey.parse(cluster.name())
                .flatMap(statuses::fenceOf)
                .filter(status -> cluster.member(status.primary()).isEmpty())
                .isPresent();
    }

    /** Whether people call a cluster something else than before. */
    private static boolean isNamedAnew(ClusterState before, ClusterState now) {
        return !Identity.same(before.clusters(), now.clusters())
                || !before.notes().aliasOverrides().equals(now.notes().aliasOverrides());
    }

    /** Says of servers what is said of them now; returns the clusters they are in. */
    private static Set<String> annotate(
            SortedMap<String, ClusterView> clusters, ClusterState before, ClusterState now) {
        Set<InstanceKey> keys = now.notes().changedSince(before.notes());
        Set<String> names = now.clusters().downtimesChangedSince(before.clusters());
        Set<String> touched = new HashSet<>();
        if (!keys.isEmpty() || !names.isEmpty()) {
            clusters.replaceAll((name, view) -> {
                if (!names.contains(name)
                        && keys.stream().noneMatch(key -> view.member(key).isPresent())) {
                    return view;
                }
                touched.add(name);
                return view.annotated(now.annotationsIn(name));
            });
        }
        return touched;
    }

    /** Whether somebody came, went, or wishes for another alias than before. */
    private boolean updateClaims(
            SortedMap<String, ClusterView> clusters,
            Set<String> names,
            FleetView last,
            ClusterState state,
            Instant now) {
        boolean changed = !clusters.keySet().equals(last.clustersByName().keySet());
        claims.keySet().retainAll(clusters.keySet());
        for (String name : names) {
            Optional<ClusterNaming.Claim> claim = Optional.ofNullable(clusters.get(name))
                    .filter(view -> !isFenced(view))
                    .flatMap(view ->
                            naming.claim(view.topology(), state.notes().aliasOverrides(), state.clusters(), now));
            Optional<ClusterNaming.Claim> before =
                    Optional.ofNullable(claim.isPresent() ? claims.put(name, claim.get()) : claims.remove(name));
            changed |= !before.equals(claim);
        }
        return changed;
    }

    private static void place(
            SortedMap<String, ClusterView> clusters,
            String name,
            Optional<LiveReadModel.Arrival> arrival,
            ClusterState state) {
        ClusterView before = clusters.remove(name);
        ClusterView.Naming naming = before == null ? ClusterView.Naming.by(name) : before.naming();
        arrival.map(a -> new ClusterView(a.topology(), a.verdict(), naming, ClusterNaming.domain(a.topology())))
                .ifPresent(view -> clusters.put(name, view.annotated(state.annotationsIn(name))));
    }

    /** Gives each alias to the greatest claim, each other cluster its pattern's alias or its own name. */
    private Map<String, String> name(SortedMap<String, ClusterView> clusters, ClusterBook book) {
        Map<String, ClusterNaming.Claim> owners = new HashMap<>();
        claims.values().forEach(claim -> owners.merge(claim.alias(), claim, ViewBuilder::greater));
        clusters.replaceAll((name, view) -> view.named(naming(name, owners, book)));
        Map<String, String> nameByAlias = new HashMap<>();
        clusters.values().stream()
                .filter(view -> !isFenced(view))
                .forEach(view -> nameByAlias.putIfAbsent(view.alias(), view.name()));
        owners.forEach((alias, claim) -> nameByAlias.put(alias, claim.clusterName()));
        return nameByAlias;
    }

    private static ClusterNaming.Claim greater(ClusterNaming.Claim a, ClusterNaming.Claim b) {
        return ClusterNaming.Claim.ORDER.compare(a, b) >= 0 ? a : b;
    }

    private ClusterView.Naming naming(String name, Map<String, ClusterNaming.Claim> owners, ClusterBook book) {
        Optional<String> id = book.named(name).map(ClusterBook.Entry::id);
        SortedMap<String, String> settings =
                book.of(name).map(ClusterBook.Entry::settings).orElse(Collections.emptySortedMap());
        Optional<ServerStatus> root = InstanceKey.parse(name).flatMap(statuses::of);
        ClusterNaming.Claim claim = claims.get(name);
        if (claim == null) {
            return new ClusterView.Naming(id, naming.byPattern(name), Optional.empty(), settings, root);
        }
        ClusterNaming.Claim owner = owners.getOrDefault(claim.alias(), claim);
        if (claim.equals(owner)) {
            return new ClusterView.Naming(id, claim.alias(), Optional.empty(), settings, root);
        }
        Optional<AliasDispute> dispute = areTwo(name, owner.clusterName(), book)
                ? Optional.of(new AliasDispute(claim.alias(), owner.clusterName()))
                : Optional.empty();
        return new ClusterView.Naming(id, naming.byPattern(name), dispute, settings, root);
    }

    /** A cluster that is just changing its head looks like two, of which one has the alias. */
    private static boolean areTwo(String name, String other, ClusterBook book) {
        return book.named(name).isPresent() && book.named(other).isPresent();
    }

    private static Map<InstanceKey, String> index(
            FleetView last,
            Map<String, Optional<LiveReadModel.Arrival>> arrived,
            SortedMap<String, ClusterView> clusters) {
        boolean same = arrived.keySet().stream().allMatch(name -> hasSameKeys(last, clusters, name));
        if (same) {
            return last.clusterNames();
        }
        Map<InstanceKey, String> index = new HashMap<>();
        clusters.forEach((name, view) -> view.topology()
                .members()
                .forEach(member -> index.merge(member.key(), name, (a, b) -> preferred(member, a, b, clusters))));
        return index;
    }

    private static boolean hasSameKeys(FleetView last, SortedMap<String, ClusterView> clusters, String name) {
        ClusterView before = last.clustersByName().get(name);
        ClusterView after = clusters.get(name);
        if (before == null || after == null) {
            return before == after;
        }
        return before.size() == after.size()
                && after.topology().members().stream()
                        .allMatch(m -> before.topology().member(m.key()).isPresent());
    }

    /** A server on its way between two clusters is in both for a moment: the one where it was seen later has it. */
    private static String preferred(Member member, String a, String b, SortedMap<String, ClusterView> clusters) {
        Instant inA = seenIn(clusters, a, member.key());
        Instant inB = seenIn(clusters, b, member.key());
        return inB.isBefore(inA) ? a : b;
    }

    private static Instant seenIn(SortedMap<String, ClusterView> clusters, String name, InstanceKey key) {
        return Optional.ofNullable(clusters.get(name))
                .flatMap(view -> view.member(key))
                .flatMap(m -> m.observation().lastSeen())
                .orElse(Instant.MIN);
    }
}
