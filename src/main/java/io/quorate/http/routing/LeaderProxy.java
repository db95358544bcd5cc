package io.quorate.http.routing;

import akka.actor.typed.ActorSystem;
import akka.event.Logging;
import akka.event.LoggingAdapter;
import akka.http.javadsl.ConnectionContext;
import akka.http.javadsl.Http;
import akka.http.javadsl.HttpsConnectionContext;
import akka.http.javadsl.model.AttributeKeys;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.RemoteAddress;
import akka.http.javadsl.model.RequestEntity;
import akka.http.javadsl.model.Uri;
import akka.http.javadsl.model.headers.RawHeader;
import akka.http.javadsl.settings.ClientConnectionSettings;
import akka.http.javadsl.settings.ConnectionPoolSettings;
import akka.stream.BufferOverflowException;
import akka.stream.StreamTcpException;
import io.quorate.consensus.log.LogUnavailable;
import io.quorate.consensus.log.NodeClusterStatus;
import io.quorate.consensus.log.OutcomeUnknown;
import io.quorate.service.Failures;
import io.quorate.service.port.LocalMember;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import scala.concurrent.duration.FiniteDuration;

/**
 * Forwards requests to the leader over a connection pool, and streams both bodies. A request is forwarded only once: if
 * the forwarded request reaches a node that is no longer the leader, it fails with 503.
 *
 * <p>The response to a change is delayed briefly until this node has caught up with the leader, so that a client can
 * read its own write from this node.
 */
public final class LeaderProxy {

    /** Names the node that forwarded the request. */
    static final String FORWARDED_BY = "X-Quorate-Forwarded";

    static final String FORWARDED_FOR = "X-Forwarded-For";

    /**
     * Headers that are not copied to the forwarded request: the hop-by-hop headers, and those that this class sets
     * itself. {@code Accept-Encoding} is dropped too, as in orchestrator.
     */
    private static final Set<String> UNFORWARDED_HEADERS = Set.of(
            "connection",
            "keep-alive",
            "proxy-connection",
            "te",
            "trailer",
            "transfer-encoding",
            "upgrade",
            "expect",
            "x-forwarded-for",
            "accept-encoding");

    private static final FiniteDuration CONNECT_TIMEOUT = FiniteDuration.apply(5, TimeUnit.SECONDS);

    /**
     * Long, because the leader answers a recovery request only when the recovery has ended, and the connection is idle
     * until then.
     */
    private static final FiniteDuration IDLE_TIMEOUT = FiniteDuration.apply(10, TimeUnit.MINUTES);

    private static final int MAX_CONNECTIONS = 128;
    private static final int MAX_OPEN_REQUESTS = 1024;
    private static final long CATCH_UP_TIMEOUT_MILLIS = 500;

    /**
     * Selects the connection pool for one Raft term. Akka HTTP keeps a separate pool for each logger instance, so
     * passing a new logger starts a new pool. Akka closes the old pool once it is no longer used.
     */
    private record PoolKey(long term, LoggingAdapter log) {}

    private final AtomicReference<Optional<PoolKey>> poolKey = new AtomicReference<>(Optional.empty());
    private final ActorSystem<?> system;
    private final LocalMember localMember;
    private final LeaderWatch leaderWatch;
    private final ConnectionPoolSettings poolSettings;
    private final HttpsConnectionContext tls;

    public LeaderProxy(ActorSystem<?> system, LocalMember localMember) {
        this.system = system;
        this.localMember = localMember;
        this.leaderWatch = new LeaderWatch(system, localMember.nodeCluster());
        this.poolSettings = poolSettings(system);
        this.tls = localMember
                .tls()
                .map(ConnectionContext::httpsClient)
                .orElseGet(() -> Http.get(system).defaultClientHttpsContext());
    }

    private static ConnectionPoolSettings poolSettings(ActorSystem<?> system) {
        ClientConnectionSettings connection = ClientConnectionSettings.create(system.classicSystem())
                .withConnectingTimeout(CONNECT_TIMEOUT)
                .withIdleTimeout(IDLE_TIMEOUT)
                .withUserAgentHeader(Optional.empty());
        // No retries: in API v1 a GET can make a change, which a retry would repeat.
        return ConnectionPoolSettings.create(system.classicSystem())
                .withConnectionSettings(connection)
                .withMaxConnections(MAX_CONNECTIONS)
                .withMaxOpenRequests(MAX_OPEN_REQUESTS)
                .withMaxRetries(0)
                .withResponseEntitySubscriptionTimeout(FiniteDuration.apply(10, TimeUnit.SECONDS));
    }

    static boolean wasForwarded(HttpRequest request) {
        return request.getHeader(FORWARDED_BY).isPresent();
    }

    boolean knowsLeader() {
        return localMember.nodeCluster().status().leader().isPresent();
    }

    /**
     * @param isChange whether to delay the response until this node has applied the change
     * @return fails with {@link LogUnavailable} if the request certainly did not reach the leader, and with
     *     {@link OutcomeUnknown} if the connection broke
     */
    public CompletionStage<HttpResponse> forward(HttpRequest request, boolean isChange) {
        NodeClusterStatus status = localMember.nodeCluster().status();
        if (wasForwarded(request)) {
            return unavailable("the request was forwarded to this node, which is not the leader");
        }
        if (status.removalMessage().isPresent()) {
            return unavailable(status.removalMessage().get());
        }
        if (status.leader().isEmpty()) {
            poolKey.set(Optional.empty());
            return unavailable("no leader is known; this node is a "
                    + status.role().toLowerCase(Locale.ROOT) + " in term " + status.term());
        }
        if (!localMember.isRaft()
                && status.role().equals("Leader")
                && !localMember.nodeCluster().holdsLeaderLease()) {
            return unavailable(
                    "this node could not renew its lease in the backend database; see /api/health, or use another node");
        }
        Optional<String> uri = status.leaderUri();
        if (uri.isEmpty()) {
            return unavailable("the leader is " + status.leader().get() + ", but its HTTP address is not known yet");
        }
        return leaderWatch.awaitWhileAlive(
                status.leader().get(),
                send(
                        forwardedRequest(request, uri.get(), status.self()),
                        uri.get(),
                        poolLoggerFor(status.term()),
                        isChange));
    }

    /**
     * Returns the logger that selects the connection pool. A new pool is started in each term, and after this node was
     * without a leader, because the old connections may be unusable. They may lead to an IP address that the leader no
     * longer has. They may also still be blocked by unanswered requests, which TCP retransmits for minutes.
     */
    private LoggingAdapter poolLoggerFor(long term) {
        return poolKey.updateAndGet(currentKey -> currentKey
                        .filter(key -> key.term() == term)
                        .or(() -> Optional.of(
                                new PoolKey(term, Logging.getLogger(system.classicSystem(), system.classicSystem())))))
                .orElseThrow()
                .log();
    }

    private static CompletionStage<HttpResponse> unavailable(String reason) {
        return CompletableFuture.failedFuture(new LogUnavailable(reason));
    }

    private CompletionStage<HttpResponse> send(
            HttpRequest outgoingRequest, String leaderUri, LoggingAdapter poolLog, boolean isChange) {
        return Http.get(system)
                .singleRequest(outgoingRequest, tls, poolSettings, poolLog)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(translateFailure(failure, leaderUri)))
                .thenCompose(response -> isChange && response.status().isSuccess()
                        ? awaitCatchUp().thenApply(done -> response)
                        : CompletableFuture.completedFuture(response));
    }

    private CompletionStage<Void> awaitCatchUp() {
        return localMember
                .nodeCluster()
                .readBarrier()
                .toCompletableFuture()
                .copy()
                .completeOnTimeout(null, CATCH_UP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .exceptionally(barrierFailure -> null);
    }

    private static RuntimeException translateFailure(Throwable thrown, String leaderUri) {
        Throwable failure = Failures.cause(thrown);
        if (failure instanceof StreamTcpException && isConnectFailure(failure)) {
            return new LogUnavailable("the leader's HTTP server at " + leaderUri + " cannot be reached");
        }
        if (failure instanceof BufferOverflowException) {
            return new LogUnavailable("too many requests are waiting for the leader");
        }
        return new OutcomeUnknown(
                "the connection to the leader at " + leaderUri + " was interrupted: " + Failures.messageOf(failure),
                failure);
    }

    /** Whether the connection was never established. Akka has no type for that, but names the command that failed. */
    private static boolean isConnectFailure(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        return message.startsWith("Tcp command [Connect(") || failure.getCause() instanceof java.net.ConnectException;
    }

    private static HttpRequest forwardedRequest(HttpRequest request, String leaderUri, String localNodeId) {
        String query = request.getUri().rawQueryString().map(text -> "?" + text).orElse("");
        HttpRequest outgoingRequest = HttpRequest.create()
                .withMethod(request.method())
                .withUri(Uri.create(
                        leaderUri + request.getUri().getPathString() + query, StandardCharsets.UTF_8, Uri.RELAXED))

                // The leader applies the size limit of the endpoint.
                .withEntity((RequestEntity) request.entity().withoutSizeLimit());
        for (HttpHeader header : request.getHeaders()) {
            if (header.renderInRequests() && !UNFORWARDED_HEADERS.contains(header.lowercaseName())) {
                outgoingRequest = outgoingRequest.addHeader(header);
            }
        }
        String forwardedFor = forwardedFor(request);
        return (forwardedFor.isEmpty()
                        ? outgoingRequest
                        : outgoingRequest.addHeader(RawHeader.create(FORWARDED_FOR, forwardedFor)))
                .addHeader(RawHeader.create(FORWARDED_BY, localNodeId));
    }

    /** Appends the remote address to {@code X-Forwarded-For}. */
    private static String forwardedFor(HttpRequest request) {
        String existingChain =
                request.getHeader(FORWARDED_FOR).map(HttpHeader::value).orElse("");
        String remoteAddress = request.getAttribute(AttributeKeys.remoteAddress)
                .flatMap(RemoteAddress::getAddress)
                .map(InetAddress::getHostAddress)
                .orElse("");
        return existingChain.isEmpty() || remoteAddress.isEmpty()
                ? existingChain + remoteAddress
                : existingChain + ", " + remoteAddress;
    }
}
