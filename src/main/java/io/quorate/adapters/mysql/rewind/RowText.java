package io.quorate.adapters.mysql.rewind;

import io.quorate.adapters.mysql.rewind.ChangedRows.History;
import io.quorate.model.rewind.Reversal.TableEffect;
import java.math.BigInteger;
import java.nio.charset.Charset;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Describes what a rewind does to the rows of a table, for the operator who confirms it. */
final class RowText {

    private static final int ROWS_PER_TABLE = 10;
    private static final int MAX_VALUE_LENGTH = 60;
    private static final Pattern LABEL = Pattern.compile("'((?:[^']|'')*+)'");

    /** The character sets whose names Java does not know, or reads differently. */
    private static final Map<String, String> JAVA_CHARSETS = Map.of(
            "utf8mb3", "UTF-8",
            "utf8mb4", "UTF-8",
            "latin1", "windows-1252",
            "ucs2", "UTF-16BE",
            "utf16le", "UTF-16LE",
            "ujis", "EUC-JP",
            "koi8r", "KOI8-R");

    private RowText() {}

    static TableEffect effectOn(TableChanges table) {
        List<History> changes = table.netChanges();
        int deleted =
                (int) changes.stream().filter(row -> row.before().isEmpty()).count();
        int restored =
                (int) changes.stream().filter(row -> row.after().isEmpty()).count();
        return new TableEffect(
                table.name().toString(),
                deleted,
                restored,
                changes.size() - deleted - restored,
                changes.stream().limit(ROWS_PER_TABLE).map(RowText::describe).toList());
    }

    private static String describe(History history) {
        TableDefinition table = history.sample().table();
        RowValues before = history.before().orElse(null);
        RowValues after = history.after().orElse(null);
        if (before == null || after == null) {
            RowValues row = history.before().or(history::after).orElseThrow();
            return (before == null ? "delete " : "restore ") + describe(row, row.loggedColumns());
        }
        List<Column> differences = before.differencesFrom(after);
        List<Column> changed = table.columns().stream()
                .filter(column -> after.image().isPartial(column.index()) || differences.contains(column))
                .toList();
        return "change " + describe(after, table.key()) + " from " + describe(after, changed) + " back to "
                + describe(before, changed);
    }

    private static String describe(RowValues row, List<Column> columns) {
        return columns.stream()
                .map(column -> column.name() + "="
                        + row.text(column)
                                .map(text -> shorten(value(column, text)))
                                .orElse(row.image().isPartial(column.index()) ? "…" : "NULL"))
                .collect(Collectors.joining(", ", "(", ")"));
    }

    private static String value(Column column, String text) {
        if (column.kind() == Column.Kind.BYTES) {
            String charset = JAVA_CHARSETS.getOrDefault(column.charset(), column.charset());
            return charset.isEmpty() || !Charset.isSupported(charset)
                    ? "0x" + text
                    : quote(new String(HexFormat.of().parseHex(text), Charset.forName(charset)));
        }
        boolean isEnum = column.type().startsWith("enum");
        if (isEnum || column.type().startsWith("set")) {
            BigInteger number = new BigInteger(text);
            List<String> labels = LABEL.matcher(column.type())
                    .results()
                    .map(label -> label.group(1).replace("''", "'"))
                    .toList();
            return quote(IntStream.range(0, labels.size())
                    .filter(i -> isEnum ? number.intValue() == i + 1 : number.testBit(i))
                    .mapToObj(labels::get)
                    .collect(Collectors.joining(",")));
        }
        return column.kind() == Column.Kind.TEMPORAL ? quote(text) : text;
    }

    private static String quote(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    private static String shorten(String text) {
        String line = text.codePoints()
                .limit(MAX_VALUE_LENGTH)
                .map(character -> Character.isISOControl(character) ? ' ' : character)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
        return line.length() < text.length() ? line + "…" : line;
    }
}
