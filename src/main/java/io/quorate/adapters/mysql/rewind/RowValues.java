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
import java.util.stream.Stream;

/**
 * A logged row, with the text of each stored column.
 *
 * @param texts by the index of the column; without the NULLs
 */
record RowValues(TableDefinition table, RowImage image, Map<Integer, String> texts) {

    private static final int MAX_DELETED_BYTES = 1 << 20;

    static RowValues of(TableDefinition table, RowImage image) throws IrreversibleException {
        Map<Integer, String> texts = new HashMap<>();
        for (Column column : table.columns()) {
            if (!image.has(column.index())) {
                if (image.isPartial(column.index())) {
                    if (table.key().isEmpty()) {
                        throw new IrreversibleException(
                                Code.PARTIAL_JSON,
                                table.map().name()
                                        + " has no key, and a partial JSON update (binlog_row_value_options)");
                    }
                    continue;
                }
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
        return selectFrom(table)
                + table.key().stream()
                        .map(column -> column.condition(text(column).orElseThrow()))
                        .collect(Collectors.joining(" AND ", " WHERE ", ""));
    }

    /** A query without a condition, whose rows can be compared with logged ones. */
    static String selectFrom(TableDefinition table) {
        return table.columns().stream()
                        .map(column -> column.expression() + " AS " + alias(column))
                        .collect(Collectors.joining(", ", "SELECT ", " FROM "))
                + table.quotedName();
    }

    /** Tells the rows of a table without a key apart. */
    List<Optional<String>> content() {
        return givenColumns().map(this::text).toList();
    }

    /** Holds for every row with this content. */
    String filter() {
        return Stream.concat(Stream.of("TRUE"), givenColumns().map(column -> column.filter(text(column))))
                .collect(Collectors.joining(" AND ", "(", ")"));
    }

    private Stream<Column> givenColumns() {
        return table.columns().stream().filter(column -> !column.isGenerated());
    }

    /** Whether the log has only the edits of a JSON column, so that this row stands for any value there. */
    boolean isPartial() {
        return table.columns().stream().anyMatch(column -> image.isPartial(column.index()));
    }

    /** With a key, the server needs no large value to find the row. */
    RowImage imageToDelete() {
        return table.key().isEmpty()
                ? image
                : image.without(index -> image.sizeOf(index) > MAX_DELETED_BYTES
                        && table.key().stream().noneMatch(column -> column.index() == index));
    }

    private static String alias(Column column) {
        return "c" + column.index();
    }

    /** @param selected a result of {@link #select} */
    boolean hasKeyOf(Row selected) {
        return differences(table.key(), column -> selected.text(alias(column))).isEmpty();
    }

    /** Stops at the first difference, unlike {@link #differencesFrom(Row)}. */
    boolean matches(Row selected) {
        return table.columns().stream()
                .allMatch(column -> !image.has(column.index()) || isEqual(column, selected.text(alias(column))));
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
                .filter(column -> !isEqual(column, others.apply(column)))
                .toList();
    }

    private boolean isEqual(Column column, Optional<String> other) {
        Optional<String> own = text(column);
        return (own.isEmpty() || other.isEmpty())
                ? (own.isEmpty() && other.isEmpty())
                : column.areEqual(own.get(), other.get());
    }
}
