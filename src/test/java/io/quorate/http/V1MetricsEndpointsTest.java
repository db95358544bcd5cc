package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.observe.readmodel.ProbeSample;
import io.quorate.control.observe.readmodel.SampleServers;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the API v1 probe metrics, the metrics of orchestrator components that Quorate lacks, and the agent endpoints.
 */
class V1MetricsEndpointsTest {

    @SuppressWarnings("NullAway.Init") // set once before the tests
    private static TestNode node;

    @BeforeAll
    static void start() {
        node = new TestNode();
        addProbeSample(2_500, 3_000);
        addProbeSample(1_200, 400);
        addProbeSample(900, 10);
    }

    private static void addProbeSample(long endedMillisAgo, long durationMillis) {
        Duration duration = Duration.ofMillis(durationMillis);
        node.readModel
                .probes()
                .add(new ProbeSample(
                        TestNode.NOW.minusMillis(endedMillisAgo),
                        SampleServers.key("db1"),
                        duration,
                        duration,
                        Duration.ZERO,
                        Optional.empty()));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static String body(String path) {
        TestNode.Response response = node.get("/api/" + path);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    @Test
    void reportsActiveProbesPerSecond() {
        // The response has one entry per second, ending now. The entries for 5, 4 and 3 seconds ago each show one
        // active probe, and all other entries show none.
        assertThat(body("discovery-queue-metrics-raw/7"))
                .isEqualTo("[" + "{\"Active\":0,\"Queued\":0},".repeat(1) + "{\"Active\":1,\"Queued\":0},".repeat(3)
                        + "{\"Active\":0,\"Queued\":0},".repeat(2) + "{\"Active\":0,\"Queued\":0}]");
        assertThat(body("discovery-queue-metrics-raw/DEFAULT/7")).isEqualTo(body("discovery-queue-metrics-raw/7"));
        assertThat(body("discovery-queue-metrics-raw/DEADINSTANCES/7")).isEqualTo("[]");
        assertThat(body("discovery-queue-metrics-raw/0")).isEqualTo("[]");
        assertThat(node.get("/api/discovery-queue-metrics-raw/999999999").json())
                .hasSize(120);
    }

    @Test
    void aggregatesDiscoveryQueueMetrics() {
        assertThat(body("discovery-queue-metrics-aggregated/6"))
                .isEqualTo("{\"ActiveMinEntries\":0.0,\"ActiveMeanEntries\":0.5,\"ActiveMedianEntries\":0.5,"
                        + "\"ActiveP95Entries\":1.0,\"ActiveMaxEntries\":1.0,\"QueuedMinEntries\":0,"
                        + "\"QueuedMeanEntries\":0,\"QueuedMedianEntries\":0,\"QueuedP95Entries\":0,"
                        + "\"QueuedMaxEntries\":0}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "discovery-queue-metrics-raw/-1 | Invalid seconds: '-1' must not be negative",
                "discovery-queue-metrics-raw/x | Invalid seconds: 'x' is not a whole number",
                "discovery-queue-metrics-raw/OTHER/5 | Unable to generate discovery queue aggregated metrics for unknown queue: 'OTHER'; expected one of [DEFAULT, DEADINSTANCES]",
                "backend-query-metrics-raw/x | Invalid seconds: 'x' is not a whole number",
                "write-buffer-metrics-aggregated/x | Invalid seconds: 'x' is not a whole number",
                "reload-cluster-alias | This API call has been retired: cluster aliases are updated automatically",
            })
    void reportsInvalidRequests(String path, String message) {
        TestNode.Response response = node.get("/api/" + path);
        assertThat(response.status()).isEqualTo(500);
        assertThat(response.json().get("Message").asText()).isEqualTo(message);
    }

    @Test
    void backendQueryAndWriteBufferMetricsAreEmpty() {
        assertThat(body("backend-query-metrics-raw/60")).isEqualTo("null");
        assertThat(body("write-buffer-metrics-raw/60")).isEqualTo("null");
        assertThat(body("backend-query-metrics-aggregated/60"))
                .isEqualTo("{\"Count\":0,\"MaxLatencySeconds\":0,\"MeanLatencySeconds\":0,\"MedianLatencySeconds\":0,"
                        + "\"P95LatencySeconds\":0,\"MaxWaitSeconds\":0,\"MeanWaitSeconds\":0,\"MedianWaitSeconds\":0,"
                        + "\"P95WaitSeconds\":0}");
        assertThat(body("write-buffer-metrics-aggregated/60"))
                .startsWith("{\"InstanceWriteBufferSize\":0,\"InstanceFlushIntervalMilliseconds\":0,"
                        + "\"CountInstances\":0,\"MaxInstances\":0,")
                .endsWith("\"P95WriteSeconds\":0}");
    }

    @Test
    void servesDebugVarsButNotPprof() {
        assertThat(node.get("/debug/vars")
                        .json()
                        .get("memstats")
                        .get("HeapAlloc")
                        .asLong())
                .isPositive();
        assertThat(node.get("/debug/pprof/heap").status()).isEqualTo(404);
        assertThat(node.get("/debug/").status()).isEqualTo(404);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "agents",
                "agent/h",
                "agent-mount/h?lv=x",
                "agent-seed/a/b",
                "agent-custom-command/h/c",
                "agent-seed-details/1",
                "seeds"
            })
    void refusesAgentEndpointsWithAReason(String path) {
        TestNode.Response response = node.get("/api/" + path);
        assertThat(response.status()).isEqualTo(500);
        assertThat(response.json().get("Message").asText()).startsWith("Agents not served: ");
    }
}
