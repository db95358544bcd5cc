package io.quorate.setup;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.quorate.config.FileErrors;
import io.quorate.config.keys.Key;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/** The text of a valid configuration file. A change keeps the comments and everything else that a person wrote. */
record ConfigText(String text) {

    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS, JsonReadFeature.ALLOW_TRAILING_COMMA)
            .build();

    static ConfigText read(Path file) throws IOException {
        return new ConfigText(FileErrors.readText(file));
    }

    /** The value as JSON on one line. */
    static String json(Object value) {
        DefaultPrettyPrinter printer = new DefaultPrettyPrinter(Separators.createDefaultInstance()
                .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                .withObjectEntrySpacing(Separators.Spacing.AFTER)
                .withArrayValueSpacing(Separators.Spacing.AFTER));
        printer.indentObjectsWith(DefaultPrettyPrinter.NopIndenter.instance);
        printer.indentArraysWith(DefaultPrettyPrinter.NopIndenter.instance);
        try {
            return JSON.writer(printer).writeValueAsString(value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    ConfigText with(Key<?> key, Object value) throws IOException {
        return with(List.of(key.name()), value);
    }

    /** Sets one entry of a key whose value is an object. */
    ConfigText withEntry(Key<?> key, String name, Object value) throws IOException {
        return with(List.of(key.name(), name), value);
    }

    /** Sets one field of such an entry, and keeps its other fields. */
    ConfigText withField(Key<?> key, String name, String field, Object value) throws IOException {
        return with(List.of(key.name(), name, field), value);
    }

    private ConfigText with(List<String> path, Object value) throws IOException {
        try (JsonParser parser = JSON.createParser(text.toCharArray())) {
            parser.nextToken();
            return new ConfigText(set(parser, path, 0, value));
        }
    }

    /** The parser is at the start of the object that holds, or is to hold, {@code path.get(depth)}. */
    private String set(JsonParser parser, List<String> path, int depth, Object value) throws IOException {
        int end = endOfToken(parser);
        String separator = "";
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            // Keys are case-insensitive, but the names inside their values are not.
            boolean isMatch = depth == 0
                    ? parser.currentName().equalsIgnoreCase(path.get(depth))
                    : parser.currentName().equals(path.get(depth));
            boolean isObject = parser.nextToken() == JsonToken.START_OBJECT;
            if (isMatch && isObject && depth + 1 < path.size()) {
                return set(parser, path, depth + 1, value);
            }
            int start = (int) parser.currentTokenLocation().getCharOffset();
            parser.skipChildren();
            end = endOfToken(parser);
            if (isMatch) {
                return text.substring(0, start) + valueText(path, depth, value) + text.substring(end);
            }
            separator = ",";
        }
        return text.substring(0, end) + separator + memberText(path, depth, value) + text.substring(end);
    }

    private static int endOfToken(JsonParser parser) throws IOException {
        parser.finishToken();
        return (int)
                (parser.currentToken() == JsonToken.VALUE_STRING
                        ? parser.currentLocation().getCharOffset()
                        : parser.currentTokenLocation().getCharOffset() + parser.getTextLength());
    }

    private static String memberText(List<String> path, int depth, Object value) {
        return (depth == 0 ? "\n\n" : "\n") + "  ".repeat(depth + 1) + json(path.get(depth)) + ": "
                + valueText(path, depth, value);
    }

    private static String valueText(List<String> path, int depth, Object value) {
        return depth + 1 == path.size()
                ? json(value)
                : "{" + memberText(path, depth + 1, value) + "\n" + "  ".repeat(depth + 1) + "}";
    }
}
