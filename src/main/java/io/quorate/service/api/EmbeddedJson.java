package io.quorate.service.api;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;

/**
 * Embeds a string in the output as JSON, if the string is valid JSON. Most strings are not, so a cheap check runs
 * before the parser.
 */
final class EmbeddedJson {

    /**
     * Does not cache field names. The names come from arbitrary user data, so Jackson's symbol table would only grow
     * and cause lock contention.
     */
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .build();

    /** Whole numbers below this magnitude are written without a fraction. */
    private static final double MAX_INTEGRAL = 1e15;

    private EmbeddedJson() {}

    /** Writes the text as JSON. Returns false and writes nothing if the text is not valid JSON. */
    static boolean write(JsonGenerator json, String text) throws IOException {
        if (!mayBeJson(text) || !isJson(text)) {
            return false;
        }
        try (JsonParser in = FACTORY.createParser(text)) {
            for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
                copy(json, in, token);
            }
        }
        return true;
    }

    private static boolean mayBeJson(String text) {
        String stripped = text.strip();
        if (stripped.isEmpty()) {
            return false;
        }
        char last = stripped.charAt(stripped.length() - 1);
        return switch (stripped.charAt(0)) {
            case '{' -> last == '}';
            case '[' -> last == ']';
            case '"' -> last == '"' && stripped.length() > 1;
            case 't' -> stripped.equals("true");
            case 'f' -> stripped.equals("false");
            case 'n' -> stripped.equals("null");
            case '-', '0', '1', '2', '3', '4', '5', '6', '7', '8', '9' -> hasOnlyNumberChars(stripped);
            default -> false;
        };
    }

    private static boolean hasOnlyNumberChars(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if ((c < '0' || c > '9') && "+-.eE".indexOf(c) < 0) {
                return false;
            }
        }
        return true;
    }

    private static boolean isJson(String text) throws IOException {
        try (JsonParser in = FACTORY.createParser(text)) {
            in.nextToken();
            in.skipChildren();
            return in.nextToken() == null;
        } catch (JsonProcessingException e) {
            return false;
        }
    }

    private static void copy(JsonGenerator json, JsonParser in, JsonToken token) throws IOException {
        switch (token) {
            case VALUE_NUMBER_INT -> json.writeNumber(in.getText());
            case VALUE_NUMBER_FLOAT -> writeNumber(json, in.getDoubleValue());
            default -> json.copyCurrentEvent(in);
        }
    }

    private static void writeNumber(JsonGenerator json, double number) throws IOException {
        if (Math.abs(number) < MAX_INTEGRAL && number == Math.rint(number)) {
            json.writeNumber((long) number);
        } else {
            json.writeNumber(number);
        }
    }
}
