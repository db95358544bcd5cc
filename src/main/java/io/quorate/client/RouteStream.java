package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@link Route} of a cluster from one node at a time, as the JDBC driver does. One thread calls {@link #follow}
 * and {@link #read}; any thread may call the other methods. It retries nothing, and keeps no thread between calls.
 */
public final class RouteStream implements AutoCloseable {

    /** A node sends a heartbeat every two seconds. */
    private static final Duration SILENCE_LIMIT = Duration.ofSeconds(5);

    private static final int MAX_LINE_BYTES = 1 << 20;

    private final ClientSettings settings;

    private final String path;
    private volatile @Nullable String reportAddress;

    /** Guarded by {@code this}. */
    private @Nullable HttpClient connection;

    private boolean isClosed;

    /** A node has the settings' {@code leaderTimeout} to begin its answer. */
    public RouteStream(ClientSettings settings, String clusterAlias) {
        this.settings = settings;

        this.path = "v2/routes/" + ApiPath.element(clusterAlias);
    }

    /**
     * Passes the current route and each change to the listener, until the node ends the stream.
     *
     * @throws QuorateException.NoLeader if the node is not the leader, cannot be reached or falls silent
     */
    public void follow(URI endpoint, Consumer<Route> listener) {
        try {
            send(endpoint, path + "/events", listener).ifPresent(answer -> {
                throw notARoute(endpoint);
            });
        } finally {
            reportAddress = null;
        }
    }

    /** Asks any node once. The node asks the leader if it knows one. */
    public Route read(URI endpoint) {
        return send(endpoint, path, _ -> {})
                .filter(document -> document.has("authoritative"))
                .map(Route::of)
                .orElseThrow(() -> notARoute(endpoint));
    }

    /**
     * Tells the node that is being followed which of a route's {@code draining} servers are idle. Does not block. If
     * the report is lost, the node waits for its deadline.
     */
    public void reportIdle(long sequence, List<ServerKey> servers) {
        String address = reportAddress;
        if (address != null) {
            StringBuilder uri = new StringBuilder(address).append("?sequence=").append(sequence);
            servers.forEach(server -> uri.append("&idle=").append(ApiPath.query(server.toUriAuthority())));
            var _ = JdkExchange.unpooled(settings).send(request("POST", uri.toString()));
        }
    }

    /** Makes a running or later call fail. */
    @Override
    public synchronized void close() {
        isClosed = true;
        if (connection != null) {
            connection.shutdownNow();
        }
    }

    private synchronized HttpClient newConnection(URI endpoint) throws IOException {
        if (isClosed) {
            throw new IOException("the stream is closed");
        }
        connection = JdkExchange.directClient(settings, endpoint);
        return connection;
    }

    /** Returns the document, or empty if the node sent events. */
    private Optional<JsonNode> send(URI endpoint, String requestPath, Consumer<Route> listener) {
        Call call = Call.read(requestPath);
        Outcome outcome;
        try {
            Optional<Exchange.Reply> reply = get(endpoint, requestPath, listener);
            if (reply.isEmpty()) {
                return Optional.empty();
            }
            outcome = Outcome.of(call, endpoint, settings.withoutTokens(reply.get()));
        } catch (IOException e) {
            outcome = Outcome.of(
                    call, endpoint, e instanceof SocketTimeoutException ? e : JdkExchange.translate(e, endpoint));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            outcome = Outcome.of(call, endpoint, new InterruptedIOException("interrupted"));
        }
        if (outcome instanceof Outcome.Done done) {
            return Optional.of(done.answer().value());
        }
        throw ((Outcome.Failed) outcome).why();
    }

    private Optional<Exchange.Reply> get(URI endpoint, String requestPath, Consumer<Route> listener)
            throws IOException, InterruptedException {
        HttpClient http = newConnection(endpoint);
        try {
            HttpResponse<InputStream> response = http.send(
                    JdkExchange.toHttpRequest(request("GET", endpoint + "/" + requestPath)),
                    HttpResponse.BodyHandlers.ofInputStream());
            String type = response.headers().firstValue("Content-Type").orElse("");
            if (response.statusCode() == 200 && type.startsWith("text/event-stream")) {
                copyBody(http, response.body(), new Events(endpoint, listener));
                return Optional.empty();
            }
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            copyBody(http, response.body(), body);
            return Optional.of(JdkExchange.toReply(response, body.toString(StandardCharsets.UTF_8)));
        } finally {
            http.shutdownNow();
        }
    }

    /** The JDK's client has no timeout for reading a body, so a timer shuts the client down when the node is silent. */
    private void copyBody(HttpClient http, InputStream body, OutputStream target) throws IOException {
        byte[] buffer = new byte[8192];
        while (true) {
            Duration limit = reportAddress == null ? settings.leaderTimeout() : SILENCE_LIMIT;
            CompletableFuture<Boolean> isInTime =
                    new CompletableFuture<Boolean>().completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS);
            var _ = isInTime.thenAccept(inTime -> {
                if (!inTime) {
                    http.shutdownNow();
                }
            });
            int count;
            try {
                count = body.read(buffer);
            } catch (IOException e) {
                throw isInTime.getNow(true) ? e : JdkExchange.timedOut(e);
            } finally {
                isInTime.complete(true);
            }
            if (count < 0) {
                return;
            }
            target.write(buffer, 0, count);
        }
    }

    private Exchange.Request request(String method, String uri) {
        List<Credentials> headers = new ArrayList<>(settings.credentials());
        headers.add(new Credentials("Accept", "text/event-stream, application/json"));
        return new Exchange.Request(method, URI.create(uri), headers, Optional.empty(), settings.leaderTimeout());
    }

    private static QuorateException notARoute(URI endpoint) {
        return new QuorateException.Unexpected(endpoint + " does not answer with a route", 200, false);
    }

    /** Parses server-sent events whose data is one line. */
    private final class Events extends OutputStream {

        private final URI endpoint;

        private final Consumer<Route> listener;
        private final ByteArrayOutputStream line = new ByteArrayOutputStream();
        private String event = "";

        Events(URI endpoint, Consumer<Route> listener) {
            this.endpoint = endpoint;

            this.listener = listener;
        }

        @Override
        public void write(int b) throws IOException {
            if (line.size() > MAX_LINE_BYTES) {
                throw new IOException("an event is longer than " + MAX_LINE_BYTES + " bytes");
            }
            if (b != '\n') {
                line.write(b);
                return;
            }
            String text = line.toString(StandardCharsets.UTF_8);
            line.reset();
            if (text.startsWith("event:")) {
                event = text.substring("event:".length()).strip();
            } else if (text.startsWith("data:")) {
                dispatch(JsonTree.parse(text.substring("data:".length())));
            }
        }

        private void dispatch(JsonNode data) {
            if (event.equals("hello")) {

                reportAddress = endpoint + "/v2/route-reports/"
                        + ApiPath.element(data.path("stream").asText());
            } else if (event.equals("route")) {
                listener.accept(Route.of(data));
            }
        }
    }
}
