package io.quorate.app.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Reads what a node reports about its health. */
final class HealthApi {

    private static final ObjectMapper JSON = new ObjectMapper();

    private HealthApi() {}

    /** The response body; an empty JSON object if the node does not answer. */
    static JsonNode json(ClusterNode node, String path) {
        try {
            return JSON.readTree(node.get(path).map(PlainHttp.Response::body).orElse("{}"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The HTTP status; 0 if the node does not answer. */
    static int status(ClusterNode node, String path) {
        return node.get(path).map(PlainHttp.Response::status).orElse(0);
    }

    static List<String> problemCodes(ClusterNode node) {
        return json(node, "/api/v2/node").path("problems").findValuesAsText("code");
    }

    /** The part of the readiness report that describes the nodes. */
    static JsonNode nodeReadiness(ClusterNode node) {
        return json(node, "/api/v2/readiness").path("nodes");
    }

    /** Polls slowly, because health changes once a second at most. */
    static void await(QuorateCluster nodes, String description, BooleanSupplier condition) {
        nodes.await(description, () -> {
            LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
            return condition.getAsBoolean();
        });
    }
}
