package io.quorate.client;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Chooses the endpoint for requests. With several endpoints, sends {@code leader-check} to all in parallel. If none is
 * the leader, uses {@code routed-leader-check} to find one that can reach the leader. The result is cached until
 * {@link #forget}. A single endpoint is used without a check.
 */
final class LeaderFinder {

    private final Exchange exchange;
    private final ClientSettings settings;
    private Optional<CompletableFuture<URI>> found = Optional.empty();

    LeaderFinder(Exchange exchange, ClientSettings settings) {
        this.exchange = exchange;
        this.settings = settings;
    }

    /** Fails with {@link QuorateException.NoLeader}; concurrent callers share one search. */
    synchronized CompletableFuture<URI> find() {
        if (settings.endpoints().size() == 1) {
            return CompletableFuture.completedFuture(settings.endpoints().get(0));
        }
        CompletableFuture<URI> known =
                found.filter(search -> !search.isCompletedExceptionally()).orElseGet(this::search);
        found = Optional.of(known);
        return known.copy();
    }

    /** Discards the cached endpoint after a failure, so that the next call searches again. */
    synchronized void forget() {
        found = Optional.empty();
    }

    private CompletableFuture<URI> search() {
        List<String> failures = Collections.synchronizedList(new ArrayList<>());
        return firstWith200("/leader-check", new ArrayList<>())
                .exceptionallyCompose(none -> firstWith200("/routed-leader-check", failures))
                .exceptionallyCompose(
                        none -> CompletableFuture.failedFuture(new QuorateException.NoLeader("no leader among "
                                + Endpoints.shown(settings.endpoints()) + ": " + String.join("; ", failures))));
    }

    private CompletableFuture<URI> firstWith200(String path, List<String> failures) {
        CompletableFuture<URI> first = new CompletableFuture<>();
        List<CompletableFuture<Void>> requests = new ArrayList<>();
        for (URI endpoint : settings.endpoints()) {
            String address = Endpoints.withoutPassword(endpoint.toString());
            requests.add(get(endpoint, path).handle((reply, failure) -> {
                if (failure != null) {
                    failures.add(address + " " + describeFailure(failure));
                } else if (reply.status() == 200) {
                    first.complete(endpoint);
                } else {
                    failures.add(address + " " + describeReply(reply));
                }
                return null;
            }));
        }
        CompletableFuture<URI> none = CompletableFuture.allOf(requests.toArray(new CompletableFuture<?>[0]))
                .thenCompose(all -> first.isDone() ? first : CompletableFuture.failedFuture(new IOException("no endpoint returned 200")));
        return first.applyToEither(none, endpoint -> endpoint);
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
