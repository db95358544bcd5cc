package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/**
 * The health of one node.
 * @param isActive whether this node is the leader, which orchestrator calls the active node
 * @param leader the Raft leader's address; empty if no leader is known or Raft is not enabled
 * @param leaderUri the leader's HTTP address
 * @param reachableMembers the Raft members that this node considers reachable
 */
public record NodeHealth(
        boolean isHealthy,
        String hostname,
        boolean isActive,
        Optional<String> leader,
        Optional<String> leaderUri,
        List<String> reachableMembers) {

    public NodeHealth {
        reachableMembers = List.copyOf(reachableMembers);
    }

    static NodeHealth of(JsonNode json) {
        return new NodeHealth(
                json.path("Healthy").asBoolean(),
                json.path("Hostname").asText(),
                json.path("IsActiveNode").asBoolean(),
                Fields.text(json.path("RaftLeader")),
                Fields.text(json.path("RaftLeaderURI")),
                Fields.texts(json.path("RaftHealthyMembers")));
    }
}
