package io.quorate.control.route.proxy.control;

import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.base.text.Plurals;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryProxies;
import io.quorate.control.route.proxy.Proxy;
import io.quorate.control.route.proxy.ProxyException;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.proxies.ProxyDefinition;
import io.quorate.model.proxies.ProxyState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;

/** Takes the proxies of one cluster through one takeover or failover. */
final class PrimarySwitch implements RecoveryProxies {

    /** A release cannot misdirect a write, and a node without a lease may be the only one left to do it. */
    private static final Proxy.Guard WITHOUT_LEASE = () -> {};

    private static final Duration DISCONNECT_TIMEOUT = Duration.ofSeconds(2);

    private final ProxyContext context;
    private final List<ManagedProxy> proxies;
    private final AtomicBoolean isHolding = new AtomicBoolean();

    PrimarySwitch(ProxyContext context, List<ManagedProxy> proxies) {
        this.context = context;
        this.proxies = List.copyOf(proxies);
    }

    @Override
    public List<String> findObstacles(InstanceKey target) {
        return runOnAll(Duration.ZERO, managed -> proxy -> {
            boolean canWrite = proxy.canWriteTo(target);
            requireOneCluster(managed);
            if (!canWrite) {
                throw new ProxyException("its configuration does not list " + target + " as a possible writer");
            }
        });
    }

    @Override
    public List<String> findRisks() {
        Set<String> risks = new ConcurrentSkipListSet<>();
        // A proxy that does not answer is an obstacle.
        var _ = runOnAll(
                Duration.ZERO, managed -> proxy -> proxy.risks().forEach(risk -> risks.add(managed.describe(risk))));
        return List.copyOf(risks);
    }

    @Override
    public void expect(InstanceKey successor) {
        proxies.forEach(managed -> managed.enqueue(proxy -> proxy.expect(successor)));
    }

    @Override
    public List<String> holdAndDrain(RecoveryContext recovery) {
        isHolding.set(true);
        proxies.forEach(ManagedProxy::beginHold);
        Proxy.Guard leaseGuard = context.guard(recovery.lease());
        Proxy.Guard guard = () -> {
            leaseGuard.check();
            if (!isHolding.get()) {
                throw new ProxyException("nothing was sent: the takeover has ended");
            }
        };
        if (!proxies.isEmpty()) {
            recovery.outage().onHold();
        }
        // No connection is closed unless every proxy holds, so that an aborted takeover causes no errors.
        List<String> failures = runOnAll(Duration.ZERO, managed -> proxy -> proxy.hold(guard));
        if (!failures.isEmpty()) {
            return failures;
        }
        Deadline deadline = context.tasks().deadline(context.settings().get().drainLimit());
        return runOnAll(deadline.limit(), managed -> proxy -> {
            int open = ConnectionDrain.await(context.tasks(), deadline, proxy::openWriterConnections);
            if (open > 0) {
                proxy.closeWriterConnections(guard);
            }
            recovery.record("proxy " + managed.definition().name() + " holds new connections; "
                    + (open > 0 ? "closed " + Plurals.of(open, "open connection") : "all open connections ended")
                    + " after " + deadline.elapsed().toMillis() + " ms");
        });
    }

    @Override
    public CompletionStage<List<String>> switchTo(InstanceKey successor, RecoveryContext recovery) {
        InstanceKey formerPrimary = recovery.request().failure().key();
        boolean isTakeover = recovery.request().kind().equals(Optional.of(RecoveryKind.TAKEOVER));
        Proxy.Guard leaseGuard = context.guard(recovery.lease());
        Proxy.Guard guard = () -> {
            leaseGuard.check();
            if (RouteRules.mayBeReplaced(
                    successor, context.services().log().state().recoveries())) {
                throw new ProxyException("nothing was sent: a later recovery replaces " + successor);
            }
        };
        recovery.outage().expectRoutes(proxies.size());
        ManagedProxy.Batch batch = ManagedProxy.submitAll(context, proxies, Duration.ZERO, managed -> proxy -> {
            requireOneCluster(managed);
            // The latest check supplies the readers, which saves a round trip while the applications cannot write.
            Optional<ProxyState> lastState = managed.lastState();
            ProxyState before = lastState.isPresent() ? lastState.get() : proxy.read();
            proxy.route(RouteRules.afterPromotion(before, formerPrimary, successor), guard);
            proxy.release(WITHOUT_LEASE);
            recovery.outage().onRoute();
            if (!isTakeover) {
                proxy.closeReaderConnections(formerPrimary, guard);
            }
            ProxyState state = proxy.read();
            managed.setLastState(Optional.of(state));
            if (!state.writers().equals(List.of(successor))) {
                throw new ProxyException("it does not send writes to " + successor + "; check its configuration");
            }
            recovery.record("proxy " + managed.definition().name() + " sends writes to " + successor);
            if (isTakeover && proxy.mayHaveHiddenConnections()) {
                guard.check();
                disconnectClientsOf(managed.definition(), formerPrimary, recovery);
            }
        });
        return context.tasks().fork(batch::awaitFailures);
    }

    /** A pool would otherwise keep sending its writes to the read-only server. In a failover, the fence does this. */
    private static void disconnectClientsOf(
            ProxyDefinition proxy, InstanceKey formerPrimary, RecoveryContext recovery) {
        List<String> hosts = Stream.concat(Stream.of(proxy.address()), proxy.writerAddress().stream())
                .flatMap(address -> ProxyDefinition.parseAddress(address).stream())
                .map(InstanceKey::host)
                .toList();
        try (ServerWriter server = recovery.openWriter(formerPrimary, DISCONNECT_TIMEOUT)) {
            int count = server.clients().disconnectFrom(hosts);
            recovery.record("closed " + Plurals.of(count, "connection") + " from the host of proxy " + proxy.name()
                    + " to " + formerPrimary);
        } catch (ServerException e) {
            recovery.record(
                    "proxy " + proxy.name() + " may have left connections on " + formerPrimary + ": " + e.getMessage());
        }
    }

    @Override
    public List<String> release() {
        if (!isHolding.getAndSet(false)) {
            return List.of();
        }
        try {
            return runOnAll(Duration.ZERO, managed -> proxy -> proxy.release(WITHOUT_LEASE));
        } finally {
            proxies.forEach(ManagedProxy::endHold);
        }
    }

    private static void requireOneCluster(ManagedProxy managed) throws ProxyException {
        if (managed.cluster().isEmpty()) {
            throw new ProxyException("several clusters match; narrow \"clusters\" in Proxies");
        }
    }

    private List<String> runOnAll(Duration expectedDuration, Function<ManagedProxy, ManagedProxy.Work> work) {
        return ManagedProxy.submitAll(context, proxies, expectedDuration, work).awaitFailures();
    }
}
