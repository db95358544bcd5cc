package io.quorate.client;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntPredicate;

/**
 * Chooses the endpoint for requests. With several endpoints, sends {@code leader-check} to all in parallel. If none is
 * the leader, uses {@code routed-leader-check} to find one that can reach the leader. The result is cached until
 * {@link #invalidate}. A single endpoint is used without a check.
 */
final class LeaderFinder {

    /** The status with which a follower answers {@code leader-check}. */
    private static final int NOT_LEADER_STATUS = 404;

    private final Exchange exchange;
    private final ClientSettings settings;
    private Optional<CompletableFuture<URI>> cachedSearch = Optional.empty();

    LeaderFinder(Exchange exchange, ClientSettings settings) {
        this.exchange = exchange;
        this.settings = settings;
    }

    /** Fails with {@link QuorateException.NoLeader}; concurrent callers share one search. */
    synchronized CompletableFuture<URI> find() {
        if (settings.endpoints().size() == 1) {
            return CompletableFuture.completedFuture(settings.endpoints().get(0));
        }
        CompletableFuture<URI> currentSearch = cachedSearch
                .filter(search -> !search.isCompletedExceptionally())
                .orElseGet(this::search);
        cachedSearch = Optional.of(currentSearch);
        return currentSearch.copy();
    }

    /** Like {@link #find}, but without a leader it chooses the first endpoint that responds as a follower. */
    CompletableFuture<URI> findLeaderOrFollower() {
        return find().exceptionallyCompose(noLeader -> firstEndpoint(
                        "/leader-check", status -> status == 200 || status == NOT_LEADER_STATUS, new ArrayList<>())
                .exceptionallyCompose(noFollower -> CompletableFuture.failedFuture(noLeader)));
    }

    /** Discards the cached endpoint after a failure, so that the next call searches again. */
    synchronized void invalidate() {
        cachedSearch = Optional.empty();
    }

    private CompletableFuture<URI> search() {
        List<String> failures = Collections.synchronizedList(new ArrayList<>());
        return firstEndpoint("/leader-check", status -> status == 200, new ArrayList<>())
                .exceptionallyCompose(
                        failure -> firstEndpoint("/routed-leader-check", status -> status == 200, failures))
                .exceptionallyCompose(
                        failure -> CompletableFuture.failedFuture(new QuorateException.NoLeader("no leader among "
                                + Endpoints.describe(settings.endpoints()) + ": " + String.join("; ", failures))));
    }

    private CompletableFuture<URI> firstEndpoint(String path, IntPredicate isAccepted, List<String> failures) {
        CompletableFuture<URI> firstSuccess = new CompletableFuture<>();
        List<CompletableFuture<Void>> requests = new ArrayList<>();
        for (URI endpoint : settings.endpoints()) {
            String address = Endpoints.withoutPassword(endpoint.toString());
            requests.add(get(endpoint, path).handle((reply, failure) -> {
                if (failure != null) {
                    failures.add(address + " " + describeFailure(failure));
                } else if (isAccepted.test(reply.status())) {
                    firstSuccess.complete(endpoint);
                } else {
                    failures.add(address + " " + describeReply(reply));
                }
                return null;
            }));
        }
        CompletableFuture<URI> afterAllReplies = CompletableFuture.allOf(requests.toArray(new CompletableFuture<?>[0]))
                .thenCompose(ignored -> firstSuccess.isDone()
                        ? firstSuccess
                        : CompletableFuture.failedFuture(new IOException("no endpoint returned an accepted status")));
        return firstSuccess.applyToEither(afterAllReplies, endpoint -> endpoint);
    }

    private CompletableFuture<Exchange.Reply> get(URI endpoint, String path) {
        return exchange.send(new Exchange.Request(
                "GET",
                URI.create(endpoint + path),
                settings.credentials(),
                Optional.empty(),
                settings.leaderTimeout()));
    }

    private static String describeReply(Exchange.Reply reply) {
        return reply.status() == 401 ? "requires valid credentials (401)" : "answers " + reply.status();
    }

    private static String describeFailure(Throwable thrown) {
        Throwable failure =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        return "does not answer (" + failure.getMessage() + ")";
    }
}
