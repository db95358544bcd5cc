package io.quorate.cli.output;

import java.util.ArrayList;
import java.util.List;

/** Wraps text, by default at 80 columns. */
public final class Paragraph {

    static final int WIDTH = 80;

    private Paragraph() {}

    /**
     * Wraps at spaces, and never splits a word.
     *
     * @param prefix starts the first line; the other lines are indented by its length
     */
    public static List<String> lines(String prefix, String text) {
        return lines(prefix, text, WIDTH);
    }

    public static List<String> lines(String prefix, String text, int width) {
        List<String> lines = new ArrayList<>();
        StringBuilder line = new StringBuilder(prefix);
        boolean isLineStart = true;
        for (String word : text.strip().split("\\s+")) {
            if (!isLineStart && line.length() + 1 + word.length() > width) {
                lines.add(line.toString());
                line = new StringBuilder(" ".repeat(prefix.length()));
                isLineStart = true;
            }
            line.append(isLineStart ? "" : " ").append(word);
            isLineStart = false;
        }
        lines.add(line.toString());
        return lines;
    }
}
