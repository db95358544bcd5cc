package io.quorate.service.api.v1;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.model.AuditRecord;
import io.quorate.service.api.Timestamps;
import java.io.IOException;

/**
 * Writes audit records in orchestrator's format. That format has no field for the user, so the message names the user.
 */
public final class AuditJson {

    private AuditJson() {}

    public static void write(JsonGenerator json, AuditRecord audit) throws IOException {
        json.writeStartObject();
        json.writeNumberField("AuditId", audit.id());
        json.writeStringField("AuditTimestamp", Timestamps.format(audit.at()));
        json.writeStringField("AuditType", audit.type());
        KeyJson.writeField(json, "AuditInstanceKey", audit.key());
        json.writeStringField("Message", audit.text());
        json.writeEndObject();
    }
}
