package io.quorate.health.timeline;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Selects the fields of a request's JSON body that the timeline shows. Other fields may hold secrets. */
public final class AuditedFields {

    private static final Set<String> NAMES = Set.of(
            "alias",
            "all",
            "cluster",
            "comment",
            "durationSeconds",
            "host",
            "instance",
            "isEnabled",
            "promotionRule",
            "reason",
            "target",
            "until",
            "value");

    private static final JsonFactory JSON = new JsonFactory();

    private AuditedFields() {}

    /** Reads the top-level fields that are not objects or arrays. */
    public static Map<String, String> of(byte[] body) {
        Map<String, String> fields = new HashMap<>();
        try (JsonParser parser = JSON.createParser(body)) {
            parser.nextToken();
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String name = parser.currentName();
                JsonToken value = parser.nextToken();
                if (NAMES.contains(name) && value != null && value.isScalarValue() && value != JsonToken.VALUE_NULL) {
                    fields.put(name, parser.getText());
                }
                parser.skipChildren();
            }
        } catch (IOException truncated) {
            // The audit log cuts off a long body. The fields before the cut are kept.
        }
        return fields;
    }
}
