package io.quorate.service.api.v1;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.service.api.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;

/** Writes the small objects that API v1 documents share: server keys, binlog coordinates and nullable numbers. */
public final class KeyJson {

    private static final InstanceKey EMPTY_KEY = new InstanceKey("", 0);

    private KeyJson() {}

    public static Json.Body of(InstanceKey key) {
        return json -> write(json, key);
    }

    /** {@code {"Hostname":"db1","Port":3306}}. */
    public static void write(JsonGenerator json, InstanceKey key) throws IOException {
        json.writeStartObject();
        json.writeStringField("Hostname", key.host());
        json.writeNumberField("Port", key.port());
        json.writeEndObject();
    }

    static void writeField(JsonGenerator json, String name, InstanceKey key) throws IOException {
        json.writeFieldName(name);
        write(json, key);
    }

    /** Writes an absent key with an empty host and port 0. */
    static void writeField(JsonGenerator json, String name, Optional<InstanceKey> key) throws IOException {
        writeField(json, name, key.orElse(EMPTY_KEY));
    }

    static void writeKeys(JsonGenerator json, String name, Collection<InstanceKey> keys) throws IOException {
        json.writeFieldName(name);
        Json.writeArray(json, keys, KeyJson::write);
    }

    public static void writeServerCoordinates(JsonGenerator json, InstanceKey server, BinlogCoordinates coordinates)
            throws IOException {
        json.writeStartObject();
        writeField(json, "Key", Optional.of(server));
        writeCoordinates(json, "Coordinates", coordinates);
        json.writeEndObject();
    }

    static void writeCoordinates(JsonGenerator json, String name, BinlogCoordinates coordinates) throws IOException {
        json.writeObjectFieldStart(name);
        json.writeStringField("LogFile", coordinates.file());
        json.writeNumberField("LogPos", coordinates.position());
        json.writeNumberField("Type", coordinates.kind() == BinlogCoordinates.Kind.RELAY_LOG ? 1 : 0);
        json.writeEndObject();
    }

    /** {@code {"Int64":3,"Valid":true}}, or 0 and false when not known. */
    static void writeNullableLong(JsonGenerator json, String name, Optional<Long> value) throws IOException {
        json.writeObjectFieldStart(name);
        json.writeNumberField("Int64", value.orElse(0L));
        json.writeBooleanField("Valid", value.isPresent());
        json.writeEndObject();
    }

    static void writeNanos(JsonGenerator json, String name, Duration duration) throws IOException {
        json.writeNumberField(name, duration.toNanos());
    }
}
