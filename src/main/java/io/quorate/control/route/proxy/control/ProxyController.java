package io.quorate.control.route.proxy.control;

import io.quorate.base.concurrent.Deadline;
import io.quorate.control.act.operations.executor.LeaderLease;
import io.quorate.control.act.recovery.run.RecoveryProxies;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.control.route.proxy.ClusterProxies;
import io.quorate.control.route.proxy.DriverRoutes;
import io.quorate.control.route.proxy.Proxy;
import io.quorate.control.route.proxy.ProxyException;
import io.quorate.control.route.proxy.ProxyKind;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.proxies.ProxyDefinition;
import io.quorate.model.proxies.ProxyState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link RouteCheck} on every proxy periodically, and gives recoveries and jobs access to the proxies. A node
 * that has never had a proxy or a JDBC driver runs no timer. Thread-safe.
 */
public final class ProxyController implements ClusterProxies {

    private static final Logger LOG = LoggerFactory.getLogger(ProxyController.class);

    /** A drain waits outside the proxy's queue, so that it cannot delay the route of a failover. */
    private static final Duration DRAIN_POLL_INTERVAL = Duration.ofMillis(50);

    private final ProxyContext context;
    private final ProxyAssignments assignments;
    private final DriverGroups drivers;
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private final AtomicBoolean isStopped = new AtomicBoolean();

    public ProxyController(
            RecoveryServices services, ReadModel readModel, Supplier<ProxySettings> settings, List<ProxyKind> kinds) {
        this.context = new ProxyContext(services, readModel, settings, isStopped::get);
        this.drivers = new DriverGroups(context, this::start);
        this.assignments = new ProxyAssignments(context, kinds, drivers);
    }

    /** Call at start-up and after each reload. */
    public void startIfConfigured() {
        if (!context.settings().get().proxies().isEmpty()) {
            start();
        }
    }

    private void start() {
        if (!isStarted.getAndSet(true)) {
            context.services().activity().setProxyLookup(this::forRecovery);
            context.services().log().onLeadership(leadership -> context.tasks().execute(drivers::removeObsolete));
            context.tasks().execute(this::checkAll);
        }
    }

    public void stop() {
        isStopped.set(true);
        drivers.removeObsolete();
    }

    public DriverRoutes drivers() {
        return drivers;
    }

    private void checkAll() {
        if (isStopped.get()) {
            assignments.all().forEach(check -> check.managed().enqueue(check::retire));
            return;
        }
        try {
            assignments.refresh();
            drivers.removeObsolete();
            assignments.all().stream()
                    .filter(check -> check.managed().isIdle())
                    .forEach(check -> check.managed().enqueue(check::run));
        } catch (RuntimeException e) {
            LOG.error("Internal error while checking the proxies", e);
        }
        context.tasks().schedule(context.settings().get().checkInterval(), this::checkAll);
    }

    private RecoveryProxies forRecovery(InstanceKey primary) {
        // During a promotion, the topology that contains the old primary may already have lost the alias.
        List<RouteCheck> checks = context.services().log().state().recoveries().running().stream()
                .map(RecoveryRecord::failure)
                .filter(failure -> failure.key().equals(primary))
                .findFirst()
                .map(failure -> failure.clusterAlias().isEmpty() ? failure.clusterName() : failure.clusterAlias())
                .map(assignments::ofCluster)
                .orElseGet(() -> checksOf(primary));
        List<ManagedProxy> proxies = checks.stream().map(RouteCheck::managed).toList();
        return proxies.isEmpty() ? RecoveryProxies.NONE : new PrimarySwitch(context, proxies);
    }

    private List<RouteCheck> checksOf(InstanceKey member) {
        if (!isStarted.get()) {
            return List.of();
        }
        FleetView view = context.readModel().view();
        Optional<String> alias = view.clusterOf(member)
                .map(cluster -> LeftBehindServers.owningCluster(view, cluster).orElse(cluster))
                .map(ClusterView::alias);
        // The cluster may have been discovered, or the configuration reloaded, since the last periodic check.
        assignments.refresh();
        return alias.map(assignments::ofCluster).orElse(List.of());
    }

    @Override
    public List<InstanceKey> writerAddresses(InstanceKey member) {
        return checksOf(member).stream()
                .map(RouteCheck::managed)
                .filter(managed -> managed.cluster().isPresent() && !sharesWriterAddress(managed))
                .flatMap(
                        managed -> managed.definition().writerAddress().flatMap(ProxyDefinition::parseAddress).stream())
                .distinct()
                .toList();
    }

    /** The account then selects the cluster, as in ProxySQL, so Quorate's own account may lead to another one. */
    private boolean sharesWriterAddress(ManagedProxy proxy) {
        return assignments.all().stream()
                .map(RouteCheck::managed)
                .anyMatch(other -> !other.cluster().equals(proxy.cluster())
                        && other.definition()
                                .writerAddress()
                                .equals(proxy.definition().writerAddress()));
    }

    @Override
    public DrainResult drain(InstanceKey replica, Duration limit) {
        List<RouteCheck> checks = checksOf(replica);
        if (checks.isEmpty()) {
            return new DrainResult(0, List.of());
        }
        boolean isOutOfService = context.readModel()
                .view()
                .member(replica)
                .filter(member ->
                        RouteRules.isOutOfService(member, context.tasks().instant()))
                .isPresent();
        if (!isOutOfService) {
            return new DrainResult(0, List.of(replica + " is not in downtime, so the proxies would use it again"));
        }
        Proxy.Guard guard = context.guard(LeaderLease.acquire(context.services().log()));
        Deadline deadline = context.tasks().deadline(limit);
        AtomicInteger closed = new AtomicInteger();
        List<String> problems = new ArrayList<>();
        context.tasks()
                .inParallel(checks, check -> drain(check, replica, deadline, guard, closed))
                .forEach(problems::addAll);
        return new DrainResult(closed.get(), problems);
    }

    private List<String> drain(
            RouteCheck check, InstanceKey replica, Deadline deadline, Proxy.Guard guard, AtomicInteger closed) {
        List<String> problems = run(check, proxy -> {
            guard.check();
            ProxyState state = check.run(proxy);
            if (state.readers().contains(replica) || state.writers().contains(replica)) {
                throw new ProxyException("it still sends new connections to " + replica);
            }
        });
        AtomicInteger open = new AtomicInteger(1);
        while (problems.isEmpty() && open.get() > 0) {
            boolean isLastAttempt = deadline.isExpired();
            problems = run(check, proxy -> {
                guard.check();
                open.set(proxy.openReaderConnections(replica));
                if (isLastAttempt && open.get() > 0) {
                    proxy.closeReaderConnections(replica, guard);
                    closed.addAndGet(open.getAndSet(0));
                }
            });
            if (open.get() > 0) {
                context.tasks().sleep(DRAIN_POLL_INTERVAL);
            }
        }
        return problems;
    }

    private List<String> run(RouteCheck check, ManagedProxy.Work work) {
        return ManagedProxy.submitAll(context, List.of(check.managed()), Duration.ZERO, managed -> work)
                .awaitFailures();
    }
}
