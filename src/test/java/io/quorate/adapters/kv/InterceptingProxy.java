package io.quorate.adapters.kv;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** An HTTP proxy that can run an action just before it forwards a request. */
final class InterceptingProxy implements AutoCloseable {

    @FunctionalInterface
    interface Action {
        void run() throws Exception;
    }

    private record Interception(Predicate<String> bodyMatcher, Action action) {}

    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpClient client = HttpClient.newHttpClient();
    private final URI upstream;
    private volatile @Nullable Interception nextInterception;

    InterceptingProxy(URI upstream) throws IOException {
        this.upstream = upstream;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/", this::forward);
        server.start();
    }

    URI uri() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    /** Runs the action once, before the next request whose body matches. */
    void beforeRequest(Predicate<String> bodyMatcher, Action action) {
        nextInterception = new Interception(bodyMatcher, action);
    }

    private void forward(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        try {
            Interception interception = nextInterception;
            if (interception != null && interception.bodyMatcher().test(new String(body, StandardCharsets.UTF_8))) {
                nextInterception = null;
                interception.action().run();
            }
            HttpResponse<byte[]> response = client.send(
                    HttpRequest.newBuilder(
                                    upstream.resolve(exchange.getRequestURI().getPath()))
                            .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(body))
                            .build(),
                    HttpResponse.BodyHandlers.ofByteArray());
            exchange.sendResponseHeaders(
                    response.statusCode(), response.body().length == 0 ? -1 : response.body().length);
            exchange.getResponseBody().write(response.body());
        } catch (Exception e) { // reported to the client as a server error
            exchange.sendResponseHeaders(500, -1);
        } finally {
            exchange.close();
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
