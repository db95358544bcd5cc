package io.quorate.cli.top;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.quorate.cli.output.TerminalText;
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
 * The result of one poll. All text is escaped for the terminal.
 *
 * @param at when it was received, by the client's clock
 * @param raft the Raft status, or without Raft the list of nodes
 * @param clusters worst first
 */
record Snapshot(
        Instant at,
        String address,
        JsonNode node,
        boolean recoveriesEnabled,
        JsonNode raft,
        List<ClusterRow> clusters) {

    static Snapshot of(Instant at, String address, JsonNode rawFleet, JsonNode readiness, JsonNode raft) {
        JsonNode fleet = escaped(rawFleet);
        Map<String, JsonNode> summaries = new HashMap<>();
        escaped(readiness)
                .path("clusters")
                .forEach(summary -> summaries.put(summary.path("cluster").asText(), summary));
        List<ClusterRow> rows = new ArrayList<>();
        Map<String, List<JsonNode>> byOwner = byOwner(fleet.path("clusters"));
        for (JsonNode cluster : byOwner.getOrDefault("", List.of())) {
            ClusterTree tree = ClusterTree.of(cluster);
            rows.add(new ClusterRow(
                    cluster.path("id").asText(""),
                    tree,
                    summaries.getOrDefault(tree.name(), MissingNode.getInstance()),
                    latestRecovery(tree, fleet.path("recoveries")),
                    byOwner.getOrDefault(tree.name(), List.of())));
        }
        rows.sort(ClusterRow.WORST_FIRST);
        return new Snapshot(
                at,
                TerminalText.line(address),
                fleet.path("node"),
                fleet.path("recoveriesEnabled").asBoolean(),
                escaped(raft),
                List.copyOf(rows));
    }

    /** By the name of the cluster that left them behind; independent clusters are under the empty name. */
    private static Map<String, List<JsonNode>> byOwner(JsonNode clusters) {
        Map<String, String> clusterOf = new HashMap<>();
        for (JsonNode cluster : clusters) {
            if (!cluster.hasNonNull("leftBehind")) {
                cluster.path("members")
                        .forEach(member -> clusterOf.put(
                                member.path("key").asText(),
                                cluster.path("name").asText()));
            }
        }
        return clusters.valueStream()
                .collect(Collectors.groupingBy(cluster ->
                        clusterOf.getOrDefault(cluster.at("/leftBehind/primary").asText(), "")));
    }

    private static JsonNode escaped(JsonNode document) {
        return TerminalText.fields(document, Set.of());
    }

    /** The API lists running recoveries first, then the newest. */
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
