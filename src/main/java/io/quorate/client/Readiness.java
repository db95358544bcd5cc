package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Whether a cluster would survive the failure of its primary.
 *
 * @param state {@code ready}, {@code not_ready}, {@code undecided} or {@code left_alone}. The last means that an
 *     operator has excluded the cluster from automatic recovery, or that the cluster is a single downtimed server
 * @param sentence names the successor, or the reason why there would be none
 * @param remedy what the operator should do; empty if there is nothing to do
 * @param primary empty if no primary is known
 * @param successor empty if no server would be promoted
 * @param risk describes which recent transactions would be lost with the primary
 * @param warnings problems that are not urgent, one sentence each
 * @param outlooks the expected outcome of a failure of the primary, if known, and then of each intermediate source;
 *     empty in the list of all clusters
 */
public record Readiness(
        String clusterName,
        String clusterAlias,
        String state,
        String sentence,
        Optional<String> remedy,
        Optional<ServerKey> primary,
        Optional<ServerKey> successor,
        String risk,
        List<String> warnings,
        List<Outlook> outlooks,
        JsonNode document) {

    public Readiness {
        warnings = List.copyOf(warnings);
        outlooks = List.copyOf(outlooks);
    }

    /** Whether no action is needed: the cluster is ready, or deliberately excluded from automatic recovery. */
    public boolean isFine() {
        return state.equals("ready") || state.equals("left_alone");
    }

    /**
     * @param json a summary from the list of all clusters, or a single cluster's document, which contains its summary
     */
    static Readiness of(JsonNode json) {
        JsonNode summary = json.has("summary") ? json.path("summary") : json;
        List<Outlook> outlooks = new ArrayList<>();
        if (json.path("primary").isObject()) {
            outlooks.add(Outlook.of(json.path("primary")));
        }
        outlooks.addAll(Fields.list(json.path("intermediates"), Outlook::of));
        return new Readiness(
                summary.path("cluster").asText(),
                summary.path("alias").asText(),
                summary.path("state").asText(),
                summary.path("sentence").asText(),
                Fields.text(summary.path("remedy")),
                Fields.text(summary.path("primary")).map(ServerKey::parse),
                Fields.text(summary.path("successor")).map(ServerKey::parse),
                summary.path("risk").asText(),
                Fields.list(
                        summary.path("warnings"),
                        warning -> warning.path("sentence").asText()),
                outlooks,
                json);
    }
}
