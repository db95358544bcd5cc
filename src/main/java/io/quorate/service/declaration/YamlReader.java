package io.quorate.service.declaration;

import io.quorate.service.Rejected;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Reads one YAML document into {@link Node}s. It uses the parser's events rather than the library's tree, so that it can
 * limit the depth and the expansion of anchors, and so that no scalar is converted.
 */
final class YamlReader {

    static final int MAX_DEPTH = 20;

    /** The limit for the file's size once every reference to an anchor is replaced by the anchor's value. */
    private static final long MAX_EXPANDED_CHARS = 16L * 1024 * 1024;

    private static final int CHARS_PER_NODE = 8;
    private static final Set<String> ALLOWED_TAGS = Set.of(Tag.STR.getValue(), Tag.MAP.getValue(), Tag.SEQ.getValue());

    private static final Pattern MISPLACED_NO_BREAK_SPACE = Pattern.compile("(^[ -]*+|:)\\u00A0");

    private record Anchored(Node node, long expandedChars) {}

    private final Iterator<Event> events;
    private final Messages messages;
    private final Map<String, Anchored> anchors = new HashMap<>();
    private long expandedChars;
    private int line = 1;

    private YamlReader(String text, Messages messages) {
        this.events = events(text).iterator();
        this.messages = messages;
    }

    static Iterable<Event> events(String text) {
        LoadSettings settings = LoadSettings.builder()
                .setCodePointLimit(Integer.MAX_VALUE)
                // With a smaller buffer, a long line takes quadratic time, and an invalid character's position is lost.
                .setBufferSize(text.length() + 1)
                .build();
        return new Parse(settings).parseString(text);
    }

    /** @throws Rejected if the text is not valid YAML */
    static Node read(String content, Messages messages) {
        String text = YamlTabs.withSpacesAsSeparators(content);
        YamlReader reader = new YamlReader(text, messages);
        try {
            return reader.document();
        } catch (MarkedYamlEngineException e) {
            throw reader.syntaxError(e, text);
        } catch (ReaderException e) {
            String before = text.substring(0, Math.max(0, text.indexOf(e.getCodePoint())));
            throw messages.fatal(
                    (int) (before + " ").lines().count(),
                    "invalid YAML: remove the character U+%04X".formatted(e.getCodePoint()));
        } catch (YamlEngineException | NumberFormatException e) {
            throw messages.fatal(reader.line, "invalid YAML: " + e.getMessage());
        }
    }

    private Rejected syntaxError(MarkedYamlEngineException e, String text) {
        int problemLine = e.getProblemMark().map(YamlReader::lineOf).orElse(line);
        int contextLine = e.getContextMark().map(YamlReader::lineOf).orElse(problemLine);
        String problem = e.getProblem();
        // Text that was copied from a web page can have these, and the parser's message would not explain them.
        List<String> lines = text.lines().limit(problemLine).toList();
        for (int number = Math.max(1, problemLine - 1); number <= lines.size(); number++) {
            if (MISPLACED_NO_BREAK_SPACE.matcher(lines.get(number - 1)).find()) {
                return messages.fatal(number, "invalid YAML: replace the no-break space (U+00A0) with a space");
            }
        }
        if (problem.startsWith("found character '`'")) {
            return messages.fatal(problemLine, "invalid YAML: remove the backticks, or put the value in quotes");
        }
        if (problem.startsWith("found character '\\t")) {
            return messages.fatal(problemLine, "invalid YAML: a tab cannot indent a line; replace it with spaces");
        }
        // The parser notices these two mistakes only on a later line.
        if (problem.startsWith("could not find expected ':'")) {
            return messages.fatal(contextLine, "invalid YAML: a key needs a colon, and a space before its value");
        }
        if (String.valueOf(e.getContext()).contains("quoted scalar") && problem.startsWith("found unexpected")) {
            return messages.fatal(contextLine, "invalid YAML: the closing quote is missing");
        }
        return messages.fatal(
                problemLine,
                "invalid YAML: " + problem
                        + (contextLine == problemLine ? "" : " (" + e.getContext() + " from line " + contextLine + ")")
                        + remedy(problem));
    }

    private static String remedy(String problem) {
        if (problem.startsWith("found unknown escape")) {
            return "; put a value with a backslash in single quotes";
        }
        return problem.contains("<block") || problem.startsWith("mapping values")
                ? "; check the indentation, and the colons on this line and the one before"
                : "";
    }

    private Node document() {
        Node root = new Node.Scalar(1, "", true);
        for (Event event = next(); event.getEventId() != Event.ID.StreamEnd; event = next()) {
            if (event.getEventId() == Event.ID.DocumentStart) {
                int startLine = line;
                Node document = node(next(), 0);
                if (root.isNull()) {
                    root = document;
                } else if (!document.isNull()) {
                    throw messages.fatal(startLine, "a second YAML document starts here; use one list of clusters");
                }
            }
        }
        return root;
    }

    private Event next() {
        Event event = events.next();
        line = event.getStartMark().map(YamlReader::lineOf).orElse(line);
        return event;
    }

    private static int lineOf(Mark mark) {
        return mark.getLine() + 1;
    }

    private Node node(Event event, int depth) {
        if (depth > MAX_DEPTH) {
            throw messages.fatal(line, "values are nested more than " + MAX_DEPTH + " levels deep");
        }
        if (event instanceof AliasEvent alias) {
            return anchoredNode(alias.getAlias().getValue());
        }
        long charsBefore = expandedChars;
        count(CHARS_PER_NODE);
        Node node;
        if (event instanceof ScalarEvent scalar) {
            checkTag(scalar.getTag());
            count(scalar.getValue().length());
            node = new Node.Scalar(
                    line, scalar.getValue(), scalar.isPlain() && scalar.getTag().isEmpty());
        } else {
            checkTag(((CollectionStartEvent) event).getTag());
            node = event.getEventId() == Event.ID.MappingStart ? mapping(depth) : sequence(depth);
        }
        // An anchor becomes usable only after its value has ended, so no value can contain itself.
        Anchored anchored = new Anchored(node, expandedChars - charsBefore);
        ((NodeEvent) event).getAnchor().ifPresent(anchor -> anchors.put(anchor.getValue(), anchored));
        return node;
    }

    private Node anchoredNode(String name) {
        Anchored anchored = anchors.get(name);
        if (anchored == null) {
            throw messages.fatal(
                    line, "no anchor &" + name + " is defined above; if *" + name + " is text, put it in quotes");
        }
        count(anchored.expandedChars());
        return anchored.node();
    }

    private void count(long chars) {
        expandedChars += chars;
        if (expandedChars > MAX_EXPANDED_CHARS) {
            throw messages.fatal(line, "the file is too large once its anchors are expanded; split the file");
        }
    }

    private void checkTag(Optional<String> tag) {
        if (tag.isPresent() && !ALLOWED_TAGS.contains(tag.get())) {
            messages.mistake(
                    line,
                    "the only type tags are !!str, !!map and !!seq; remove the tag, or put a value that starts with ! in quotes");
        }
    }

    private Node sequence(int depth) {
        int startLine = line;
        List<Node> items = new ArrayList<>();
        for (Event event = next(); event.getEventId() != Event.ID.SequenceEnd; event = next()) {
            items.add(node(event, depth + 1));
        }
        return new Node.Sequence(startLine, items);
    }

    private Node mapping(int depth) {
        int startLine = line;
        Map<String, Node.Entry> entries = new LinkedHashMap<>();
        Map<String, Node.Entry> mergeKeys = new HashMap<>();
        for (Event event = next(); event.getEventId() != Event.ID.MappingEnd; event = next()) {
            int keyLine = line;
            if (!(node(event, depth + 1) instanceof Node.Scalar key)) {
                throw messages.fatal(keyLine, "a key must be text; put it in quotes");
            }
            boolean isMerge = key.isPlain() && key.text().equals("<<");
            messages.putUnique(
                    isMerge ? mergeKeys : entries, new Node.Entry(keyLine, key.text(), node(next(), depth + 1)));
        }
        mergeKeys.values().forEach(merge -> merge(merge, entries));
        return new Node.Mapping(startLine, entries);
    }

    /** Implements {@code <<}: the map's own keys win, and then those of the earlier source. */
    private void merge(Node.Entry merge, Map<String, Node.Entry> entries) {
        for (Node source : merge.value() instanceof Node.Sequence list ? list.items() : List.of(merge.value())) {
            if (source instanceof Node.Mapping mapping) {
                mapping.entries().forEach(entries::putIfAbsent);
            } else {
                messages.mistake(merge.line(), "<< needs a map, such as *defaults, but found " + source.description());
            }
        }
    }
}
