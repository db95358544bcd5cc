package io.quorate.service.api.v2;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.datatype.jsr310.deser.InstantDeserializer;
import io.quorate.model.WallTime;
import java.io.IOException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the wall-clock times in JSON and the instants in documents. Those instants come from the node's
 * monotonic clock, which ignores adjustments of the system clock.
 */
final class WallTimeModule extends SimpleModule {

    private static final long serialVersionUID = 1L;

    WallTimeModule() {
        addSerializer(Instant.class, new JsonSerializer<Instant>() {
            @Override
            public void serialize(Instant at, JsonGenerator json, SerializerProvider provider) throws IOException {
                json.writeString(WallTime.of(at).toString());
            }
        });
        addDeserializer(Instant.class, new JsonDeserializer<Instant>() {
            @Override
            public @Nullable Instant deserialize(JsonParser json, DeserializationContext context) throws IOException {
                Instant at = InstantDeserializer.INSTANT.deserialize(json, context);
                return at == null ? null : WallTime.toNodeTime(at);
            }
        });
    }
}
