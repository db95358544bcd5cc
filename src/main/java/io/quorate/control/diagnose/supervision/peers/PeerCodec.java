package io.quorate.control.diagnose.supervision.peers;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.quorate.model.ReplicationLag;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.function.Function;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * Encodes messages between nodes as CBOR. A missing field is an error, so that a probe result from an older version is
 * never filled in with default values; the receiver then probes the server itself.
 */
final class PeerCodec {

    private static final int MAX_INFLATED_BYTES = 2 << 20;
    private static final String MARIADB_PREFIX = "mariadb ";

    private static final ObjectMapper MAPPER = CBORMapper.builder()
            .addModules(
                    new Jdk8Module(),
                    new JavaTimeModule(),
                    stringCodecModule(
                            GtidSet.class,
                            set -> set.fold(Object::toString, maria -> MARIADB_PREFIX + maria),
                            PeerCodec::parseGtidSet),
                    stringCodecModule(
                            ReplicationLag.class,
                            lag -> lag.seconds().map(String::valueOf).orElse(""),
                            text -> text.isEmpty()
                                    ? ReplicationLag.UNKNOWN
                                    : ReplicationLag.ofSeconds(Long.parseLong(text))))
            .visibility(PropertyAccessor.ALL, JsonAutoDetect.Visibility.NONE)
            .visibility(PropertyAccessor.FIELD, JsonAutoDetect.Visibility.ANY)
            .visibility(PropertyAccessor.CREATOR, JsonAutoDetect.Visibility.ANY)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
            .enable(CBORGenerator.Feature.LENIENT_UTF_ENCODING)
            .build();

    private PeerCodec() {}

    /** Parses a GTID set. MariaDB sets carry a prefix, because the text of an empty set would not show its flavor. */
    private static GtidSet parseGtidSet(String text) {
        return text.startsWith(MARIADB_PREFIX)
                ? MariaDbGtidSet.parse(text.substring(MARIADB_PREFIX.length()))
                : OracleGtidSet.parse(text);
    }

    private static <T> SimpleModule stringCodecModule(
            Class<T> type, Function<T, String> write, Function<String, T> read) {
        return new SimpleModule(type.getName())
                .addSerializer(type, new JsonSerializer<T>() {
                    @Override
                    public void serialize(T value, JsonGenerator out, SerializerProvider provider) throws IOException {
                        out.writeString(write.apply(value));
                    }
                })
                .addDeserializer(type, new JsonDeserializer<T>() {
                    @Override
                    public T deserialize(JsonParser in, DeserializationContext context) throws IOException {
                        return read.apply(in.getText());
                    }
                });
    }

    static byte[] encode(Object message) {
        try {
            return MAPPER.writeValueAsBytes(message);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static <T> T decode(byte[] bytes, Class<T> type) {
        try {
            return MAPPER.readValue(bytes, type);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static byte[] compress(byte[] bytes) {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        try (OutputStream out = new DeflaterOutputStream(compressed, deflater)) {
            out.write(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            deflater.end();
        }
        return compressed.toByteArray();
    }

    static byte[] decompress(byte[] bytes) {
        try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(bytes))) {
            return in.readNBytes(MAX_INFLATED_BYTES);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
