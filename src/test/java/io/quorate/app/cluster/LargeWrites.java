package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.cluster.PlainHttp.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** HTTP requests for tests that fill the key-value store. */
record LargeWrites(QuorateCluster nodes) {

    static final String VALUE = "x".repeat(500_000);

    /** Repeats a request while the nodes elect a leader or are busy, and fails if the node has exited. */
    Response send(ClusterNode node, String method, String path, String headers, String body) {
        List<Response> responses = new ArrayList<>();
        nodes.await(node + " answers " + method + " " + path.substring(0, Math.min(80, path.length())), () -> {
            assertThat(node.isRunning()).withFailMessage(nodes::logTails).isTrue();
            node.request(method, path, headers, body)
                    .filter(response -> !Set.of(500, 503, 504).contains(response.status()))
                    .ifPresent(responses::add);
            return !responses.isEmpty();
        });
        return responses.get(0);
    }

    Response put(ClusterNode node, String key, String value) {
        return send(node, "POST", "/hraftd/key", "", "{\"" + key + "\":\"" + value + "\"}");
    }

    int putWithRequestId(ClusterNode node, String key, String requestId) {
        return send(node, "POST", "/hraftd/key", "X-Request-Id: " + requestId + "\r\n", "{\"" + key + "\":\"1\"}")
                .status();
    }

    /** Writes keys until one is refused with 507, and returns how many were stored. */
    int fillStore(ClusterNode node, String prefix, String value) {
        for (int storedCount = 0; storedCount < 114; storedCount++) {
            Response response = put(node, prefix + storedCount, value);
            if (!response.isOk()) {
                assertThat(response.status()).isEqualTo(507);
                assertThat(response.body()).contains("StoreQuotaMegabytes");
                return storedCount;
            }
        }
        throw new AssertionError("114 keys were stored without a refusal");
    }

    void assertHasKeys(ClusterNode node, String prefix, int keyCount) {
        for (int i = 0; i < keyCount; i++) {
            assertThat(new KeyClient(nodes).read(node, prefix + i).equals(VALUE))
                    .as("%s%d on %s", prefix, i, node)
                    .isTrue();
        }
    }

    void takeSnapshot(ClusterNode node) {
        assertThat(send(node, "GET", "/api/raft-snapshot", "", "").status()).isEqualTo(200);
    }
}
