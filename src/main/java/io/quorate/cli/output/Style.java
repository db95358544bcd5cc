package io.quorate.cli.output;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Colours text with ECMA-48 SGR escape codes, unless colours are disabled. */
public final class Style {

    public enum Tone {
        BOLD("1"),
        FAINT("2"),
        GOOD("32"),
        WARNING("33"),
        BAD("31;1"),
        INFO("36");

        private final String code;

        Tone(String code) {
            this.code = code;
        }
    }

    private final boolean isColored;

    public Style(boolean isColored) {
        this.isColored = isColored;
    }

    /** A piece of a line in one tone. */
    public record Span(String text, Optional<Tone> tone) {}

    /**
     * Splits a coloured line into its pieces, which reverses {@link #paint}. The text must have been escaped by
     * {@link TerminalText} before it was coloured, so that the line has no other escape codes.
     */
    public static List<Span> spans(String line) {
        String[] parts = line.split("\u001b\\[", -1);
        List<Span> spans = new ArrayList<>(List.of(new Span(parts[0], Optional.empty())));
        for (int i = 1; i < parts.length; i++) {
            String[] codeAndText = parts[i].split("m", 2);
            spans.add(new Span(
                    codeAndText[1],
                    Stream.of(Tone.values())
                            .filter(tone -> tone.code.equals(codeAndText[0]))
                            .findFirst()));
        }
        return spans;
    }

    public String paint(String text, Tone tone) {
        return isColored && !text.isEmpty() ? "\u001b[" + tone.code + "m" + text + "\u001b[0m" : text;
    }
}
