package io.quorate.cli.top;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.output.Verdict;
import io.quorate.client.ClusterTree;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One cluster with its readiness and its latest recovery.
 *
 * @param document the cluster as {@code /api/v2/fleet} lists it
 * @param readiness the API's summary of the cluster's failover readiness; Jackson's {@code MissingNode} if unknown
 * @param recovery the running recovery or, if none is running, the cluster's most recent recovery that
 *     {@code /api/v2/fleet} lists
 * @param leftBehindClusters former primaries and lost replicas, which the API lists as clusters of their own
 */
record ClusterRow(
        JsonNode document,
        ClusterTree tree,
        Verdict verdict,
        JsonNode readiness,
        Optional<JsonNode> recovery,
        List<JsonNode> leftBehindClusters) {

    private static final List<String> HEALTH_ORDER = List.of("failing", "degraded", "unknown", "healthy");
    private static final List<String> READINESS_ORDER = List.of("not_ready", "undecided", "ready", "left_alone");

    static final Comparator<ClusterRow> WORST_FIRST = Comparator.comparing((ClusterRow row) -> !row.isRecovering())
            .thenComparingInt(row -> HEALTH_ORDER.indexOf(row.verdict().health()))
            .thenComparingInt(row -> READINESS_ORDER.indexOf(row.readinessState()))
            .thenComparing(row -> row.tree().alias());

    /** Empty until the cluster has a permanent ID. */
    private String id() {
        return document.path("id").asText("");
    }

    boolean isRecovering() {
        return recovery.filter(latest -> !latest.hasNonNull("endedAt")).isPresent();
    }

    /** Includes former primaries and lost replicas. */
    List<ClusterTree.Member> servers() {
        return Stream.concat(Stream.of(tree), leftBehindClusters.stream().map(ClusterTree::of))
                .flatMap(clusterTree -> clusterTree.members().stream())
                .toList();
    }

    String readinessState() {
        return readiness.path("state").asText("unknown");
    }

    /**
     * Compares the clusters by their permanent IDs, or by alias if either has no ID yet. The ID is preferred because a
     * cluster's name changes with its primary, and an operator can change its alias.
     */
    boolean isSameCluster(ClusterRow other) {
        return (id().isEmpty() || other.id().isEmpty())
                ? tree.alias().equals(other.tree.alias())
                : id().equals(other.id());
    }

    boolean hasAliasIdOrMember(String name) {
        return name.equals(tree.alias())
                || name.equals(id())
                || tree.members().stream().anyMatch(member -> member.key().equals(name));
    }

    boolean matches(String search) {
        String searchText = search.toLowerCase(Locale.ROOT);
        return Stream.of(
                        Stream.of(
                                tree.alias(), verdict.health(), readinessState().replace('_', ' ')),
                        leftBehindClusters.stream()
                                .map(leftBehindCluster ->
                                        leftBehindCluster.path("name").asText()),
                        verdict.findings().stream().flatMap(finding -> Stream.of(finding.code(), finding.message())),
                        tree.findings().stream().map(ClusterTree.Finding::code),
                        tree.members().stream()
                                .flatMap(member -> Stream.of(member.key(), member.alias(), member.dataCenter())))
                .flatMap(Function.identity())
                .anyMatch(text -> text.toLowerCase(Locale.ROOT).contains(searchText));
    }
}
