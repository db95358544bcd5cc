package io.quorate.control.route.proxy.control;

import io.quorate.base.concurrent.Deadline;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.control.act.operations.executor.LeaderLease;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.route.proxy.DriverRoutes;
import io.quorate.model.Secret;
import io.quorate.model.proxies.Announcement;
import io.quorate.model.proxies.ProxyDefinition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/** Keeps a {@link DriverGroup} for each cluster whose drivers ask the leader for a route. Thread-safe. */
final class DriverGroups implements DriverRoutes {

    /** How long a group outlives its last driver or its cluster's alias, which a promotion can hide for a moment. */
    private static final Duration ABSENCE_LIMIT = Duration.ofSeconds(30);

    private static final class Entry {
        final DriverGroup group;
        final RouteCheck check;
        final LeaderLease lease;
        Deadline expiry;

        Entry(DriverGroup group, RouteCheck check, LeaderLease lease, Deadline expiry) {
            this.group = group;
            this.check = check;
            this.lease = lease;
            this.expiry = expiry;
        }
    }

    private final ProxyContext context;
    private final Runnable startChecks;
    private final AtomicLong sequence = new AtomicLong();

    /** By alias. Guarded by {@code this}. */
    private final Map<String, Entry> entries = new TreeMap<>();

    /** @param startChecks called whenever a group is added */
    DriverGroups(ProxyContext context, Runnable startChecks) {
        this.context = context;
        this.startChecks = startChecks;
    }

    synchronized List<RouteCheck> checks() {
        return entries.values().stream().map(entry -> entry.check).toList();
    }

    @Override
    public Optional<Announcement> current(String alias) {
        return groupOf(alias)
                .map(DriverGroup::announcement)
                .or(() ->
                        Optional.of(alias).filter(this::isKnown).map(known -> DriverGroup.unconfirmed(observe(known))));
    }

    @Override
    public Subscription subscribe(String alias, Driver driver) {
        return groupOf(alias).map(group -> group.subscribe(driver)).orElseGet(() -> NONE.subscribe(alias, driver));
    }

    /** Removes the groups that are unused, or that belong to an earlier leadership. */
    synchronized void removeObsolete() {
        entries.forEach((alias, entry) -> {
            if (entry.group.hasSubscribers() && isKnown(alias)) {
                entry.expiry = context.tasks().deadline(ABSENCE_LIMIT);
            }
        });
        entries.values().removeIf(this::retireIfObsolete);
    }

    private boolean retireIfObsolete(Entry entry) {
        boolean isDeposed = entry.lease.check().isRefused();
        if (!isDeposed && !entry.expiry.isExpired() && !context.isStopped().getAsBoolean()) {
            return false;
        }
        entry.group.close();
        entry.check.managed().enqueue(entry.check::retire);
        return true;
    }

    /** Empty unless this node is the leader and knows the cluster. */
    private synchronized Optional<DriverGroup> groupOf(String alias) {
        LeaderLease lease = LeaderLease.acquire(context.services().log());
        if (!lease.allows() || context.isStopped().getAsBoolean()) {
            return Optional.empty();
        }
        Entry entry = entries.computeIfPresent(alias, (key, found) -> retireIfObsolete(found) ? null : found);
        if (!isKnown(alias)) {
            return Optional.ofNullable(entry).map(found -> found.group);
        }
        if (entry == null) {
            entry = newEntry(alias, lease);
            entries.put(alias, entry);
            entry.check.managed().enqueue(entry.check::run);
            startChecks.run();
        }
        entry.expiry = context.tasks().deadline(ABSENCE_LIMIT);
        return Optional.of(entry.group);
    }

    private Entry newEntry(String alias, LeaderLease lease) {
        DriverGroup group = new DriverGroup(
                context.tasks(),
                lease.epoch(),
                sequence::incrementAndGet,
                () -> context.settings().get().drainLimit(),
                () -> observe(alias));
        ProxyDefinition definition = new ProxyDefinition(
                "jdbc-drivers",
                ProxyDefinition.DRIVER_TYPE,
                List.of(alias),
                "event stream",
                Optional.empty(),
                Secret.NONE,
                Map.of());
        ManagedProxy managed = new ManagedProxy(context, definition, group);
        managed.setClaimants(List.of(alias));
        return new Entry(
                group, new RouteCheck(context, managed), lease, context.tasks().deadline(ABSENCE_LIMIT));
    }

    private boolean isKnown(String alias) {
        return context.readModel().view().clusterByAlias(alias).isPresent()
                || recoveries().running().stream()
                        .anyMatch(recovery -> recovery.failure().clusterAlias().equals(alias));
    }

    private DriverGroup.Observed observe(String alias) {
        Optional<ClusterView> cluster = context.readModel().view().clusterByAlias(alias);
        if (cluster.isEmpty()) {
            return new DriverGroup.Observed(Optional.empty(), List.of(), List.of());
        }
        RouteRules rules = context.rulesFor(cluster.get());
        boolean hasQuorum = context.services().log().leadership().leader().isPresent();
        return new DriverGroup.Observed(
                rules.presumedPrimary(hasQuorum), rules.usableReplicas(hasQuorum), rules.fencedServers());
    }

    private RecoveryHistory recoveries() {
        return context.services().log().state().recoveries();
    }
}
