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

    private static final Pattern CONTROL =
            Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\x{202a}-\\x{202e}\\x{2066}-\\x{2069}&&[^\\n\\t]]");

    private TerminalText() {}

    /** Escapes control characters, except line breaks and tabs. */
    public static String block(String text) {
        return CONTROL.matcher(text)
                .replaceAll(found ->
                        "\\\\u" + HexFormat.of().toHexDigits(found.group().charAt(0)));
    }

    public static String line(String text) {
        return block(text).replace("\n", "\\n").replace("\t", "\\t");
    }

    /**
     * Returns a copy of the JSON in which every string and field name is escaped by {@link #line}. The values of the
     * fields named in {@code multiLineFields} keep their line breaks, because the caller splits them into lines.
     */
    public static JsonNode fields(JsonNode node, Set<String> multiLine) {
        if (node.isObject()) {
            ObjectNode copy = JsonNodeFactory.instance.objectNode();
            node.fieldNames()
                    .forEachRemaining(name -> copy.set(
                            line(name),
                            multiLine.contains(name) && node.get(name).isTextual()
                                    ? copy.textNode(block(node.get(name).asText()))
                                    : fields(node.get(name), multiLine)));
            return copy;
        }
        if (node.isArray()) {
            ArrayNode copy = JsonNodeFactory.instance.arrayNode();
            node.forEach(element -> copy.add(fields(element, multiLine)));
            return copy;
        }
        return node.isTextual() ? JsonNodeFactory.instance.textNode(line(node.asText())) : node;
    }
}
