package io.quorate.service.api.v2;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.exc.InvalidFormatException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.StdSerializer;
import com.fasterxml.jackson.databind.type.LogicalType;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import com.fasterxml.jackson.module.paramnames.ParameterNamesModule;
import io.quorate.service.api.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Converts API v2 documents to and from JSON. Enum constants are written in lower case. Parsing is strict: unknown
 * fields, missing fields and values of the wrong type are rejected. Thread-safe.
 */
public final class DocumentCodec {

    private static final int MAX_NESTING_DEPTH = 20;

    private static final ObjectMapper MAPPER = mapper();

    private DocumentCodec() {}

    private static ObjectMapper mapper() {
        JsonMapper mapper = JsonMapper.builder()
                .addModules(
                        new Jdk8Module(),
                        new JavaTimeModule(),
                        new ParameterNamesModule(),
                        lowerCaseEnumModule(),
                        new WallTimeModule())
                .defaultSetterInfo(JsonSetter.Value.forContentNulls(Nulls.FAIL))
                .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_ENUMS)
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
                .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
                .build();
        mapper.coercionConfigFor(LogicalType.Textual)
                .setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
                .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail);
        mapper.getFactory()
                .setStreamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(MAX_NESTING_DEPTH)
                        .build());
        return mapper;
    }

    private static SimpleModule lowerCaseEnumModule() {
        return new SimpleModule().addSerializer(new LowerCaseEnumSerializer());
    }

    /** Writes {@code PREFER_NOT} as {@code "prefer_not"}. */
    private static final class LowerCaseEnumSerializer extends StdSerializer<Enum<?>> {
        private static final long serialVersionUID = 1L;

        LowerCaseEnumSerializer() {
            super(Enum.class, false);
        }

        @Override
        public void serialize(Enum<?> value, JsonGenerator json, SerializerProvider provider) throws IOException {
            json.writeString(enumName(value));
        }
    }

    public static String enumName(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    public static byte[] toBytes(Object document) {
        try {
            return MAPPER.writeValueAsBytes(document);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException("could not write JSON to memory", e);
        }
    }

    /**
     * Wraps the document as a body for {@link Json}. Unlike {@code toBytes}, {@code Json} also escapes the characters
     * that are special in HTML.
     */
    public static Json.Body toBody(Object document) {
        return json -> MAPPER.writeValue(json, document);
    }

    /** @throws InvalidBodyException with a message that names the invalid field */
    public static <T> T read(byte[] body, Class<T> type) {
        try {
            T document = MAPPER.readValue(body, type);
            if (document == null) {
                throw new InvalidBodyException("the body is null; expected an object");
            }
            return document;
        } catch (MismatchedInputException e) {
            throw new InvalidBodyException(fieldPath(e) + explanation(e));
        } catch (IOException e) {
            throw new InvalidBodyException("the body is not JSON: " + firstLine(e));
        }
    }

    private static String fieldPath(MismatchedInputException e) {
        String path = e.getPath().stream()
                .map(part -> part.getFieldName() == null ? "[" + part.getIndex() + "]" : part.getFieldName())
                .collect(Collectors.joining("."));
        return path.isEmpty() ? "the body: " : "'" + path + "': ";
    }

    private static String explanation(MismatchedInputException e) {
        String message = firstLine(e);
        if (message.startsWith("Unrecognized field")) {
            return "there is no such field";
        }
        if (e.getCause() instanceof IllegalArgumentException cause && cause.getMessage() != null) {
            return cause.getMessage();
        }
        if (e instanceof InvalidFormatException formatError
                && formatError.getTargetType().isEnum()) {
            return "the value is '" + formatError.getValue() + "'; expected one of "
                    + enumNames(formatError.getTargetType());
        }
        // Jackson's own message would expose Java class names.
        return "the value is missing or has the wrong type";
    }

    private static String enumNames(Class<?> enumType) {
        return Arrays.stream(enumType.getEnumConstants())
                .map(constant -> enumName((Enum<?>) constant))
                .collect(Collectors.joining(", "));
    }

    private static String firstLine(IOException e) {
        String message = e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage();
        return message == null
                ? e.getClass().getSimpleName()
                : message.lines().findFirst().orElse("").replaceFirst(" \\(start marker at .*", "");
    }

    /** A request body does not match its schema. The message is shown to the client. */
    public static final class InvalidBodyException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        InvalidBodyException(String message) {
            super(message, null, false, false);
        }

        public String explanation() {
            return String.valueOf(getMessage());
        }
    }
}
