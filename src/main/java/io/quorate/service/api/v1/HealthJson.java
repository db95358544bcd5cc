package io.quorate.service.api.v1;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.consensus.log.NodeClusterStatus;
import io.quorate.model.nodes.HealthProblem;
import io.quorate.service.api.Json;
import io.quorate.service.api.Timestamps;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A node's health in orchestrator's format.
 *
 * @param token 64 hexadecimal digits, generated at each start
 * @param unhealthyReason why the node is unhealthy; empty if it is healthy
 * @param database where the node stores its state: a file or {@code host:port}
 * @param lastReported when this document was created
 * @param membership the node's view of its Raft cluster; empty if Raft is disabled
 * @param backendNodes the nodes of a shared backend; empty in other modes
 * @param stores the external key-value stores in which primaries are published
 */
public record HealthJson(
        String hostname,
        String token,
        boolean isLeader,
        Optional<String> unhealthyReason,
        String version,
        String database,
        Instant startedAt,
        Instant lastReported,
        Optional<Membership> membership,
        List<NodeClusterStatus.MemberStatus> backendNodes,
        List<Store> stores,
        boolean isObserveOnly,
        List<HealthProblem> problems)
        implements Json.Body {

    /**
     * The node's view of its Raft cluster.
     *
     * @param leader the leader's Raft address; an empty string if unknown
     * @param leaderUri the leader's HTTP address; an empty string if unknown
     * @param advertisedAddress this node's Raft address
     * @param healthyMembers the addresses of the active members
     */
    public record Membership(String leader, String leaderUri, String advertisedAddress, List<String> healthyMembers) {
        public Membership {
            healthyMembers = List.copyOf(healthyMembers);
        }
    }

    /**
     * An external key-value store.
     *
     * @param pendingEntries the number of entries that are not written yet
     * @param error the store's last error; empty while writes succeed
     */
    public record Store(
            String name,
            int pendingEntries,
            Optional<Instant> lastWritten,
            Optional<Instant> failingSince,
            Optional<String> error) {}

    private static final String GO_ZERO_TIME = "0001-01-01T00:00:00Z";

    @Override
    public void writeTo(JsonGenerator json) throws IOException {
        json.writeStartObject();
        json.writeBooleanField("Healthy", unhealthyReason.isEmpty());
        json.writeStringField("Hostname", hostname);
        json.writeStringField("Token", token);
        json.writeBooleanField("IsActiveNode", isLeader);
        json.writeFieldName("ActiveNode");
        writeActiveNode(json);
        writeError(json);
        json.writeFieldName("AvailableNodes");
        json.writeStartArray();
        writeNode(
                json,
                hostname,
                token,
                version,
                Timestamps.format(startedAt),
                database,
                Timestamps.rfc3339(lastReported));
        for (NodeClusterStatus.MemberStatus node : backendNodes) {
            if (node.active() && !token.equals(node.labels().get("token"))) {
                writeBackendNode(json, node);
            }
        }
        json.writeEndArray();
        json.writeStringField("RaftLeader", membership.map(Membership::leader).orElse(""));
        json.writeBooleanField("IsRaftLeader", membership.isPresent() && isLeader);
        json.writeStringField(
                "RaftLeaderURI", membership.map(Membership::leaderUri).orElse(""));
        json.writeStringField(
                "RaftAdvertise", membership.map(Membership::advertisedAddress).orElse(""));
        if (membership.isPresent()) {
            Json.writeStrings(json, "RaftHealthyMembers", membership.get().healthyMembers());
        } else {
            json.writeNullField("RaftHealthyMembers");
        }
        if (isObserveOnly) {
            json.writeBooleanField("ObserveOnly", true);
        }
        if (!problems.isEmpty()) {
            json.writeFieldName("Problems");
            Json.writeArray(json, problems, (out, problem) -> {
                out.writeStartObject();
                out.writeStringField("Code", problem.code().apiName());
                out.writeStringField("Message", problem.message());
                out.writeEndObject();
            });
        }
        if (!stores.isEmpty()) {
            writeStores(json);
        }
        json.writeEndObject();
    }

    private void writeStores(JsonGenerator json) throws IOException {
        json.writeArrayFieldStart("KeyValueStores");
        for (Store store : stores) {
            json.writeStartObject();
            json.writeStringField("Name", store.name());
            json.writeBooleanField("Healthy", store.error().isEmpty());
            json.writeNumberField("Pending", store.pendingEntries());
            json.writeStringField(
                    "LastWritten", store.lastWritten().map(Timestamps::rfc3339).orElse(""));
            json.writeStringField(
                    "FailingSince",
                    store.failingSince().map(Timestamps::rfc3339).orElse(""));
            json.writeStringField("Error", store.error().orElse(""));
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    /** Writes the leader as orchestrator's {@code ActiveNode}. With Raft, only the leader's address is filled in. */
    private void writeActiveNode(JsonGenerator json) throws IOException {
        Optional<NodeClusterStatus.MemberStatus> leaseHolder = backendNodes.stream()
                .filter(node -> Boolean.parseBoolean(node.labels().get("leader")))
                .findFirst();
        if (membership.isPresent()) {
            writeNode(json, membership.get().leader(), "", "", "", "", GO_ZERO_TIME);
        } else if (isLeader) {
            writeNode(json, hostname, token, "", Timestamps.format(startedAt), "", GO_ZERO_TIME);
        } else if (leaseHolder.isPresent()) {
            writeBackendNode(json, leaseHolder.get());
        } else {
            writeNode(json, "", "", "", "", "", GO_ZERO_TIME);
        }
    }

    private void writeBackendNode(JsonGenerator json, NodeClusterStatus.MemberStatus node) throws IOException {
        writeNode(
                json,
                node.id(),
                node.labels().getOrDefault("token", ""),
                node.labels().getOrDefault("version", ""),
                "",
                "",
                node.lastContact()
                        .map(age -> Timestamps.rfc3339(lastReported.minus(age)))
                        .orElse(GO_ZERO_TIME));
    }

    private void writeError(JsonGenerator json) throws IOException {
        if (unhealthyReason.isEmpty()) {
            json.writeNullField("Error");
        } else {
            json.writeObjectFieldStart("Error");
            json.writeStringField("Message", unhealthyReason.get());
            json.writeEndObject();
        }
    }

    private static void writeNode(
            JsonGenerator json,
            String hostname,
            String token,
            String version,
            String firstSeen,
            String backend,
            String lastReportedText)
            throws IOException {
        json.writeStartObject();
        json.writeStringField("Hostname", hostname);
        json.writeStringField("Token", token);
        json.writeStringField("AppVersion", version);
        json.writeStringField("FirstSeenActive", firstSeen);
        json.writeStringField("LastSeenActive", "");
        json.writeStringField("ExtraInfo", "");
        json.writeStringField("Command", "");
        json.writeStringField("DBBackend", backend);
        json.writeStringField("LastReported", lastReportedText);
        json.writeEndObject();
    }
}
