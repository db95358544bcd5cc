package io.quorate.service.declaration;

import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** YAML allows a tab between two tokens and on a blank line (section 6.2), but SnakeYAML Engine refuses it. */
final class YamlTabs {

    /** Either the indentation of a line that has content, in group 1, or any other tab. */
    private static final Pattern INDENTATION_OR_TAB = Pattern.compile("(?m)(^[ \\t]++(?=[^#\\r\\n]))|\\t");

    private YamlTabs() {}

    /** Keeps the tabs in values and in indentation, and every position. Returns a text that parses as it is. */
    static String withSpacesAsSeparators(String text) {
        if (text.indexOf('\t') < 0 || parses(text, scalar -> {})) {
            return text;
        }
        String spaced = INDENTATION_OR_TAB.matcher(text).replaceAll(YamlTabs::replacement);
        // Only the parser knows where the values are. It counts code points.
        int[] original = text.codePoints().toArray();
        int[] result = spaced.codePoints().toArray();
        boolean isValid = parses(spaced, scalar -> {
            int start = scalar.getStartMark().orElseThrow().getIndex();
            int end = scalar.getEndMark().orElseThrow().getIndex();
            System.arraycopy(original, start, result, start, end - start);
        });
        return isValid ? new String(result, 0, result.length) : spaced;
    }

    private static String replacement(MatchResult match) {
        return match.group(1) == null ? " " : match.group();
    }

    private static boolean parses(String text, Consumer<ScalarEvent> onScalar) {
        int depth = 0;
        try {
            for (Event event : YamlReader.events(text)) {
                if (event instanceof ScalarEvent scalar) {
                    onScalar.accept(scalar);
                } else if (event instanceof CollectionEndEvent) {
                    depth--;
                } else if (event instanceof CollectionStartEvent && ++depth > YamlReader.MAX_DEPTH + 1) {
                    return false;
                }
            }
            return true;
        } catch (YamlEngineException | NumberFormatException reportedByTheReader) {
            return false;
        }
    }
}
