package io.quorate.service.api;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.consensus.log.NodeClusterStatus;
import io.quorate.consensus.log.NodeClusterStatus.MemberStatus;
import io.quorate.consensus.statemachine.KeyValues;
import io.quorate.consensus.statemachine.KeyWrite;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Writes the responses of the key-value API that is compatible with hraftd, a key-value server built on Raft. */
public final class HraftdJson {

    private HraftdJson() {}

    public static Json.Body ok(String message) {
        return result(true, message);
    }

    public static Json.Body failed(String message) {
        return result(false, message);
    }

    private static Json.Body result(boolean ok, String message) {
        return json -> {
            json.writeStartObject();
            json.writeBooleanField("ok", ok);
            json.writeStringField("msg", message);
            json.writeEndObject();
        };
    }

    /** Renders one key and its value. A value that is valid JSON is embedded as JSON, and any other as a string. */
    public static byte[] keyValuePair(String key, String value) {
        return Json.bytes(json -> {
            json.writeStartObject();
            json.writeFieldName(key);
            if (!EmbeddedJson.write(json, value)) {
                json.writeString(value);
            }
            json.writeEndObject();
        });
    }

    /** Lists the keys with this prefix, with their values and versions. */
    public static Json.Body list(KeyValues store, String prefix, int limit) {
        return json -> {
            json.writeStartObject();
            json.writeNumberField("revision", store.revision());
            json.writeArrayFieldStart("keys");
            int remaining = limit;
            boolean hasMore = false;
            for (Map.Entry<String, KeyValues.Entry> entry :
                    store.withPrefix(prefix).entrySet()) {
                if (remaining-- == 0) {
                    hasMore = true;
                    break;
                }
                json.writeStartObject();
                json.writeStringField("key", entry.getKey());
                json.writeStringField("value", entry.getValue().value());
                json.writeNumberField("version", entry.getValue().version());
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeBooleanField("more", hasMore);
            json.writeEndObject();
        };
    }

    /** Renders a put or delete for watching clients. */
    public static Json.Body keyChangeEvent(KeyWrite write) {
        return json -> {
            json.writeStartObject();
            json.writeStringField("key", write.key());
            if (write.value().isPresent()) {
                json.writeStringField("value", write.value().get());
            }
            json.writeNumberField("version", write.revision());
            json.writeEndObject();
        };
    }

    /**
     * Renders the Raft statistics, with numbers written as strings. Fields that have no equivalent in Quorate, such as
     * the protocol versions, get the constant values that hraftd's Raft library reports.
     */
    public static Json.Body stats(NodeClusterStatus status) {
        return json -> {
            json.writeStartObject();
            writeNumberAsString(json, "applied_index", status.appliedIndex());
            writeNumberAsString(json, "commit_index", status.commitIndex());
            writeNumberAsString(json, "fsm_pending", Math.max(0, status.commitIndex() - status.appliedIndex()));
            json.writeStringField("last_contact", lastContact(status));
            writeNumberAsString(json, "last_log_index", status.lastIndex());
            writeNumberAsString(json, "last_log_term", status.lastTerm());
            writeNumberAsString(json, "last_snapshot_index", status.snapshotIndex());
            writeNumberAsString(json, "last_snapshot_term", status.snapshotTerm());
            json.writeFieldName("latest_configuration");
            Json.writeArray(json, status.members(), (out, member) -> {
                out.writeStartObject();
                out.writeStringField("id", idOf(member));
                out.writeStringField("address", member.address());
                out.writeStringField("suffrage", suffrage(member));
                out.writeEndObject();
            });
            writeNumberAsString(json, "latest_configuration_index", status.configurationIndex());
            writeNumberAsString(
                    json,
                    "num_peers",
                    status.members().stream()
                            .filter(member -> member.voter() && !member.id().equals(status.self()))
                            .count());
            writeNumberAsString(json, "protocol_version", 3);
            writeNumberAsString(json, "protocol_version_max", 3);
            writeNumberAsString(json, "protocol_version_min", 0);
            writeNumberAsString(json, "snapshot_version_max", 1);
            writeNumberAsString(json, "snapshot_version_min", 0);
            json.writeStringField("state", status.role());
            writeNumberAsString(json, "term", status.term());
            json.writeEndObject();
        };
    }

    private static void writeNumberAsString(JsonGenerator json, String name, long number) throws IOException {
        json.writeStringField(name, Long.toString(number));
    }

    private static String lastContact(NodeClusterStatus status) {
        boolean isLeader = status.leader().equals(Optional.of(status.self()));
        return isLeader
                ? "0"
                : status.lastContact().map(HraftdJson::formatDuration).orElse("never");
    }

    private static String formatDuration(Duration age) {
        double millis = age.toNanos() / 1e6;
        return millis < 1000
                ? String.format(Locale.ROOT, "%.3fms", millis)
                : String.format(Locale.ROOT, "%.3fs", millis / 1000);
    }

    /** Renders this node, the leader and all members of the Raft cluster, as this node knows them. */
    public static Json.Body cluster(NodeClusterStatus status) {
        return json -> {
            json.writeStartObject();
            json.writeFieldName("current");
            writePeer(json, status, Optional.of(status.self()));
            json.writeFieldName("leader");
            writePeer(json, status, status.leader());
            json.writeFieldName("servers");
            Json.writeArray(json, status.members(), (out, member) -> writePeer(out, status, Optional.of(member.id())));
            json.writeEndObject();
        };
    }

    private static void writePeer(JsonGenerator json, NodeClusterStatus status, Optional<String> id)
            throws IOException {
        Optional<MemberStatus> member = id.flatMap(memberId ->
                status.members().stream().filter(m -> m.id().equals(memberId)).findFirst());
        json.writeStartObject();
        json.writeStringField("address", member.map(MemberStatus::address).orElse(""));
        json.writeStringField("id", member.map(HraftdJson::idOf).orElse(""));
        json.writeStringField("state", member.map(m -> state(status, m)).orElse(""));
        json.writeStringField("suffrage", member.map(HraftdJson::suffrage).orElse(""));
        json.writeEndObject();
    }

    private static String state(NodeClusterStatus status, MemberStatus member) {
        if (member.id().equals(status.self())) {
            return status.role();
        }
        if (status.leader().equals(Optional.of(member.id()))) {
            return "Leader";
        }
        return member.active() ? "Follower" : "Lost";
    }

    private static String suffrage(MemberStatus member) {
        return member.voter() ? "Voter" : "Nonvoter";
    }

    /** Returns hraftd's member ID, {@code httpAddress,raftAddress}, or the node ID if the HTTP address is unknown. */
    public static String idOf(MemberStatus member) {
        return member.httpUri()
                .filter(uri -> !member.id().contains(","))
                .map(uri -> uri.substring(uri.indexOf("//") < 0 ? 0 : uri.indexOf("//") + 2) + "," + member.address())
                .orElse(member.id());
    }

    public static Json.Body node(String startTime, String nodeId, String hostname, String address) {
        return json -> {
            json.writeStartObject();
            json.writeStringField("startTime", startTime);
            json.writeStringField("nodeID", nodeId);
            json.writeStringField("hostname", hostname);
            json.writeStringField("IP", address);
            json.writeEndObject();
        };
    }
}
