package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/**
 * The latest check of one proxy for one cluster.
 *
 * @param condition {@code ok}, {@code held}, {@code misrouted} or {@code failing}
 * @param writers the servers that get writes; absent if the proxy could not be read
 * @param readers the servers that get reads; absent if the proxy could not be read
 */
public record ClusterProxy(
        String cluster,
        String name,
        String type,
        String condition,
        Optional<List<String>> writers,
        Optional<List<String>> readers,
        Optional<String> problem,
        JsonNode document) {

    static ClusterProxy of(JsonNode json) {
        return new ClusterProxy(
                json.path("cluster").asText(),
                json.path("name").asText(),
                json.path("type").asText(),
                json.path("condition").asText(),
                Optional.of(json.path("writers")).filter(JsonNode::isArray).map(Fields::texts),
                Optional.of(json.path("readers")).filter(JsonNode::isArray).map(Fields::texts),
                Fields.text(json.path("problem")),
                json);
    }
}
