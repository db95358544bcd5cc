package io.quorate.app.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Runs one client per node. Each client writes unique keys and records which writes were acknowledged. */
final class KeyWriters implements AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper();

    /** The write interval of all clients combined, so that a larger cluster does not overload a small machine. */
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(80);

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);

    /** Must be lower than the maximum number of keys in a list response. */
    private static final int KEYS_PER_PREFIX = 5_000;

    private final AtomicInteger keyCounter = new AtomicInteger();
    private final List<Integer> acknowledgedKeyNumbers = Collections.synchronizedList(new ArrayList<>());
    private final Map<ClusterNode, Long> lastAcknowledgedSendNanos = new ConcurrentHashMap<>();
    private volatile String padding = "";
    private volatile boolean isClosed;

    KeyWriters(QuorateCluster nodeProcesses) {
        Duration pause = WRITE_INTERVAL.multipliedBy(nodeProcesses.nodes().size());
        for (ClusterNode node : nodeProcesses.nodes()) {
            Thread writer = new Thread(() -> writeUntilClosed(node, pause), "key-writer-" + node.number());
            writer.setDaemon(true);
            writer.start();
        }
    }

    private void writeUntilClosed(ClusterNode node, Duration pause) {
        try (PlainHttp http = node.connect(RESPONSE_TIMEOUT)) {
            while (!isClosed) {
                int number = keyCounter.incrementAndGet();
                long sentAtNanos = System.nanoTime();
                if (tryWrite(http, number)) {
                    acknowledgedKeyNumbers.add(number);
                    lastAcknowledgedSendNanos.put(node, sentAtNanos);
                }
                LockSupport.parkNanos(pause.toNanos());
            }
        }
    }

    private boolean tryWrite(PlainHttp http, int number) {
        String body = "{\"%s\":\"%d\",\"padding\":\"%s\"}".formatted(key(number), number, padding);
        try {
            return http.send("POST", "/hraftd/key", "", body).isOk();
        } catch (IOException noResponse) {
            return false;
        }
    }

    private static String key(int number) {
        return prefix(number) + number;
    }

    private static String prefix(int number) {
        return "soak/" + number / KEYS_PER_PREFIX + "/";
    }

    /** Makes each write larger. A node only notices a full disk when its files have to grow. */
    void setPadding(int bytes) {
        padding = "x".repeat(bytes);
    }

    int acknowledgedCount() {
        return acknowledgedKeyNumbers.size();
    }

    /** Whether the node acknowledged a write that was sent after this {@link System#nanoTime}. */
    boolean hasAcknowledgedWriteSince(ClusterNode node, long sinceNanos) {
        return lastAcknowledgedSendNanos.getOrDefault(node, sinceNanos) - sinceNanos > 0;
    }

    /**
     * Returns the acknowledged keys that are missing from a linearizable read on this node, or an empty
     * {@code Optional} if the node does not answer.
     */
    Optional<List<String>> missingKeysOn(ClusterNode node) {
        List<Integer> expected = List.of(acknowledgedKeyNumbers.toArray(Integer[]::new));
        Map<String, String> storedValues = new HashMap<>();
        for (String prefix :
                expected.stream().map(KeyWriters::prefix).distinct().toList()) {
            Optional<PlainHttp.Response> response = node.get(
                            "/hraftd/list?consistency=linearizable&limit=" + KEYS_PER_PREFIX + "&prefix=" + prefix)
                    .filter(PlainHttp.Response::isOk);
            if (response.isEmpty()) {
                return Optional.empty();
            }
            for (JsonNode entry : parse(response.get().body()).path("keys")) {
                storedValues.put(entry.path("key").asText(), entry.path("value").asText());
            }
        }
        return Optional.of(expected.stream()
                .filter(number -> !number.toString().equals(storedValues.get(key(number))))
                .map(KeyWriters::key)
                .toList());
    }

    private static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
