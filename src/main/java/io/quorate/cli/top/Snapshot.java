package io.quorate.cli.top;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.quorate.cli.output.TerminalText;
import io.quorate.cli.output.Verdict;
import io.quorate.client.ClusterTree;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The data from one poll of a node. All text is already escaped for the terminal.
 *
 * @param receivedAt when the response was received, by the client's clock
 * @param verdict the worst severity of all, and the findings about Quorate itself
 * @param raft the Raft status, or the list of nodes if Raft is not enabled
 * @param clusters ordered worst first
 */
record Snapshot(
        Instant receivedAt,
        String address,
        Verdict verdict,
        JsonNode node,
        boolean recoveriesEnabled,
        JsonNode raft,
        List<ClusterRow> clusters) {

    static Snapshot of(Instant receivedAt, String address, JsonNode rawFleet, JsonNode readiness, JsonNode raft) {
        JsonNode fleet = escapeForTerminal(rawFleet);
        Map<String, JsonNode> summaries = new HashMap<>();
        escapeForTerminal(readiness)
                .path("clusters")
                .forEach(summary -> summaries.put(summary.path("cluster").asText(), summary));
        List<ClusterRow> rows = new ArrayList<>();
        Map<String, List<JsonNode>> byOriginalCluster = groupByOriginalCluster(fleet.path("clusters"));
        for (JsonNode cluster : byOriginalCluster.getOrDefault("", List.of())) {
            ClusterTree tree = ClusterTree.of(cluster);
            rows.add(new ClusterRow(
                    cluster,
                    tree,
                    Verdict.of(cluster),
                    summaries.getOrDefault(tree.name(), MissingNode.getInstance()),
                    latestRecovery(tree, fleet.path("recoveries")),
                    byOriginalCluster.getOrDefault(tree.name(), List.of())));
        }
        rows.sort(ClusterRow.WORST_FIRST);
        return new Snapshot(
                receivedAt,
                TerminalText.escapeSingleLine(address),
                Verdict.of(fleet),
                fleet.path("node"),
                fleet.path("recoveriesEnabled").asBoolean(),
                escapeForTerminal(raft),
                List.copyOf(rows));
    }

    /**
     * Groups the listed clusters by the cluster that they belong to. The API lists a former primary or lost replica as
     * a separate cluster; such an entry is stored under the name of its original cluster. All ordinary
     * clusters are stored under the empty string.
     */
    private static Map<String, List<JsonNode>> groupByOriginalCluster(JsonNode clusters) {
        Map<String, String> clusterNameByMember = new HashMap<>();
        for (JsonNode cluster : clusters) {
            if (!cluster.hasNonNull("leftBehind")) {
                cluster.path("members")
                        .forEach(member -> clusterNameByMember.put(
                                member.path("key").asText(),
                                cluster.path("name").asText()));
            }
        }
        return clusters.valueStream()
                .collect(Collectors.groupingBy(cluster -> clusterNameByMember.getOrDefault(
                        cluster.at("/leftBehind/primary").asText(), "")));
    }

    private static JsonNode escapeForTerminal(JsonNode document) {
        return TerminalText.escapeJson(document, Set.of());
    }

    /**
     * Returns the cluster's running recovery, or else its newest recovery. The first match is the right one, because
     * the API lists running recoveries first, then the others newest first.
     */
    private static Optional<JsonNode> latestRecovery(ClusterTree cluster, JsonNode recoveries) {
        for (JsonNode recovery : recoveries) {
            if (recovery.path("alias").asText().equals(cluster.alias())
                    || recovery.path("cluster").asText().equals(cluster.name())
                    || recovery.path("successor").asText().equals(cluster.name())) {
                return Optional.of(recovery);
            }
        }
        return Optional.empty();
    }

    boolean isFromLeader() {
        return node.path("isLeader").asBoolean();
    }
}
