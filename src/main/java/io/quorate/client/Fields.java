package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Reads values from the API's JSON, and handles the various ways in which the API encodes a missing value. */
final class Fields {

    private Fields() {}

    /** Maps the elements of an array. JSON {@code null} counts as an empty array. */
    static <T> List<T> list(JsonNode array, Function<JsonNode, T> mapper) {
        List<T> list = new ArrayList<>();
        array.forEach(node -> list.add(mapper.apply(node)));
        return list;
    }

    static List<String> texts(JsonNode array) {
        return list(array, JsonNode::asText);
    }

    static List<ServerKey> keys(JsonNode array) {
        List<ServerKey> keys = new ArrayList<>();
        array.forEach(node -> ServerKey.of(node).ifPresent(keys::add));
        return keys;
    }

    /** Reads a server key that the API always sends. */
    static ServerKey key(JsonNode node) {
        return ServerKey.of(node).orElse(new ServerKey("", 0));
    }

    /** Empty for a missing field, {@code null} or an empty string. */
    static Optional<String> text(JsonNode node) {
        return node.isNull() || node.asText().isEmpty() ? Optional.empty() : Optional.of(node.asText());
    }

    static Optional<Boolean> flag(JsonNode node) {
        return node.isBoolean() ? Optional.of(node.booleanValue()) : Optional.empty();
    }

    static Optional<Long> number(JsonNode node) {
        return node.isNumber() ? Optional.of(node.longValue()) : Optional.empty();
    }

    /** Reads a nullable number in Go's encoding: {@code {"Int64":3,"Valid":true}}. */
    static Optional<Long> nullableLong(JsonNode node) {
        return node.path("Valid").asBoolean() ? Optional.of(node.path("Int64").asLong()) : Optional.empty();
    }

    /** {@code YYYY-MM-DD HH:MM:SS} in UTC, or ISO 8601. */
    static Optional<Instant> time(JsonNode node) {
        String text = node.asText();
        if (text.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    text.length() > 10 && text.charAt(10) == ' '
                            ? LocalDateTime.parse(text.replace(' ', 'T')).toInstant(ZoneOffset.UTC)
                            : Instant.parse(text));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }
}
