package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import io.quorate.TestSeed;
import io.quorate.http.server.HttpServer;
import io.quorate.service.port.Telemetry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Sends 12,000 malformed or unusual requests to a listening server. Each response must arrive in time, have a
 * documented status and contain no stack trace. Heap growth must stay bounded.
 */
@Tag(Rotation.TAG)
class FuzzIT {

    private static final int REQUEST_COUNT = 12_000;
    private static final int WARM_UP_REQUEST_COUNT = 3_000;
    private static final long MAX_HEAP_GROWTH_BYTES = 48L << 20;
    private static final Set<Integer> DOCUMENTED_STATUSES =
            Set.of(200, 302, 304, 400, 401, 404, 405, 408, 411, 413, 414, 415, 416, 417, 422, 431, 500, 501, 503, 505);

    private final long seed = TestSeed.get();
    private final Map<Integer, Integer> statusCounts = new TreeMap<>();

    @SuppressWarnings("NullAway.Init") // set before each test
    private TestNode node;

    @SuppressWarnings("NullAway.Init") // set before each test
    private HttpServer server;

    @BeforeEach
    void start() {
        node = TestNode.audited(HttpSettingsFixtures.onLoopback(0));
        server = TestNode.await(
                HttpServer.start(node.system, HttpSettingsFixtures.onLoopback(0), node.ports, Telemetry.NONE));
    }

    @AfterEach
    void stop() {
        TestNode.await(server.stop(Duration.ofMillis(100)));
        node.close();
    }

    @Test
    @Timeout(600)
    void answersEveryRequestWithoutLeakingMemory() throws IOException {
        HostileTraffic traffic = new HostileTraffic(new Random(seed));
        send(traffic, 0, WARM_UP_REQUEST_COUNT);
        long heapBefore = usedHeapAfterGc();
        send(traffic, WARM_UP_REQUEST_COUNT, REQUEST_COUNT);
        long heapGrowthBytes = usedHeapAfterGc() - heapBefore;
        System.out.println("FuzzIT statuses " + statusCounts + ", heap growth " + (heapGrowthBytes >> 10) + " KiB");
        assertThat(heapGrowthBytes)
                .as("seed %s: heap growth after garbage collection, in bytes", seed)
                .isLessThan(MAX_HEAP_GROWTH_BYTES);
        assertThat(statusCounts.keySet()).as("seed %s", seed).contains(200, 400, 404, 500);
        assertThat(node.get("/api/clusters").status()).isEqualTo(200);
    }

    private void send(HostileTraffic traffic, int from, int to) throws IOException {
        InetSocketAddress address = server.address();
        Optional<RawHttpConnection> openConnection = Optional.empty();
        for (int i = from; i < to; i++) {
            HostileTraffic.RawRequest rawRequest = traffic.next();
            RawHttpConnection rawHttpConnection =
                    openConnection.isPresent() ? openConnection.get() : new RawHttpConnection(address);
            RawHttpConnection.Reply reply = sendAndCheck(rawHttpConnection, rawRequest, i);
            boolean mustReconnect = reply.closesConnection() || !rawRequest.isWellFramed() || reply.status() == 0;
            if (mustReconnect) {
                rawHttpConnection.close();
            }
            openConnection = mustReconnect ? Optional.empty() : Optional.of(rawHttpConnection);
        }
        if (openConnection.isPresent()) {
            openConnection.get().close();
        }
    }

    private RawHttpConnection.Reply sendAndCheck(
            RawHttpConnection rawHttpConnection, HostileTraffic.RawRequest rawRequest, int requestNumber)
            throws IOException {
        String description = "seed " + seed + ", request " + requestNumber + ": " + rawRequest.summary();
        RawHttpConnection.Reply reply;
        try {
            reply = rawHttpConnection.send(rawRequest);
        } catch (SocketTimeoutException e) {
            throw new AssertionError("timed out waiting for the response: " + description, e);
        }
        statusCounts.merge(reply.status(), 1, Integer::sum);
        if (reply.status() == 0) {
            return reply;
        }
        assertThat(DOCUMENTED_STATUSES).as(description).contains(reply.status());
        assertThat(reply.body())
                .as(description)
                .doesNotContain("\tat ", "Exception:", "java.lang", "Internal error", "internal server error");
        boolean isV1Error = reply.status() == 500
                && !rawRequest.isHead()
                && !rawRequest.summary().contains(" /hraftd/");
        if (isV1Error && !reply.head().contains("Content-Encoding: gzip")) {
            assertThat(reply.body()).as(description).startsWith("{\"Code\":\"ERROR\",\"Message\":\"");
        }
        return reply;
    }

    private static long usedHeapAfterGc() {
        for (int i = 0; i < 3; i++) {
            System.gc();
        }
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
