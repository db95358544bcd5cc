package io.quorate.client;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Map;

/**
 * Converts between JSON text and trees without an {@code ObjectMapper}. Creating a mapper would take longer than
 * everything else in a program that sends one request.
 */
public final class JsonTree {

    private static final JsonFactory FACTORY = new JsonFactory();

    private JsonTree() {}

    /**
     * Parses one JSON value.
     *
     * @throws IOException if the text is empty or not JSON
     */
    public static JsonNode parse(String text) throws IOException {
        try (JsonParser parser = FACTORY.createParser(text)) {
            if (parser.nextToken() == null) {
                throw new IOException("the JSON text is empty");
            }
            JsonNode tree = readNode(parser);
            if (parser.nextToken() != null) {
                throw new IOException("the text contains more than one JSON value");
            }
            return tree;
        }
    }

    private static JsonNode readNode(JsonParser parser) throws IOException {
        JsonNodeFactory nodeFactory = JsonNodeFactory.instance;
        return switch (parser.currentToken()) {
            case START_OBJECT -> readObject(parser);
            case START_ARRAY -> readArray(parser);
            case VALUE_STRING -> nodeFactory.textNode(parser.getText());
            case VALUE_NUMBER_INT -> readInteger(parser);
            case VALUE_NUMBER_FLOAT -> nodeFactory.numberNode(parser.getDoubleValue());
            case VALUE_TRUE -> nodeFactory.booleanNode(true);
            case VALUE_FALSE -> nodeFactory.booleanNode(false);
            default -> nodeFactory.nullNode();
        };
    }

    private static JsonNode readInteger(JsonParser parser) throws IOException {
        return switch (parser.getNumberType()) {
            case INT -> JsonNodeFactory.instance.numberNode(parser.getIntValue());
            case LONG -> JsonNodeFactory.instance.numberNode(parser.getLongValue());
            default -> JsonNodeFactory.instance.numberNode(parser.getBigIntegerValue());
        };
    }

    private static ObjectNode readObject(JsonParser parser) throws IOException {
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        while (parser.nextToken() != com.fasterxml.jackson.core.JsonToken.END_OBJECT) {
            String name = parser.currentName();
            parser.nextToken();
            object.set(name, readNode(parser));
        }
        return object;
    }

    private static ArrayNode readArray(JsonParser parser) throws IOException {
        ArrayNode array = JsonNodeFactory.instance.arrayNode();
        while (parser.nextToken() != com.fasterxml.jackson.core.JsonToken.END_ARRAY) {
            array.add(readNode(parser));
        }
        return array;
    }

    /** Writes compact JSON on one line. */
    public static String text(JsonNode tree) {
        return toJsonText(tree, false);
    }

    /** Writes readable JSON, indented by two spaces, with one value per line. */
    public static String indented(JsonNode tree) {
        return toJsonText(tree, true);
    }

    private static String toJsonText(JsonNode tree, boolean isIndented) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = FACTORY.createGenerator(text)) {
            if (isIndented) {
                DefaultPrettyPrinter printer = new DefaultPrettyPrinter();
                printer.indentArraysWith(DefaultIndenter.SYSTEM_LINEFEED_INSTANCE);
                json.setPrettyPrinter(printer);
            }
            write(json, tree);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write JSON to a string", e);
        }
        return text.toString();
    }

    private static void write(JsonGenerator json, JsonNode tree) throws IOException {
        switch (tree.getNodeType()) {
            case OBJECT -> {
                json.writeStartObject();
                for (Map.Entry<String, JsonNode> field : tree.properties()) {
                    json.writeFieldName(field.getKey());
                    write(json, field.getValue());
                }
                json.writeEndObject();
            }
            case ARRAY -> {
                json.writeStartArray();
                for (JsonNode element : tree) {
                    write(json, element);
                }
                json.writeEndArray();
            }
            case STRING -> json.writeString(tree.textValue());
            case NUMBER -> json.writeNumber(tree.asText());
            case BOOLEAN -> json.writeBoolean(tree.booleanValue());
            default -> json.writeNull();
        }
    }
}
