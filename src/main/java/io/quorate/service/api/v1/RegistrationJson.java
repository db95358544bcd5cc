package io.quorate.service.api.v1;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.consensus.statemachine.Registrations.HostAttribute;
import io.quorate.consensus.statemachine.ServerMetadata;
import io.quorate.model.InstanceKey;
import io.quorate.service.api.Json;
import io.quorate.service.api.Timestamps;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.SortedMap;

/** Writes pools, promotion rules, host attributes and published keys in orchestrator's formats. */
public final class RegistrationJson {

    private RegistrationJson() {}

    /** {@code {"Key":…,"Value":…}}. */
    public static void writeKeyValuePair(JsonGenerator json, Map.Entry<String, String> pair) throws IOException {
        json.writeStartObject();
        json.writeStringField("Key", pair.getKey());
        json.writeStringField("Value", pair.getValue());
        json.writeEndObject();
    }

    /** {@code {"readers":[Key,…],…}}. */
    public static Json.Body pools(SortedMap<String, ? extends Collection<InstanceKey>> pools) {
        return json -> {
            json.writeStartObject();
            for (Map.Entry<String, ? extends Collection<InstanceKey>> pool : pools.entrySet()) {
                KeyJson.writeKeys(json, pool.getKey(), pool.getValue());
            }
            json.writeEndObject();
        };
    }

    /** One server in one pool. */
    public record PoolMember(String cluster, String alias, String pool, InstanceKey key) {}

    /** {@code {"ClusterName":…,"ClusterAlias":…,"Pool":…,"Hostname":…,"Port":…}}. */
    public static void writePoolMember(JsonGenerator json, PoolMember member) throws IOException {
        json.writeStartObject();
        json.writeStringField("ClusterName", member.cluster());
        json.writeStringField("ClusterAlias", member.alias());
        json.writeStringField("Pool", member.pool());
        json.writeStringField("Hostname", member.key().host());
        json.writeNumberField("Port", member.key().port());
        json.writeEndObject();
    }

    /** @param lifetime how long a promotion rule is valid unless it is registered again */
    public static Json.Element<Map.Entry<InstanceKey, ServerMetadata.Candidate>> candidateWriter(Duration lifetime) {
        return (json, entry) -> {
            ServerMetadata.Candidate candidate = entry.getValue();
            json.writeStartObject();
            json.writeStringField("Hostname", entry.getKey().host());
            json.writeNumberField("Port", entry.getKey().port());
            json.writeStringField("PromotionRule", candidate.rule().apiName());
            json.writeStringField("LastSuggestedString", Timestamps.format(candidate.registeredAt()));
            json.writeStringField(
                    "PromotionRuleExpiry",
                    Timestamps.format(candidate.registeredAt().plus(lifetime)));
            json.writeEndObject();
        };
    }

    /**
     * Writes host attributes with the given name. Attributes do not expire, so {@code ExpireTimestamp} is always empty.
     */
    public static Json.Element<Map.Entry<String, HostAttribute>> attributeWriter(String name) {
        return (json, entry) -> {
            json.writeStartObject();
            json.writeStringField("Hostname", entry.getKey());
            json.writeStringField("AttributeName", name);
            json.writeStringField("AttributeValue", entry.getValue().value());
            json.writeStringField(
                    "SubmitTimestamp", Timestamps.format(entry.getValue().submittedAt()));
            json.writeStringField("ExpireTimestamp", "");
            json.writeEndObject();
        };
    }
}
