package io.quorate.config;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Describes a JSON syntax error with its position, an excerpt and advice. Secrets in the excerpt are masked. The
 * parser's own message is not used, since it may quote the text.
 *
 * @param line counted from 1
 * @param message may span several lines
 */
record SyntaxError(int line, String message) {

    /**
     * Matches a name that suggests a secret, and its value up to the end of the line. The value may be on the next
     * line.
     */
    private static final Pattern SECRET =
            Pattern.compile("(?i)(?<name>(?:pas+w|pas+phrase|pwd|secret|token|credential|routing_?key|\\burl\\b)\\w*+"
                    + "[\"']?[ \\t]*:?[ \\t]*(?:\\R\\s*:?[ \\t]*)?)"
                    + "(?<value>[^\\r\\n]*)");

    private static final int EXCERPT_MARGIN = 60;

    private static final String VALUE_EXPECTED =
            "a value is expected here: a string in double quotes, a number, true, false, [ or {";

    /** Maps a fragment of the parser's message to advice for the user. The first match is used. */
    private static final List<Hint> HINTS = List.of(
            new Hint("Duplicate field", "this name is given twice in one object; keep only one"),
            new Hint("end-of-input", "the file ends too early: a closing quote, ] or } is missing"),
            new Hint("CTRL-CHAR", "a string cannot span lines: its closing quote is missing"),
            new Hint("character escape", "a backslash in a string must be doubled, as in \"db\\\\.example\\\\.com\""),
            new Hint("comma to separate Object", "a comma is missing here, or there is an extra quote"),
            new Hint("comma to separate Array", "a comma or a closing ] is missing here"),
            new Hint("expecting comma", "a comma is missing here, or there is an extra quote"),
            new Hint("start field name", "a key must be in double quotes and followed by a colon"),
            new Hint("colon to separate", "a colon is missing between the key and its value"),
            new Hint("close marker", "this closing bracket does not match the opening bracket"),
            new Hint("zeroes", "a number cannot have leading zeros"),
            new Hint(
                    "Unrecognized token", "strings need double quotes; other values are true, false, null and numbers"),
            new Hint("('''", "strings need double quotes, not single quotes"),
            new Hint("('#'", "comments begin with // here, not with #"),
            new Hint("expected a value", VALUE_EXPECTED),
            new Hint("expected a valid value", VALUE_EXPECTED));

    private record Hint(String fragment, String advice) {}

    static SyntaxError of(JsonProcessingException e, String text) {
        JsonLocation location = e.getLocation();
        int line = location == null ? 1 : Math.max(1, location.getLineNr());
        int column = location == null ? 1 : Math.max(1, location.getColumnNr());
        String message = "not valid JSON at column " + column + ": " + advice(e.getOriginalMessage());
        return new SyntaxError(line, message + excerpt(text, line, column).orElse(""));
    }

    private static String advice(String parserMessage) {
        return HINTS.stream()
                .filter(hint -> parserMessage.contains(hint.fragment()))
                .map(Hint::advice)
                .findFirst()
                .orElse("unexpected input");
    }

    private static Optional<String> excerpt(String text, int line, int column) {
        List<String> lines = maskSecrets(text).lines().toList();
        if (line > lines.size()) {
            return Optional.empty();
        }
        String sourceLine = lines.get(line - 1).replace('\t', ' ');
        int from = Math.max(0, column - 1 - EXCERPT_MARGIN);
        int to = Math.min(sourceLine.length(), column - 1 + EXCERPT_MARGIN);
        if (from >= to) {
            return Optional.empty();
        }
        String caret = " ".repeat(Math.max(0, column - 1 - from)) + "^";
        return Optional.of("\n    " + sourceLine.substring(from, to) + "\n    " + caret);
    }

    private static String maskSecrets(String text) {
        Matcher secrets = SECRET.matcher(text);
        return secrets.replaceAll(match -> Matcher.quoteReplacement(
                match.group(1) + "*".repeat(match.group(2).length())));
    }
}
