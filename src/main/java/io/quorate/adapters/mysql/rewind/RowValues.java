package io.quorate.adapters.mysql.rewind;

import io.quorate.adapters.mysql.binlog.IrreversibleException;
import io.quorate.adapters.mysql.binlog.RowImage;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.model.rewind.Irreversible.Code;
import java.io.Serializable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A logged row, with the text of each stored column.
 *
 * @param texts by the index of the column; without the NULLs
 */
record RowValues(TableDefinition table, RowImage image, Map<Integer, String> texts) {

    static RowValues of(TableDefinition table, RowImage image) throws IrreversibleException {
        Map<Integer, String> texts = new HashMap<>();
        for (Column column : table.columns()) {
            if (!image.has(column.index())) {
                if (column.isGenerated() && !table.key().contains(column)) {
                    continue;
                }
                throw new IrreversibleException(
                        Code.PARTIAL_IMAGE,
                        "a change of " + table.map().name()
                                + " was logged without some columns, because binlog_row_image was not FULL");
            }
            Serializable value = image.value(column.index());
            Optional<String> text = Optional.ofNullable(value).flatMap(column::textOfLogged);
            if (text.isEmpty() && (value != null || table.key().contains(column))) {
                throw TableDefinition.unsuitable(
                        table.map().name(),
                        "has another type in the column " + column.name() + " than its logged rows");
            }
            text.ifPresent(present -> texts.put(column.index(), present));
        }
        return new RowValues(table, image, texts);
    }

    List<Column> loggedColumns() {
        return table.columns().stream()
                .filter(column -> image.has(column.index()))
                .toList();
    }

    /** Empty for NULL. */
    Optional<String> text(Column column) {
        return Optional.ofNullable(texts.get(column.index()));
    }

    /** Two keys that are equal only by their collation count as different. */
    List<String> key() {
        return table.key().stream().map(column -> text(column).orElseThrow()).toList();
    }

    /** Selects the row with this key, and possibly one whose key is equal only by its collation. */
    String select() {
        return table.columns().stream()
                        .map(column -> column.expression() + " AS " + alias(column))
                        .collect(Collectors.joining(", ", "SELECT ", " FROM "))
                + table.quotedName()
                + table.key().stream()
                        .map(column -> column.condition(text(column).orElseThrow()))
                        .collect(Collectors.joining(" AND ", " WHERE ", ""));
    }

    private static String alias(Column column) {
        return "c" + column.index();
    }

    /** @param selected a result of {@link #select} */
    boolean hasKeyOf(Row selected) {
        return differences(table.key(), column -> selected.text(alias(column))).isEmpty();
    }

    List<Column> differencesFrom(Row selected) {
        return differences(loggedColumns(), column -> selected.text(alias(column)));
    }

    List<Column> differencesFrom(RowValues other) {
        return differences(
                loggedColumns().stream()
                        .filter(column -> other.image.has(column.index()))
                        .toList(),
                other::text);
    }

    private List<Column> differences(List<Column> columns, Function<Column, Optional<String>> others) {
        return columns.stream()
                .filter(column -> {
                    Optional<String> own = text(column);
                    Optional<String> other = others.apply(column);
                    if (own.isEmpty() || other.isEmpty()) {
                        return own.isPresent() || other.isPresent();
                    }
                    return !column.areEqual(own.get(), other.get());
                })
                .toList();
    }
}
