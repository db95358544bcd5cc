package io.quorate.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HexFormat;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Escapes control characters in text that comes from a node, so that the text cannot manipulate the terminal. The
 * client adds its own colours and line breaks afterwards. The escape sequences are also valid in JSON.
 */
public final class TerminalText {

    private static final Pattern CONTROL_CHARACTER =
            Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\x{202a}-\\x{202e}\\x{2066}-\\x{2069}&&[^\\n\\t]]");

    private TerminalText() {}

    /** Escapes control characters, except line breaks and tabs. */
    public static String escapeMultiLine(String text) {
        return CONTROL_CHARACTER
                .matcher(text)
                .replaceAll(match ->
                        "\\\\u" + HexFormat.of().toHexDigits(match.group().charAt(0)));
    }

    public static String escapeSingleLine(String text) {
        return escapeMultiLine(text).replace("\n", "\\n").replace("\t", "\\t");
    }

    /**
     * Returns a copy of the JSON in which every string and field name is escaped by {@link #escapeSingleLine}. The
     * values of the fields named in {@code multiLineFields} keep their line breaks, because the caller splits them into
     * lines.
     */
    public static JsonNode escapeJson(JsonNode node, Set<String> multiLineFields) {
        if (node.isObject()) {
            ObjectNode copy = JsonNodeFactory.instance.objectNode();
            node.fieldNames()
                    .forEachRemaining(name -> copy.set(
                            escapeSingleLine(name),
                            multiLineFields.contains(name) && node.get(name).isTextual()
                                    ? copy.textNode(
                                            escapeMultiLine(node.get(name).asText()))
                                    : escapeJson(node.get(name), multiLineFields)));
            return copy;
        }
        if (node.isArray()) {
            ArrayNode copy = JsonNodeFactory.instance.arrayNode();
            node.forEach(element -> copy.add(escapeJson(element, multiLineFields)));
            return copy;
        }
        return node.isTextual() ? JsonNodeFactory.instance.textNode(escapeSingleLine(node.asText())) : node;
    }
}
