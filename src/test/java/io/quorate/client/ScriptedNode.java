package io.quorate.client;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/** An HTTP server that returns scripted responses and records the requests. */
public final class ScriptedNode implements AutoCloseable {

    /** @param uri the raw path and query after {@code /api/} */
    public record Request(String method, String uri, Map<String, String> headers, String body) {

        public Optional<String> header(String name) {
            return Optional.ofNullable(headers.get(name.toLowerCase(java.util.Locale.ROOT)));
        }
    }

    public record Reply(
            int status, String contentType, String body, Optional<String> requestId, boolean dropsConnection) {

        public static Reply json(int status, String body) {
            return new Reply(status, "application/json; charset=UTF-8", body, Optional.empty(), false);
        }

        public static Reply json(String body) {
            return json(200, body);
        }

        public static Reply ok(String details) {
            return json("{\"Code\":\"OK\",\"Message\":\"done\",\"Details\":" + details + "}");
        }

        public static Reply ok(String message, String details) {
            return json("{\"Code\":\"OK\",\"Message\":\"" + message + "\",\"Details\":" + details + "}");
        }

        public static Reply error(int status, String message, String details) {
            return json(status, "{\"Code\":\"ERROR\",\"Message\":\"" + message + "\",\"Details\":" + details + "}");
        }

        public static Reply text(int status, String body) {
            return new Reply(status, "text/plain", body, Optional.empty(), false);
        }

        /** Closes the connection without a response. */
        public static Reply droppedConnection() {
            return new Reply(0, "", "", Optional.empty(), true);
        }

        public Reply withRequestId(String id) {
            return new Reply(status, contentType, body, Optional.of(id), dropsConnection);
        }
    }

    /** A node's response to an unknown path. */
    public static final Reply NOT_FOUND = Reply.text(404, "404 page not found\n");

    private final HttpServer server;
    private final ExecutorService executor = Executors.newCachedThreadPool();
    private final List<Request> requests = Collections.synchronizedList(new ArrayList<>());
    private final CountDownLatch closedLatch = new CountDownLatch(1);
    private volatile Function<Request, Reply> script = request -> NOT_FOUND;
    private volatile boolean stallsAfterBodies;
    private final Map<String, Reply> fixedReplies = new ConcurrentHashMap<>();

    public ScriptedNode() {
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/api/", this::handle);
        server.setExecutor(executor);
        server.start();
    }

    public String address() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Sets the reply for a path and query after {@code /api/}. Other requests go to {@link #script}. */
    public ScriptedNode answer(String uri, Reply reply) {
        fixedReplies.put(uri, reply);
        return this;
    }

    public ScriptedNode answer(String uri, String json) {
        return answer(uri, Reply.json(json));
    }

    public ScriptedNode script(Function<Request, Reply> newScript) {
        script = newScript;
        return this;
    }

    /** From now on, the node sends each body but never ends the response. */
    void stallAfterBodies() {
        stallsAfterBodies = true;
    }

    public List<Request> requests() {
        synchronized (requests) {
            return List.copyOf(requests);
        }
    }

    public List<String> paths() {
        return requests().stream().map(Request::uri).toList();
    }

    /** Blocks the caller until this node is closed. */
    public void blockUntilClosed() {
        try {
            closedLatch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void handle(HttpExchange exchange) throws IOException {
        Map<String, String> headers = new java.util.TreeMap<>();
        exchange.getRequestHeaders()
                .forEach((name, values) -> headers.put(name.toLowerCase(java.util.Locale.ROOT), values.get(0)));
        String uri = exchange.getRequestURI().toString().substring("/api/".length());
        Request request = new Request(
                exchange.getRequestMethod(),
                uri,
                headers,
                new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
        requests.add(request);
        Reply reply = Optional.ofNullable(fixedReplies.get(uri)).orElseGet(() -> script.apply(request));
        if (reply.dropsConnection()) {
            // Closing the exchange before sending headers closes the connection.
            exchange.close();
            return;
        }
        byte[] body = reply.body().getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", reply.contentType());
        reply.requestId().ifPresent(id -> exchange.getResponseHeaders().set("X-Request-Id", id));
        // Length 0 selects chunked encoding, which the client must also handle.
        exchange.sendResponseHeaders(reply.status(), uri.length() % 2 == 0 && !stallsAfterBodies ? body.length : 0);
        exchange.getResponseBody().write(body);
        if (stallsAfterBodies) {
            exchange.getResponseBody().flush();
            blockUntilClosed();
        }
        exchange.close();
    }

    @Override
    public void close() {
        closedLatch.countDown();
        server.stop(0);
        executor.shutdownNow();
    }
}
