package io.quorate.control.route.proxy.control;

import static io.quorate.control.route.proxy.control.ProxyReporter.describe;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.control.act.operations.executor.LeaderLease;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.control.route.proxy.Proxy;
import io.quorate.control.route.proxy.ProxyException;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.proxies.ProxyRoute;
import io.quorate.model.proxies.ProxyState;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The periodic check of one proxy. Every node reads the proxy and publishes its status. The leader also corrects the
 * route, and ends a hold that no takeover needs. Runs only in the queue of its {@link ManagedProxy}.
 */
final class RouteCheck {

    private static final Logger LOG = LoggerFactory.getLogger(RouteCheck.class);

    /**
     * How long the hold of an interrupted takeover stays in force while that takeover is being resumed. Until it ends,
     * no server may be writable, so waiting spares the applications an error.
     */
    private static final Duration INHERITED_HOLD_LIMIT = Duration.ofSeconds(5);

    /** Short, because a failover's route may be waiting in the queue. */
    private static final Duration CONFIRMATION_TIMEOUT = Duration.ofMillis(500);

    /** Running queries may finish, and a replica that lags for a moment keeps its clients. */
    private static final Duration UNFIT_READER_GRACE = Duration.ofSeconds(10);

    private final ProxyContext context;
    private final ManagedProxy managed;
    private final ProxyReporter reporter;

    /** The state of the connections to a replica that is broken or late. */
    private sealed interface UnfitReader {
        record InGracePeriod(Deadline end) implements UnfitReader {}

        record Disconnected() implements UnfitReader {}
    }

    private final Map<InstanceKey, UnfitReader> unfitReaders = new HashMap<>();

    private @Nullable Deadline inheritedHold;

    RouteCheck(ProxyContext context, ManagedProxy managed) {
        this.context = context;
        this.managed = managed;
        this.reporter = new ProxyReporter(context, managed);
    }

    ManagedProxy managed() {
        return managed;
    }

    /** Returns the proxy's state after any correction. */
    ProxyState run(Proxy proxy) throws ProxyException {
        // Taken before the view is read, so that a route never comes from an earlier period of leadership.
        LeaderLease lease = LeaderLease.acquire(context.services().log());
        try {
            ProxyState state = proxy.read();
            Optional<RouteRules> rules = findCluster(state).map(context::rulesFor);
            if (lease.allows()) {
                state = correct(proxy, state, rules, context.guard(lease));
            } else {
                inheritedHold = null;
            }
            List<InstanceKey> unreached = rules.stream()
                    .flatMap(cluster -> cluster.cluster().members().stream())
                    .map(Member::key)
                    .filter(server -> !proxy.reaches(server))
                    .toList();
            reporter.reportState(state, rules.flatMap(RouteRules::primaryMember), unreached);
            return state;
        } catch (ProxyException e) {
            if (lease.nodeName().isEmpty() || lease.allows()) {
                reporter.reportFailure(
                        String.valueOf(e.getMessage()),
                        managed.cluster()
                                .flatMap(context.readModel().view()::clusterByAlias)
                                .map(context::rulesFor)
                                .flatMap(RouteRules::primaryMember));
            }
            throw e;
        }
    }

    /** Of several clusters that claim the proxy, only one whose servers the proxy already uses is accepted. */
    private Optional<ClusterView> findCluster(ProxyState state) throws ProxyException {
        FleetView view = context.readModel().view();
        if (managed.cluster().isEmpty()) {
            List<InstanceKey> servers = state.writers().isEmpty() ? state.readers() : state.writers();
            List<String> aliases = servers.stream()
                    .flatMap(server -> view.clusterOf(server).stream())
                    .map(ClusterView::alias)
                    .filter(managed.claimants()::contains)
                    .distinct()
                    .toList();
            if (aliases.size() != 1) {
                throw new ProxyException(managed.claimants().size()
                        + " clusters match, and would share one route; narrow \"clusters\" in Proxies");
            }
            managed.setCluster(aliases.get(0));
        }
        return managed.cluster().flatMap(view::clusterByAlias);
    }

    private ProxyState correct(Proxy proxy, ProxyState found, Optional<RouteRules> rules, Proxy.Guard guard)
            throws ProxyException {
        ProxyState state = rules.isPresent() ? correctRoute(proxy, found, rules.get(), guard) : found;
        if (!state.isHeld() || managed.isHeldByThisNode()) {
            inheritedHold = null;
            return state;
        }
        if (inheritedHold == null) {
            inheritedHold = context.tasks().deadline(INHERITED_HOLD_LIMIT);
        }
        if (rules.filter(RouteRules::isTakeoverRunning).isPresent() && !inheritedHold.isExpired()) {
            return state;
        }
        proxy.release(guard);
        inheritedHold = null;
        record(state, "released the connections that an interrupted takeover had left waiting");
        return proxy.read();
    }

    private ProxyState correctRoute(Proxy proxy, ProxyState found, RouteRules rules, Proxy.Guard leaseGuard)
            throws ProxyException {
        Optional<InstanceKey> newWriter = rules.primary()
                .filter(primary -> !found.writers().equals(List.of(primary)))
                .filter(primary -> !mayBeReplaced(primary) && isWritablePrimary(primary, rules));
        if (rules.hasOnlyForeignWriters(found)) {
            // The proxy may know the servers by other names, or serve another cluster. Disabling them would be an
            // outage.
            if (newWriter.isEmpty()) {
                return found;
            }
            if (!proxy.canWriteTo(newWriter.get())) {
                throw new ProxyException("nothing was changed: it sends writes to " + describe(found.writers())
                        + ", and does not list the primary as " + newWriter.get()
                        + "; name the servers as Quorate does");
            }
        } else {
            proxy.register(rules.servers(this::hasLeft), leaseGuard);
        }
        ProxyRoute route = rules.route(found, newWriter, proxy.followsReadOnly());
        Optional<InstanceKey> addedWriter = newWriter.or(
                () -> route.primary().filter(writer -> !found.writers().contains(writer)));
        Proxy.Guard guard = () -> {
            leaseGuard.check();
            if (addedWriter.filter(this::mayBeReplaced).isPresent()) {
                throw new ProxyException("nothing was sent: a recovery has begun to replace " + addedWriter.get());
            }
        };
        proxy.route(route, guard);
        for (InstanceKey reader : found.readers()) {
            if (rules.isFenced(reader)) {
                proxy.closeReaderConnections(reader, guard);
            }
        }
        closeConnectionsToUnfitReaders(proxy, rules.unfitReplicas(route), guard);
        if (found.writers().equals(route.primary().stream().toList())
                && found.readers().equals(route.readers())) {
            return found;
        }
        ProxyState state = proxy.read();
        boolean isFirstRoute = proxy.keepsRouteInClients() && found.writers().isEmpty();
        if (!state.writers().equals(found.writers()) && !isFirstRoute) {
            record(state, "now sends writes to " + describe(state.writers()) + ", not to " + describe(found.writers()));
        }
        if (!state.readers().equals(found.readers())) {
            LOG.info("Proxy {} now sends reads to {}", managed.definition().name(), describe(state.readers()));
        }
        return state;
    }

    /** A connection pool would otherwise read outdated data for as long as it keeps its connections. */
    private void closeConnectionsToUnfitReaders(Proxy proxy, List<InstanceKey> replicas, Proxy.Guard guard)
            throws ProxyException {
        unfitReaders.keySet().retainAll(replicas);
        for (InstanceKey replica : replicas) {
            UnfitReader reader = unfitReaders.computeIfAbsent(
                    replica,
                    key -> new UnfitReader.InGracePeriod(context.tasks().deadline(UNFIT_READER_GRACE)));
            if (reader instanceof UnfitReader.InGracePeriod(Deadline end) && end.isExpired()) {
                if (proxy.openReaderConnections(replica) > 0) {
                    proxy.closeReaderConnections(replica, guard);
                    LOG.info(
                            "Proxy {} closed its connections to {}",
                            managed.definition().name(),
                            replica);
                }
                unfitReaders.put(replica, new UnfitReader.Disconnected());
            }
        }
    }

    /** During a recovery, a cluster's servers may form several topologies. */
    private boolean hasLeft(InstanceKey server) {
        FleetView view = context.readModel().view();
        return context.services().log().state().recoveries().running().isEmpty()
                && !view.clusterOf(server)
                        .map(cluster -> LeftBehindServers.owningCluster(view, cluster)
                                .orElse(cluster)
                                .alias())
                        .equals(managed.cluster());
    }

    private boolean mayBeReplaced(InstanceKey server) {
        return RouteRules.mayBeReplaced(server, context.services().log().state().recoveries());
    }

    /** Asks the server itself, because the topology may be older than the latest takeover. */
    private boolean isWritablePrimary(InstanceKey server, RouteRules rules) {
        try (ServerGateway gateway = context.services().gateways().withTimeout(server, CONFIRMATION_TIMEOUT)) {
            ReplicationStatus status = gateway.readStatus();
            boolean isDemoted =
                    rules.cluster().member(server).filter(Member::isCoPrimary).isEmpty()
                            && status.channels().stream()
                                    .anyMatch(channel -> channel.isReplicating()
                                            && rules.cluster()
                                                    .member(channel.source())
                                                    .isPresent());
            return !status.isReadOnly() && !isDemoted;
        } catch (ServerException e) {
            return false;
        }
    }

    private void record(ProxyState state, String change) {
        String message = "Proxy " + managed.definition().name() + " " + change;
        LOG.info("{}", message);
        context.services()
                .audit()
                .record("correct-proxy", state.writers().stream().findFirst(), "", message);
    }

    /** Withdraws the status and closes the connection, once the proxy is no longer configured. */
    void retire(Proxy proxy) {
        reporter.withdraw();
        proxy.close();
    }
}
