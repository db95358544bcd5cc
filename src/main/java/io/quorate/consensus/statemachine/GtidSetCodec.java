package io.quorate.consensus.statemachine;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import io.quorate.model.gtid.GtidSet;
import java.io.IOException;

/** Stores a {@link GtidSet} in the server's own notation. An empty set is read back as one of MySQL. */
final class GtidSetCodec {

    private GtidSetCodec() {}

    static final class Writer extends JsonSerializer<GtidSet> {
        @Override
        public void serialize(GtidSet set, JsonGenerator out, SerializerProvider provider) throws IOException {
            out.writeString(set.toLine());
        }
    }

    static final class Reader extends JsonDeserializer<GtidSet> {
        @Override
        public GtidSet deserialize(JsonParser in, DeserializationContext context) throws IOException {
            return GtidSet.parse(in.getText());
        }
    }
}
