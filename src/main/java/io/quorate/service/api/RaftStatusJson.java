package io.quorate.service.api;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.consensus.log.NodeClusterStatus;
import io.quorate.consensus.log.NodeClusterStatus.MemberStatus;
import io.quorate.control.observe.readmodel.NodeFacts;
import io.quorate.model.WallTime;
import io.quorate.model.nodes.HealthProblem;
import io.quorate.model.nodes.MemberHealth;
import io.quorate.model.nodes.ServiceHealth;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Writes the status of the Raft cluster for both API versions. */
public final class RaftStatusJson {

    private RaftStatusJson() {}

    /** The response of {@code /api/raft-status}. */
    public static Json.Body v1(
            NodeClusterStatus status,
            boolean isHealthy,
            String bindAddress,
            String advertisedAddress,
            String leaderAddress,
            List<String> peers) {
        return json -> {
            json.writeStartObject();
            json.writeStringField("RaftBind", bindAddress);
            json.writeStringField("RaftAdvertise", advertisedAddress);
            json.writeStringField("State", status.role());
            json.writeBooleanField("Healthy", isHealthy);
            json.writeBooleanField(
                    "IsPartOfQuorum", status.healthy() && status.leader().isPresent());
            json.writeStringField("Leader", leaderAddress);
            json.writeStringField("LeaderURI", status.leaderUri().orElse(""));
            Json.writeStrings(json, "Peers", peers);
            json.writeEndObject();
        };
    }

    /** The response of {@code /api/v2/raft}. Unknown values are null. */
    public static Json.Body v2(
            NodeClusterStatus status,
            NodeFacts node,
            String bindAddress,
            String advertisedAddress,
            Optional<Instant> leaderSince) {
        ServiceHealth health = node.health().get();
        return json -> {
            json.writeStartObject();
            writeNullableString(json, "group", status.clusterId());
            json.writeStringField("self", status.self());
            json.writeStringField("bind", bindAddress);
            json.writeStringField("advertise", advertisedAddress);
            json.writeStringField("role", status.role());
            json.writeBooleanField("healthy", status.healthy() && node.isHealthy());
            json.writeNumberField("term", status.term());
            writeLeader(json, status, leaderSince);
            writeLog(json, status);
            json.writeNumberField("pendingProposals", status.pendingProposals());
            writeDisk(json, status.disk());
            writeNullableString(json, "removed", status.removalMessage());
            writeProblems(json, Optional.of(health.problems()));
            json.writeNumberField("survivableFailures", health.survivableFailures());
            json.writeFieldName("members");
            Json.writeArray(json, status.members(), (out, member) -> writeMember(out, status, member, health));
            json.writeEndObject();
        };
    }

    private static void writeLeader(JsonGenerator json, NodeClusterStatus status, Optional<Instant> since)
            throws IOException {
        writeNullableString(json, "leader", status.leader());
        writeNullableString(json, "leaderUri", status.leaderUri());
        writeNullableString(json, "leadingSince", since.map(WallTime::text));
        writeNullableNumber(json, "lastContactMillis", status.lastContact().map(Duration::toMillis));
    }

    private static void writeNullableString(JsonGenerator json, String name, Optional<String> text) throws IOException {
        json.writeFieldName(name);
        if (text.isPresent()) {
            json.writeString(text.get());
        } else {
            json.writeNull();
        }
    }

    private static void writeNullableNumber(JsonGenerator json, String name, Optional<Long> number) throws IOException {
        json.writeFieldName(name);
        if (number.isPresent()) {
            json.writeNumber(number.get());
        } else {
            json.writeNull();
        }
    }

    private static void writeLog(JsonGenerator json, NodeClusterStatus status) throws IOException {
        json.writeObjectFieldStart("log");
        json.writeNumberField("firstIndex", status.firstIndex());
        json.writeNumberField("lastIndex", status.lastIndex());
        json.writeNumberField("lastTerm", status.lastTerm());
        json.writeNumberField("commitIndex", status.commitIndex());
        json.writeNumberField("appliedIndex", status.appliedIndex());
        json.writeNumberField("snapshotIndex", status.snapshotIndex());
        json.writeNumberField("snapshotTerm", status.snapshotTerm());
        json.writeNumberField("configurationIndex", status.configurationIndex());
        json.writeEndObject();
    }

    private static void writeDisk(JsonGenerator json, Optional<NodeClusterStatus.AppendLatency> disk)
            throws IOException {
        if (disk.isEmpty()) {
            json.writeNullField("disk");
            return;
        }
        json.writeObjectFieldStart("disk");
        writeNullableNumber(json, "lastAppendMillis", disk.get().lastAppend().map(Duration::toMillis));
        json.writeNumberField("slowAppends", disk.get().slowAppends());
        writeNullableNumber(json, "slowestMillis", disk.get().slowestAppend().map(Duration::toMillis));
        json.writeEndObject();
    }

    /**
     * Returns the highest log index that any member is known to have. This node's last index is not enough: if this
     * node is a lagging follower, another member's match index can be higher.
     */
    private static long highestKnownIndex(NodeClusterStatus status) {
        return status.members().stream()
                .flatMap(member -> member.matchIndex().stream())
                .reduce(status.lastIndex(), Math::max);
    }

    private static void writeMember(
            JsonGenerator json, NodeClusterStatus status, MemberStatus member, ServiceHealth health)
            throws IOException {
        json.writeStartObject();
        json.writeStringField("id", member.id());
        json.writeStringField("address", member.address());
        writeNullableString(json, "httpUri", member.httpUri());
        json.writeBooleanField("leads", status.leader().equals(Optional.of(member.id())));
        json.writeBooleanField("voter", member.voter());
        json.writeBooleanField("admitted", member.admitted());
        json.writeBooleanField("active", member.active());
        writeNullableNumber(json, "lastContactMillis", member.lastContact().map(Duration::toMillis));
        json.writeNumberField("priority", member.priority());
        writeNullableNumber(json, "matchIndex", member.matchIndex());
        writeNullableNumber(
                json, "behind", member.matchIndex().map(matchIndex -> highestKnownIndex(status) - matchIndex));
        writeNullableString(json, "version", Optional.ofNullable(member.labels().get("version")));
        json.writeObjectFieldStart("labels");
        for (Map.Entry<String, String> label : new TreeMap<>(member.labels()).entrySet()) {
            json.writeStringField(label.getKey(), label.getValue());
        }
        json.writeEndObject();
        writeProblems(json, health.member(member.id()).flatMap(MemberHealth::problems));
        json.writeEndObject();
    }

    private static void writeProblems(JsonGenerator json, Optional<List<HealthProblem>> problems) throws IOException {
        json.writeFieldName("problems");
        if (problems.isEmpty()) {
            json.writeNull();
            return;
        }
        Json.writeArray(json, problems.get(), (out, problem) -> {
            out.writeStartObject();
            out.writeStringField("code", problem.code().apiName());
            out.writeStringField("message", problem.message());
            out.writeEndObject();
        });
    }
}
