package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A running or finished recovery.
 *
 * @param uid the same on all nodes
 * @param failed the server whose failure caused the recovery
 * @param code the diagnosis, as in {@link Diagnosis#code}
 * @param successor the promoted server; empty if none has been promoted
 * @param isActive whether this recovery blocks further recoveries of the cluster
 * @param errors empty if nothing went wrong
 * @param acknowledgedBy empty if the recovery is unacknowledged
 */
public record Recovery(
        long id,
        String uid,
        ServerKey failed,
        String clusterName,
        String clusterAlias,
        String code,
        Optional<ServerKey> successor,
        boolean isActive,
        boolean isSuccessful,
        List<String> errors,
        Optional<Instant> started,
        Optional<Instant> ended,
        Optional<String> acknowledgedBy,
        JsonNode document) {

    public Recovery {
        errors = List.copyOf(errors);
    }

    /**
     * Whether the recovery has given up commits that clients saw succeed. Later evidence corrects it.
     *
     * @param verdict {@code nothing_lost}, {@code possibly_lost} or {@code lost}
     * @param reason a code for the evidence, such as {@code asynchronous}
     * @param summary the verdict and its reason, for display
     * @param transactions what the successor is known to lack
     */
    public record Cost(String verdict, String reason, String summary, Optional<String> transactions) {}

    /** Empty while the recovery runs, and if its record has no cost. */
    public Optional<Cost> cost() {
        return Optional.of(document.path("Cost"))
                .filter(JsonNode::isObject)
                .map(cost -> new Cost(
                        cost.path("Verdict").asText(),
                        cost.path("Reason").asText(),
                        cost.path("Summary").asText(),
                        Fields.text(cost.path("Transactions"))));
    }

    /** One step of a recovery. */
    public record Step(Optional<Instant> at, String message) {}

    static Recovery of(JsonNode json) {
        JsonNode analysis = json.path("AnalysisEntry");
        return new Recovery(
                json.path("Id").asLong(),
                json.path("UID").asText(),
                Fields.key(analysis.path("AnalyzedInstanceKey")),
                analysis.path("ClusterDetails").path("ClusterName").asText(),
                analysis.path("ClusterDetails").path("ClusterAlias").asText(),
                analysis.path("Analysis").asText(),
                ServerKey.of(json.path("SuccessorKey")),
                json.path("IsActive").asBoolean(),
                json.path("IsSuccessful").asBoolean(),
                Fields.texts(json.path("AllErrors")).stream()
                        .filter(error -> !error.isEmpty())
                        .toList(),
                Fields.time(json.path("RecoveryStartTimestamp")),
                Fields.time(json.path("RecoveryEndTimestamp")),
                json.path("Acknowledged").asBoolean() ? Fields.text(json.path("AcknowledgedBy")) : Optional.empty(),
                json);
    }

    static Step step(JsonNode json) {
        return new Step(Fields.time(json.path("AuditAt")), json.path("Message").asText());
    }
}
