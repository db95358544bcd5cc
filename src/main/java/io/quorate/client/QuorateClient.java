package io.quorate.client;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A client for one or more Quorate nodes. With several endpoints, it finds the leader, keeps using it, and searches
 * again after a failure.
 *
 * <p>Three kinds of request are retried: reads, changes that certainly did not arrive, and changes whose outcome is
 * unknown but which the nodes deduplicate by request ID. {@link ClientSettings#patience} is the time limit for retries.
 *
 * <p>Thread-safe; create one instance and reuse it. Futures fail with {@link QuorateException}.
 */
public final class QuorateClient {

    private static final long FIRST_PAUSE_MILLIS = 50;
    private static final long MAX_PAUSE_MILLIS = 1_000;

    private final ClientSettings settings;
    private final Exchange exchange;
    private final LeaderFinder leaderFinder;

    private QuorateClient(ClientSettings settings, Exchange exchange) {
        this.settings = settings;
        this.exchange = exchange;
        this.leaderFinder = new LeaderFinder(exchange, settings);
    }

    /** Creates a client that reuses its connections, except those to a Unix socket. */
    public static QuorateClient of(ClientSettings settings) {
        return new QuorateClient(settings, JdkExchange.pooled(settings));
    }

    /**
     * Creates a client for a program that sends one request and exits. It starts quickly, and opens a connection for
     * each request.
     */
    public static QuorateClient forOneQuestion(ClientSettings settings) {
        return new QuorateClient(settings, JdkExchange.unpooled(settings));
    }

    /** What is wrong with the clusters and with Quorate itself. */
    public Findings findings() {
        return new Findings(this);
    }

    /** The audit entries, detections and recoveries of all clusters. */
    public Timeline timeline() {
        return new Timeline(this);
    }

    /** API tokens. */
    public Tokens tokens() {
        return new Tokens(this);
    }

    public Clusters clusters() {
        return new Clusters(this);
    }

    public Servers servers() {
        return new Servers(this);
    }

    /** Downtimes, maintenance, tags and promotion rules. */
    public Notes notes() {
        return new Notes(this);
    }

    /** Operations that change servers. */
    public Operations operations() {
        return new Operations(this);
    }

    public Recoveries recoveries() {
        return new Recoveries(this);
    }

    /** Scheduled takeovers, rolling restarts, evacuations and drills. */
    public Jobs jobs() {
        return new Jobs(this);
    }

    /** The state of the proxies that Quorate controls. */
    public Proxies proxies() {
        return new Proxies(this);
    }

    /** Per-cluster overrides of the configuration. */
    public Policies policies() {
        return new Policies(this);
    }

    /** Requests about the Quorate nodes. */
    public Nodes nodes() {
        return new Nodes(this);
    }

    /** The endpoint that currently receives requests, ending in {@code /api}. */
    public CompletableFuture<URI> endpoint() {
        return leaderFinder.find();
    }

    /** Sends any API request. The typed methods are built on this one. */
    public CompletableFuture<Answer> call(Call call) {
        return call(call, leaderFinder::find);
    }

    /** Reads a path from the leader or, if there is no leader, from any node that answers. */
    public CompletableFuture<Answer> readFromAnyNode(String path) {
        return call(Call.read(path), leaderFinder::findLeaderOrFollower);
    }

    private CompletableFuture<Answer> call(Call call, Supplier<CompletableFuture<URI>> findEndpoint) {
        Supplier<CompletableFuture<Outcome>> sendOnce =
                () -> findEndpoint.get().thenCompose(endpoint -> send(call, endpoint));
        return attempt(sendOnce, System.nanoTime() + settings.patience().toNanos(), FIRST_PAUSE_MILLIS)
                .exceptionallyCompose(thrown -> CompletableFuture.failedFuture(unwrap(thrown)));
    }

    private CompletableFuture<Answer> attempt(
            Supplier<CompletableFuture<Outcome>> sendOnce, long deadline, long pauseMillis) {
        return sendOnce.get()
                .exceptionally(thrown -> new Outcome.Failed(asQuorateException(thrown), true))
                .thenCompose(outcome -> completeOrRetry(outcome, sendOnce, deadline, pauseMillis));
    }

    private static QuorateException asQuorateException(Throwable thrown) {
        if (unwrap(thrown) instanceof QuorateException quorateException) {
            return quorateException;
        }
        throw new CompletionException(unwrap(thrown));
    }

    private CompletableFuture<Outcome> send(Call call, URI endpoint) {
        List<Credentials> headers = new ArrayList<>(settings.credentials());
        headers.add(new Credentials("Accept", "application/json"));
        call.id().ifPresent(id -> headers.add(new Credentials("X-Request-Id", id)));
        call.body().ifPresent(body -> headers.add(new Credentials("Content-Type", "application/json")));
        Exchange.Request request = new Exchange.Request(
                call.method(),
                URI.create(endpoint + "/" + call.path()),
                headers,
                call.body(),
                call.repeat() == Call.Repeat.READ ? settings.readTimeout() : settings.changeTimeout());
        return exchange.send(request)
                .handle((reply, thrown) -> thrown == null
                        ? Outcome.of(call, endpoint, settings.withoutTokens(reply))
                        : Outcome.of(call, endpoint, unwrap(thrown)));
    }

    private CompletableFuture<Answer> completeOrRetry(
            Outcome outcome, Supplier<CompletableFuture<Outcome>> sendOnce, long deadline, long pauseMillis) {
        if (outcome instanceof Outcome.Done done) {
            return CompletableFuture.completedFuture(done.answer());
        }
        Outcome.Failed failed = (Outcome.Failed) outcome;
        if (failed.isRepeatable()) {
            leaderFinder.invalidate();
        }
        long pause = TimeUnit.MILLISECONDS.toNanos(pauseMillis);
        if (!failed.isRepeatable() || System.nanoTime() + pause - deadline >= 0) {
            return CompletableFuture.failedFuture(failed.why());
        }
        Executor delayedExecutor = CompletableFuture.delayedExecutor(pauseMillis, TimeUnit.MILLISECONDS);
        long nextPause = Math.min(2 * pauseMillis, MAX_PAUSE_MILLIS);
        return CompletableFuture.runAsync(() -> {}, delayedExecutor)
                .thenCompose(done -> attempt(sendOnce, deadline, nextPause));
    }

    private static Throwable unwrap(Throwable thrown) {
        Throwable failure = thrown;
        while (failure instanceof CompletionException && failure.getCause() != null) {
            failure = failure.getCause();
        }
        return failure;
    }

    /** Blocks until a future of this client completes, and throws its {@link QuorateException} unwrapped. */
    public static <T> T await(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException e) {
            if (unwrap(e) instanceof QuorateException quorateException) {
                throw quorateException;
            }
            throw e;
        }
    }
}
