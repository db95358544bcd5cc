package io.quorate.adapters.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Implements the part of Consul's HTTP API that Quorate uses, so that the tests need no Consul. As in Consul,
 * transactions are atomic, a check-and-set with index 0 requires an absent key, and setting an unchanged value keeps
 * its index.
 */
public final class FakeConsul implements AutoCloseable {

    private record Entry(String value, long index) {}

    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, NavigableMap<String, Entry>> dataCenters = new TreeMap<>();
    private final AtomicReference<@Nullable Runnable> beforeTransaction = new AtomicReference<>();
    private final String token;
    private final String scheme;
    private long index = 10;
    private volatile String failingDataCenter = "";

    /** @param token the ACL token that every request must carry; empty to allow all requests */
    public FakeConsul(String token, String... dataCenterNames) throws IOException {
        this(token, Optional.empty(), dataCenterNames);
    }

    /** @param tls enables HTTPS if present */
    FakeConsul(String token, Optional<SSLContext> tls, String... dataCenterNames) throws IOException {
        this.token = token;
        this.scheme = tls.isPresent() ? "https" : "http";
        for (String name : dataCenterNames) {
            dataCenters.put(name, new TreeMap<>());
        }
        InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        if (tls.isPresent()) {
            HttpsServer httpsServer = HttpsServer.create(anyPort, 0);
            httpsServer.setHttpsConfigurator(new HttpsConfigurator(tls.get()));
            server = httpsServer;
        } else {
            server = HttpServer.create(anyPort, 0);
        }
        server.setExecutor(threads);
        server.createContext("/v1/kv/", exchange -> handleIfAllowed(exchange, this::listKeys));
        server.createContext("/v1/txn", exchange -> handleIfAllowed(exchange, this::handleTransaction));
        server.createContext("/v1/catalog/datacenters", exchange -> handleIfAllowed(exchange, this::listDataCenters));
        server.start();
    }

    public URI uri() {
        return URI.create(scheme + "://127.0.0.1:" + server.getAddress().getPort());
    }

    /** Runs the action once, before the next transaction is applied. */
    void beforeNextTransaction(Runnable action) {
        beforeTransaction.set(action);
    }

    /** Makes requests for this data center fail. An empty name clears the failure. */
    public void failDataCenter(String dataCenter) {
        failingDataCenter = dataCenter;
    }

    public synchronized Optional<String> value(String dataCenter, String key) {
        return Optional.ofNullable(entriesOf(dataCenter).get(key)).map(Entry::value);
    }

    synchronized void put(String dataCenter, String key, String value) {
        entriesOf(dataCenter).put(key, new Entry(value, ++index));
    }

    private NavigableMap<String, Entry> entriesOf(String dataCenter) {
        return Objects.requireNonNull(dataCenters.get(dataCenter), dataCenter);
    }

    private interface Handler {
        void handle(HttpExchange exchange, String dataCenter) throws IOException;
    }

    private void handleIfAllowed(HttpExchange exchange, Handler handler) throws IOException {
        Map<String, String> query = query(exchange);
        String dataCenter =
                query.getOrDefault("dc", dataCenters.keySet().iterator().next());
        String requestToken = exchange.getRequestHeaders().getFirst("X-Consul-Token");
        if (!token.isEmpty() && !token.equals(requestToken)) {
            sendResponse(exchange, 403, "Permission denied");
        } else if (dataCenter.equals(failingDataCenter)) {
            sendResponse(exchange, 500, "No path to datacenter");
        } else {
            handler.handle(exchange, dataCenter);
        }
    }

    private void listDataCenters(HttpExchange exchange, String dataCenter) throws IOException {
        sendResponse(exchange, 200, JSON.writeValueAsString(dataCenters.keySet()));
    }

    private void listKeys(HttpExchange exchange, String dataCenter) throws IOException {
        String prefix = exchange.getRequestURI().getPath().substring("/v1/kv/".length());
        ArrayNode entries = JSON.createArrayNode();
        synchronized (this) {
            entriesOf(dataCenter).tailMap(prefix).forEach((key, entry) -> {
                if (key.startsWith(prefix)) {
                    ObjectNode node = entries.addObject().put("Key", key).put("ModifyIndex", entry.index());
                    node.put("Flags", 0).put("LockIndex", 0).put("CreateIndex", entry.index());
                    // Consul returns an empty value as null.
                    node.put("Value", entry.value().isEmpty() ? null : base64(entry.value()));
                }
            });
        }
        sendResponse(exchange, entries.isEmpty() ? 404 : 200, entries.isEmpty() ? "" : entries.toString());
    }

    private void handleTransaction(HttpExchange exchange, String dataCenter) throws IOException {
        JsonNode operations = JSON.readTree(exchange.getRequestBody());
        Runnable action = beforeTransaction.getAndSet(null);
        if (action != null) {
            action.run();
        }
        Optional<String> error;
        synchronized (this) {
            error = applyTransaction(operations, dataCenter);
        }
        sendResponse(
                exchange,
                error.isPresent() ? 409 : 200,
                error.map(message -> "{\"Results\":null,\"Errors\":[{\"OpIndex\":0,\"What\":\"" + message + "\"}]}")
                        .orElse("{\"Results\":[],\"Errors\":null}"));
    }

    private Optional<String> applyTransaction(JsonNode operations, String dataCenter) {
        if (operations.size() > 64) {
            return Optional.of("Transaction contains too many operations (" + operations.size() + " > 64)");
        }
        TreeMap<String, Entry> updatedEntries = new TreeMap<>(entriesOf(dataCenter));
        long nextIndex = index + 1;
        for (JsonNode operation : operations) {
            JsonNode kv = operation.path("KV");
            String key = kv.path("Key").asText();
            String value =
                    new String(Base64.getDecoder().decode(kv.path("Value").asText("")), StandardCharsets.UTF_8);
            Entry existingEntry = updatedEntries.get(key);
            if (key.startsWith("/") || key.isEmpty()) {
                return Optional.of("Invalid key");
            }
            switch (kv.path("Verb").asText()) {
                case "cas" -> {
                    if (kv.path("Index").asLong() != (existingEntry == null ? 0 : existingEntry.index())) {
                        return Optional.of("failed to set key \\\"" + key + "\\\", index is stale");
                    }
                    updatedEntries.put(key, new Entry(value, nextIndex));
                }
                case "set" -> {
                    if (existingEntry == null || !existingEntry.value().equals(value)) {
                        updatedEntries.put(key, new Entry(value, nextIndex));
                    }
                }
                case "delete" -> updatedEntries.remove(key);
                default -> {
                    return Optional.of("unknown verb " + kv.path("Verb"));
                }
            }
        }
        index = nextIndex;
        dataCenters.put(dataCenter, updatedEntries);
        return Optional.empty();
    }

    private static Map<String, String> query(HttpExchange exchange) {
        Map<String, String> query = new HashMap<>();
        String rawQuery =
                Optional.ofNullable(exchange.getRequestURI().getRawQuery()).orElse("");
        for (String part : List.of(rawQuery.split("&", -1))) {
            int equalsIndex = part.indexOf('=');
            if (equalsIndex > 0) {
                query.put(
                        part.substring(0, equalsIndex),
                        URLDecoder.decode(part.substring(equalsIndex + 1), StandardCharsets.UTF_8));
            }
        }
        return query;
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static void sendResponse(HttpExchange exchange, int status, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
