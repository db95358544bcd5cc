package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.Optional;

/**
 * A problem of a cluster or of Quorate itself, and the action that resolves it.
 *
 * @param id the same on every node, and across changes of the leader
 * @param code a stable code, such as {@code failover_blocked}
 * @param cluster the cluster's alias; empty for a problem of Quorate itself
 * @param server empty if the finding is not about one server
 * @param message one sentence
 * @param isSilenced whether the server or cluster has a downtime that an operator began
 */
public record Finding(
        String id,
        String code,
        Severity severity,
        Optional<String> cluster,
        Optional<String> server,
        String message,
        Optional<Instant> since,
        boolean isSilenced,
        Action action,
        JsonNode document) {

    /**
     * What resolves a finding.
     *
     * @param description one sentence; may be empty
     * @param command the command line that performs the action, if there is one
     * @param kind such as {@code acknowledge}, {@code rejoin} or {@code none}
     * @param failover the failover that the action starts, if any
     */
    public record Action(String description, Optional<String> command, String kind, Optional<Failover> failover) {}

    public static Finding of(JsonNode json) {
        JsonNode action = json.path("action");
        return new Finding(
                json.path("id").asText(),
                json.path("code").asText(),
                Severity.of(json.path("severity").asText()),
                Fields.text(json.path("cluster")),
                Fields.text(json.path("server")),
                json.path("message").asText(),
                Fields.time(json.path("since")),
                json.path("isSilenced").asBoolean(),
                new Action(
                        action.path("description").asText(""),
                        Fields.text(action.path("command")),
                        action.path("kind").asText("none"),
                        Optional.of(action.path("failover"))
                                .filter(JsonNode::isObject)
                                .map(Failover::of)),
                json);
    }
}
