package io.quorate.service.api.v1;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.control.act.operations.plan.Preview;
import io.quorate.model.InstanceKey;
import io.quorate.service.api.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Writes the plan that a dry run returns. */
public final class PreviewJson {

    private PreviewJson() {}

    public static Json.Body of(Preview preview) {
        return json -> write(json, preview);
    }

    private static void write(JsonGenerator json, Preview preview) throws IOException {
        json.writeStartObject();
        json.writeStringField("PlanId", preview.planId());
        json.writeStringField("Operation", preview.operation());
        json.writeArrayFieldStart("Steps");
        for (Preview.Line line : preview.lines()) {
            json.writeStartObject();
            json.writeStringField("Stage", line.stage());
            KeyJson.writeField(json, "Key", line.key());
            json.writeStringField("What", line.description());
            writeStrings(json, "Statements", line.statements());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeStringField("Tree", preview.tree());
        json.writeArrayFieldStart("Left");
        for (Map.Entry<InstanceKey, String> skipped : preview.skipped().entrySet()) {
            json.writeStartObject();
            KeyJson.writeField(json, "Key", skipped.getKey());
            json.writeStringField("Reason", skipped.getValue());
            json.writeEndObject();
        }
        json.writeEndArray();
        writeStrings(json, "Risks", preview.risks());
        json.writeEndObject();
    }

    private static void writeStrings(JsonGenerator json, String name, List<String> values) throws IOException {
        json.writeFieldName(name);
        Json.strings(values).writeTo(json);
    }
}
