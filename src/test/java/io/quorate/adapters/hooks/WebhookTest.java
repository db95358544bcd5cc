package io.quorate.adapters.hooks;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.config.hooks.HookDefinition;
import io.quorate.config.hooks.HookOptions;
import io.quorate.config.hooks.HookPoint;
import io.quorate.model.Secret;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests webhooks against a real HTTP server on this machine. */
class WebhookTest {

    private record Request(String body, Map<String, List<String>> headers) {}

    private final List<String> events = Collections.synchronizedList(new ArrayList<>());
    private final List<Request> requests = Collections.synchronizedList(new ArrayList<>());
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @SuppressWarnings("NullAway.Init") // set before each test
    private HttpServer server;

    @BeforeEach
    void startServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.start();
    }

    @AfterEach
    void stopServer() {
        server.stop(0);
        threads.shutdownNow();
    }

    @Test
    void postsTheEventWithTheConfiguredHeaders() throws IOException {
        respondWith(200, "thanks");

        HookResult result = run(HookPoint.POST_FAILOVER, SampleHookContexts.afterRecovery(), HookOptions.DEFAULTS);

        assertThat(result).isInstanceOf(HookResult.Passed.class);
        Request request = requests.get(0);
        JsonNode event = new ObjectMapper().readTree(request.body());
        assertThat(event.at("/successor/host").asText()).isEqualTo("db2");
        assertThat(request.headers()).containsEntry("Content-type", List.of("application/json"));
        assertThat(request.headers()).containsEntry("Authorization", List.of("Bearer s3cr3t-token"));
        assertThat(request.headers()).containsEntry("Idempotency-key", List.of("1:abc/PostFailoverProcesses/1"));
        assertThat(events.get(1)).endsWith("starts: POST http://127.0.0.1:" + port() + "/…");
        assertThat(events.get(2)).contains("was answered with status 200").endsWith("output: thanks");
    }

    @Test
    void redactsSecretsThatTheServerEchoes() {
        respondWith(403, "s3cr3t-token is not allowed at /hidden/path");

        HookResult result = run(HookPoint.PRE_FAILOVER, SampleHookContexts.deadPrimary(), HookOptions.DEFAULTS);

        assertThat(result.vetoReason().orElseThrow())
                .contains("was answered with status 403")
                .contains("last output: *** is not allowed at ***");
        assertThat(events).noneMatch(line -> line.contains("s3cr3t") || line.contains("hidden"));
    }

    @Test
    void retriesAfterAServerError() {
        server.createContext("/", exchange -> recordAndRespond(exchange, requests.size() < 2 ? 503 : 204, ""));

        HookResult result = run(
                HookPoint.PRE_FAILOVER,
                SampleHookContexts.deadPrimary(),
                HookOptionsTest.options(Optional.empty(), Optional.empty(), /* attempts= */ 5));

        assertThat(result).isInstanceOf(HookResult.Passed.class);
        assertThat(requests).hasSize(3);
    }

    @Test
    void doesNotRetryAfterAClientError() {
        respondWith(400, "what?");

        run(
                HookPoint.PRE_FAILOVER,
                SampleHookContexts.deadPrimary(),
                HookOptionsTest.options(Optional.empty(), Optional.empty(), /* attempts= */ 5));

        assertThat(requests).hasSize(1);
    }

    @Test
    void aRedirectIsNotFollowed() {
        server.createContext("/", exchange -> {
            exchange.getResponseHeaders().add("Location", "http://127.0.0.1:" + port() + "/elsewhere");
            recordAndRespond(exchange, 302, "");
        });

        HookResult result = run(HookPoint.PRE_FAILOVER, SampleHookContexts.deadPrimary(), HookOptions.DEFAULTS);

        assertThat(result.vetoReason().orElseThrow()).contains("status 302");
        assertThat(requests).hasSize(1);
    }

    @Test
    void anUnresponsiveServerTimesOut() {
        CountDownLatch neverReleased = new CountDownLatch(1);
        server.createContext("/", exchange -> {
            try {
                neverReleased.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });

        HookResult result = run(
                HookPoint.PRE_FAILOVER,
                SampleHookContexts.deadPrimary(),
                HookOptionsTest.options(Optional.of(Duration.ofMillis(300)), Optional.empty(), /* attempts= */ 1));

        assertThat(result.outcomes().get(0).termination()).isInstanceOf(HookOutcome.NoResponse.class);
        assertThat(result.outcomes().get(0).elapsed()).isLessThan(Duration.ofSeconds(60));
    }

    @Test
    void truncatesAnEndlessResponse() {
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            byte[] chunk = "y".repeat(8192).getBytes(StandardCharsets.UTF_8);
            try (var out = exchange.getResponseBody()) {
                while (!Thread.currentThread().isInterrupted()) {
                    out.write(chunk);
                }
            } catch (IOException e) {
                // The client has disconnected.
            }
        });

        HookResult result = run(HookPoint.POST_FAILOVER, SampleHookContexts.afterRecovery(), HookOptions.DEFAULTS);

        assertThat(result).isInstanceOf(HookResult.Passed.class);
        assertThat(result.outcomes().get(0).outputTail()).hasSize(OutputTail.MAX_BYTES);
    }

    @Test
    void aRefusedConnectionFailsTheHook() {
        int port = port();
        server.stop(0);

        HookResult result = run(HookPoint.PRE_FAILOVER, SampleHookContexts.deadPrimary(), HookOptions.DEFAULTS);

        assertThat(result.vetoReason().orElseThrow()).contains("was not answered (connection refused");
        assertThat(events).anyMatch(line -> line.contains("127.0.0.1:" + port));
    }

    private void respondWith(int status, String text) {
        server.createContext("/", exchange -> recordAndRespond(exchange, status, text));
    }

    private void recordAndRespond(HttpExchange exchange, int status, String text) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        requests.add(new Request(body, Map.copyOf(exchange.getRequestHeaders())));
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    private HookResult run(HookPoint point, HookValues values, HookOptions options) {
        HookDefinition definition = new HookDefinition.Webhook(
                URI.create("http://127.0.0.1:" + port() + "/hidden/path"),
                Map.of("Authorization", Secret.of("Bearer s3cr3t-token")),
                Optional.empty(),
                options);
        return HookRunner.of(HookOptionsTest.settings(Map.of(point, List.of(definition)), List.of()))
                .run(point, values, event -> events.add(event.describe()));
    }

    private int port() {
        return server.getAddress().getPort();
    }
}
