package io.quorate.cli.top;

import com.googlecode.lanterna.TerminalTextUtils;
import io.quorate.cli.output.Style;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Aligns rows of cells under a heading. The cells may contain colour codes. */
final class Columns {

    private Columns() {}

    static List<String> lines(Style style, List<String> heading, List<List<String>> body) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(heading.stream()
                .map(title -> style.paint(title, Style.Tone.BOLD))
                .toList());
        rows.addAll(body);
        int[] widths = new int[heading.size()];
        rows.forEach(row -> Arrays.setAll(widths, column -> Math.max(widths[column], width(row.get(column)))));
        return rows.stream().map(row -> line(row, widths)).toList();
    }

    private static String line(List<String> row, int[] widths) {
        StringBuilder line = new StringBuilder();
        for (int column = 0; column < widths.length; column++) {
            line.append(row.get(column)).append(" ".repeat(widths[column] - width(row.get(column)) + 2));
        }
        return line.toString().stripTrailing();
    }

    /** Returns the width of the text in terminal cells, without its colour codes. */
    static int width(String styledText) {
        return Style.spans(styledText).stream()
                .mapToInt(span -> TerminalTextUtils.getColumnWidth(span.text()))
                .sum();
    }
}
