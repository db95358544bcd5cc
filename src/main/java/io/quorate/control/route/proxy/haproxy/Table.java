package io.quorate.control.route.proxy.haproxy;

import io.quorate.control.route.proxy.ProxyException;
import java.util.List;

/** Parses the replies to {@code show stat} and {@code show servers state}, whose header line starts with "# ". */
final class Table {

    record Row(List<String> columns, List<String> cells) {
        String text(String column) throws ProxyException {
            int index = columns.indexOf(column);
            if (index < 0 || index >= cells.size()) {
                throw new ProxyException("HAProxy's reply lacks the column " + column);
            }
            return cells.get(index);
        }

        int number(String column) throws ProxyException {
            try {
                return Integer.parseInt(text(column));
            } catch (NumberFormatException e) {
                throw new ProxyException("HAProxy's reply has no number in the column " + column, e);
            }
        }
    }

    private Table() {}

    /** @param section the {@code listen} section or backend that the reply is about */
    static List<Row> parse(String reply, String separator, String section) throws ProxyException {
        List<String> lines = reply.lines()
                .dropWhile(line -> !line.startsWith("# "))
                .filter(line -> !line.isEmpty())
                .toList();
        if (lines.isEmpty()) {
            throw new ProxyException("cannot read the section " + section + " (" + RuntimeApi.excerpt(reply)
                    + "); add it to HAProxy's configuration, or correct its name in Proxies");
        }
        List<String> columns = List.of(lines.get(0).substring(2).split(separator, -1));
        return lines.stream()
                .skip(1)
                .map(line -> new Row(columns, List.of(line.split(separator, -1))))
                .toList();
    }

    /** The rows of one section in a reply to {@code show stat}. */
    static List<Row> parseSection(String reply, String section) throws ProxyException {
        return parse(reply, ",", section).stream()
                .filter(row -> row.cells().get(0).equals(section))
                .toList();
    }
}
