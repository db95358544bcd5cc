package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/**
 * Explains why a cluster is, or is not, being recovered. The JSON in {@code document} also contains the last
 * recovery and its steps.
 *
 * @param remarks the most important facts, one sentence each, such as a recent failover, a read-only primary or an
 *     unreachable server
 * @param failures the current failures; empty if there are none
 * @param primary the expected outcome if the primary died now; empty if no primary is known, or if the primary is
 *     already listed in {@code failures}
 */
public record Why(
        String clusterName,
        String clusterAlias,
        List<String> remarks,
        List<Outlook> failures,
        Optional<Outlook> primary,
        JsonNode document) {

    public Why {
        remarks = List.copyOf(remarks);
        failures = List.copyOf(failures);
    }

    /** The findings of the cluster and of Quorate itself, worst first. */
    public List<Finding> findings() {
        return Fields.list(document.path("findings"), Finding::of);
    }

    static Why of(JsonNode json) {
        return new Why(
                json.path("cluster").asText(),
                json.path("alias").asText(),
                Fields.texts(json.path("remarks")),
                Fields.list(json.path("failures"), Outlook::of),
                Optional.of(json.path("primary")).filter(JsonNode::isObject).map(Outlook::of),
                json);
    }
}
