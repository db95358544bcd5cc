package io.quorate.service.api.v1;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.model.Maintenance;
import io.quorate.service.api.Json;
import io.quorate.service.api.Timestamps;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;

/** Writes maintenance locks in orchestrator's format. */
public final class MaintenanceJson {

    private MaintenanceJson() {}

    public static Json.Element<Maintenance> writerAt(Instant now) {
        return (json, maintenance) -> write(json, maintenance, now);
    }

    private static void write(JsonGenerator json, Maintenance maintenance, Instant now) throws IOException {
        json.writeStartObject();
        json.writeNumberField("MaintenanceId", maintenance.id());
        KeyJson.writeField(json, "Key", maintenance.key());
        json.writeStringField("BeginTimestamp", Timestamps.format(maintenance.begins()));
        json.writeNumberField(
                "SecondsElapsed",
                Math.max(0, Duration.between(maintenance.begins(), now).toSeconds()));
        json.writeBooleanField("IsActive", maintenance.isActiveAt(now));
        json.writeStringField("Owner", maintenance.owner());
        json.writeStringField("Reason", maintenance.reason());
        json.writeEndObject();
    }
}
