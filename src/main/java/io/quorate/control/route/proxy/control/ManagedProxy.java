package io.quorate.control.route.proxy.control;

import io.quorate.base.concurrent.Deadline;
import io.quorate.control.route.proxy.Proxy;
import io.quorate.control.route.proxy.ProxyException;
import io.quorate.model.proxies.ProxyDefinition;
import io.quorate.model.proxies.ProxyState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One cluster's part of a proxy, with a queue that runs its work in order. An older route therefore never overwrites a
 * newer one, and a hung proxy delays no other proxy. Thread-safe.
 */
final class ManagedProxy {

    @FunctionalInterface
    interface Work {
        void run(Proxy proxy) throws ProxyException;
    }

    private static final Logger LOG = LoggerFactory.getLogger(ManagedProxy.class);

    /** Queued work sends several commands, and may have to wait for a check. Each command has the configured timeout. */
    private static final int TIMEOUTS_PER_WAIT = 3;

    private final ProxyContext context;
    private final ProxyDefinition definition;
    private final Proxy proxy;
    private final AtomicInteger queueLength = new AtomicInteger();
    private final AtomicInteger holdCount = new AtomicInteger();

    /** Guarded by {@code this}. */
    private CompletableFuture<?> lastWork = CompletableFuture.completedFuture(null);

    private volatile List<String> claimants = List.of();
    private volatile Optional<String> cluster = Optional.empty();
    private volatile Optional<ProxyState> lastState = Optional.empty();

    ManagedProxy(ProxyContext context, ProxyDefinition definition, Proxy proxy) {
        this.context = context;
        this.definition = definition;
        this.proxy = proxy;
    }

    ProxyDefinition definition() {
        return definition;
    }

    /** See {@link Proxy#writerComment}. */
    String writerComment() {
        return proxy.writerComment();
    }

    /** The aliases of the clusters that the configuration assigns to this part of the proxy. */
    List<String> claimants() {
        return claimants;
    }

    void setClaimants(List<String> aliases) {
        claimants = List.copyOf(aliases);
        cluster = aliases.size() == 1 ? Optional.of(aliases.get(0)) : cluster.filter(aliases::contains);
    }

    /** The alias of the cluster behind the proxy; empty while several claimants are possible. */
    Optional<String> cluster() {
        return cluster;
    }

    void setCluster(String alias) {
        cluster = Optional.of(alias);
    }

    /** {@link #cluster}, or else all claimants. */
    List<String> possibleClusters() {
        return cluster.map(List::of).orElse(claimants);
    }

    /** Empty if the latest check failed. */
    Optional<ProxyState> lastState() {
        return lastState;
    }

    void setLastState(Optional<ProxyState> state) {
        lastState = state;
    }

    /** Tells the periodic check that a takeover on this node needs the hold. */
    void beginHold() {
        holdCount.incrementAndGet();
    }

    void endHold() {
        holdCount.decrementAndGet();
    }

    boolean isHeldByThisNode() {
        return holdCount.get() > 0;
    }

    boolean isIdle() {
        return queueLength.get() == 0;
    }

    /** Queues work that reports its own failure. */
    void enqueue(Work work) {
        var _ = submit(work);
    }

    sealed interface Result {
        record Done() implements Result {}

        record Failed(String problem) implements Result {}
    }

    private synchronized CompletableFuture<Result> submit(Work work) {
        queueLength.incrementAndGet();
        CompletableFuture<Result> result =
                lastWork.handleAsync((previousResult, previousFailure) -> run(work), context.tasks());
        lastWork = result;
        return result;
    }

    private Result run(Work work) {
        try {
            work.run(proxy);
            return new Result.Done();
        } catch (ProxyException e) {
            return new Result.Failed(String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            LOG.error("Internal error while controlling proxy {}", definition.name(), e);
            return new Result.Failed("internal error: " + e);
        } finally {
            queueLength.decrementAndGet();
        }
    }

    String describe(String problem) {
        return "proxy " + definition.name() + " (" + definition.address() + "): " + problem;
    }

    /**
     * Queues work for all proxies at once, without blocking.
     *
     * @param expectedDuration how long the work waits on purpose
     */
    static Batch submitAll(
            ProxyContext context,
            List<ManagedProxy> proxies,
            Duration expectedDuration,
            Function<ManagedProxy, Work> work) {
        Duration limit = context.settings().get().timeout().multipliedBy(TIMEOUTS_PER_WAIT);
        return new Batch(
                context,
                proxies,
                proxies.stream().map(proxy -> proxy.submit(work.apply(proxy))).toList(),
                context.tasks().deadline(limit.plus(expectedDuration)));
    }

    record Batch(
            ProxyContext context,
            List<ManagedProxy> proxies,
            List<CompletableFuture<Result>> results,
            Deadline deadline) {
        /** Returns one sentence for each proxy whose work failed or has not ended in time. */
        List<String> awaitFailures() {
            List<String> failures = new ArrayList<>();
            for (int i = 0; i < proxies.size(); i++) {
                Result result = context.tasks()
                        .await(results.get(i), deadline.remaining())
                        .orElse(new Result.Failed(
                                "no answer within " + deadline.limit().toMillis() + " ms"));
                if (result instanceof Result.Failed(String problem)) {
                    failures.add(proxies.get(i).describe(problem));
                }
            }
            return failures;
        }
    }
}
