package io.quorate.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.output.Verdict;
import io.quorate.client.Answer;
import io.quorate.client.Call;
import io.quorate.client.FindingsReport.ClusterFindings;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads the rows for the table of clusters. */
final class ClusterList {

    private ClusterList() {}

    /**
     * Returns the clusters of API v1 that have a verdict, worst first, with the field {@code health} added. This omits
     * former primaries and lost replicas, which API v1 lists as clusters, as orchestrator does.
     */
    static Answer forTable(QuorateClient client) {
        Answer allClusters = QuorateClient.await(client.call(Call.read("clusters-info")));
        List<ClusterFindings> verdicts = verdicts(client);
        if (verdicts.isEmpty()) {
            return allClusters;
        }
        Map<String, JsonNode> clustersByName = new HashMap<>();
        allClusters
                .value()
                .forEach(cluster ->
                        clustersByName.put(cluster.path("ClusterName").asText(), cluster));
        ArrayNode rows = JsonNodeFactory.instance.arrayNode();
        for (ClusterFindings verdict : verdicts) {
            if (clustersByName.get(verdict.name()) instanceof ObjectNode cluster) {
                rows.add(cluster.put("health", new Verdict(verdict.severity(), verdict.findings()).health()));
            }
        }
        return new Answer(rows);
    }

    /** Returns an empty list on failure. The table then shows every cluster, with the health "unknown". */
    private static List<ClusterFindings> verdicts(QuorateClient client) {
        try {
            return QuorateClient.await(client.findings().report()).clusters();
        } catch (QuorateException e) {
            return List.of();
        }
    }
}
