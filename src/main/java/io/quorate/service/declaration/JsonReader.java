package io.quorate.service.declaration;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.quorate.service.Rejected;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Reads JSON into {@link Node}s. The YAML parser would accept most JSON, but reports its mistakes in YAML's terms. */
final class JsonReader {

    /** Matches the start of an object with a quoted key, or a comment that YAML does not have. */
    private static final Pattern START = Pattern.compile("\\s*+(\\{\\s*+[\"/]|/[/*])");

    /** The ends of Jackson's messages that describe its own input source or options. */
    private static final Pattern PARSER_DETAILS =
            Pattern.compile("(?s)( \\((start marker|for \\w+ starting) at |: enable `).*");

    private static final JsonFactory FACTORY = JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS, JsonReadFeature.ALLOW_YAML_COMMENTS)
            .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(YamlReader.MAX_DEPTH)
                    .build())
            .build();

    private final JsonParser parser;
    private final Messages messages;

    private JsonReader(JsonParser parser, Messages messages) {
        this.parser = parser;
        this.messages = messages;
    }

    static boolean isJson(String text) {
        return START.matcher(text).lookingAt();
    }

    /** @throws Rejected if the text is not valid JSON */
    static Node read(String text, Messages messages) {
        try (JsonParser parser = FACTORY.createParser(text)) {
            return new JsonReader(parser, messages).document();
        } catch (IOException e) {
            throw new UncheckedIOException("could not read JSON from memory", e);
        }
    }

    private Node document() throws IOException {
        try {
            Node root = parser.nextToken() == null ? new Node.Scalar(1, "", true) : node();
            if (parser.nextToken() != null) {
                throw messages.fatal(line(), "invalid JSON: text follows the closing brace");
            }
            return root;
        } catch (JsonProcessingException e) {
            throw messages.fatal(
                    parser.currentLocation().getLineNr(),
                    "invalid JSON: "
                            + PARSER_DETAILS.matcher(e.getOriginalMessage()).replaceFirst(""));
        }
    }

    private int line() {
        return parser.currentTokenLocation().getLineNr();
    }

    private Node node() throws IOException {
        int line = line();
        if (parser.hasToken(JsonToken.START_ARRAY)) {
            List<Node> items = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                items.add(node());
            }
            return new Node.Sequence(line, items);
        }
        if (parser.hasToken(JsonToken.START_OBJECT)) {
            Map<String, Node.Entry> entries = new LinkedHashMap<>();
            while (parser.nextToken() != JsonToken.END_OBJECT) {
                int keyLine = line();
                String key = parser.currentName();
                parser.nextToken();
                messages.putUnique(entries, new Node.Entry(keyLine, key, node()));
            }
            return new Node.Mapping(line, entries);
        }
        return new Node.Scalar(line, parser.getText(), !parser.hasToken(JsonToken.VALUE_STRING));
    }
}
