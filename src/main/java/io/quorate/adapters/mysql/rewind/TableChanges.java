package io.quorate.adapters.mysql.rewind;

import io.quorate.adapters.mysql.binlog.IrreversibleException;
import io.quorate.adapters.mysql.binlog.RowChange;
import io.quorate.adapters.mysql.binlog.RowImage;
import io.quorate.adapters.mysql.binlog.RowStatements;
import io.quorate.adapters.mysql.binlog.TableMap;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.model.rewind.Irreversible.Code;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** The net effect of the errant transactions on one table. Not thread-safe. */
final class TableChanges {

    private static final int ROWS_PER_ROUND_TRIP = 100;

    /**
     * The states of one primary key. A state is empty if there is no such row.
     *
     * @param sample any row with that key
     */
    record History(RowValues sample, Optional<RowValues> before, Optional<RowValues> after) {}

    private final TableDefinition table;
    private final Map<List<String>, History> histories = new LinkedHashMap<>();
    private final Set<String> updatedColumns = new HashSet<>();
    private boolean hasDeletes;
    private boolean hasUnloggedChange;

    private TableChanges(TableDefinition table) {
        this.table = table;
    }

    /** Throws unless every table can be rewound. Does not read the rows. */
    static List<TableChanges> of(Session session, List<RowChange> changes) throws SQLException, IrreversibleException {
        Map<TableMap.Name, TableChanges> tables = new LinkedHashMap<>();
        for (RowChange change : changes) {
            TableChanges table = tables.get(change.table().name());
            if (table == null) {
                table = new TableChanges(TableDefinition.read(session, change.table()));
                tables.put(change.table().name(), table);
            }
            table.add(change);
        }
        List<TableChanges> all = List.copyOf(tables.values());
        Cascades.requireNone(session, all);
        for (TableChanges table : all) {
            if (table.hasUnloggedChange) {
                throw new IrreversibleException(
                        Code.ROW_DIFFERS,
                        "a row of " + table.name() + " was changed without the binary log between two errant changes");
            }
        }
        return all;
    }

    private void add(RowChange change) throws IrreversibleException {
        if (!change.table().hasColumnsOf(table.map())) {
            throw TableDefinition.unsuitable(name(), "was altered between the errant transactions");
        }
        Optional<RowValues> before = values(change.before());
        Optional<RowValues> after = values(change.after());
        if (before.isPresent()) {
            advance(before.get(), before, Optional.empty());
            hasDeletes |= after.isEmpty();
        }
        if (after.isPresent()) {
            advance(after.get(), Optional.empty(), after);
            before.ifPresent(
                    row -> row.differencesFrom(after.get()).forEach(column -> updatedColumns.add(column.name())));
        }
    }

    private Optional<RowValues> values(Optional<RowImage> image) throws IrreversibleException {
        return image.isEmpty() ? Optional.empty() : Optional.of(RowValues.of(table, image.get()));
    }

    private void advance(RowValues row, Optional<RowValues> from, Optional<RowValues> to) {
        History history = histories.getOrDefault(row.key(), new History(row, from, from));
        hasUnloggedChange |= !areEqual(history.after(), from);
        histories.put(row.key(), new History(row, history.before(), to));
    }

    private static boolean areEqual(Optional<RowValues> first, Optional<RowValues> second) {
        if (first.isEmpty() || second.isEmpty()) {
            return first.isEmpty() && second.isEmpty();
        }
        return first.get().differencesFrom(second.get()).isEmpty();
    }

    TableMap.Name name() {
        return table.map().name();
    }

    boolean hasDeletes() {
        return hasDeletes;
    }

    boolean hasUpdates() {
        return !updatedColumns.isEmpty();
    }

    /** True for a generated column, whose values may not be logged. */
    boolean mayHaveUpdated(String column) {
        return hasUpdates()
                && (updatedColumns.stream().anyMatch(column::equalsIgnoreCase)
                        || table.columns().stream()
                                .filter(stored -> !stored.isGenerated())
                                .map(Column::name)
                                .noneMatch(column::equalsIgnoreCase));
    }

    /** The keys whose rows the rewind changes. */
    List<History> netChanges() {
        return histories.values().stream()
                .filter(history -> !areEqual(history.before(), history.after()))
                .toList();
    }

    List<String> undoStatements(RowStatements builder) {
        List<History> changes = netChanges();
        List<String> statements = new ArrayList<>(builder.delete(table.map(), images(changes, History::after)));
        statements.addAll(builder.insert(table.map(), images(changes, History::before)));
        return statements;
    }

    private static List<RowImage> images(List<History> changes, Function<History, Optional<RowValues>> state) {
        return changes.stream()
                .flatMap(history -> state.apply(history).stream())
                .map(RowValues::image)
                .toList();
    }

    /** Reads the rows, and describes the first one that is not in the given state. The session's time zone must be UTC. */
    Optional<String> findDifference(Session session, Function<History, Optional<RowValues>> state) throws SQLException {
        List<History> all = List.copyOf(histories.values());
        for (int first = 0; first < all.size(); first += ROWS_PER_ROUND_TRIP) {
            List<History> batch = all.subList(first, Math.min(all.size(), first + ROWS_PER_ROUND_TRIP));
            List<List<Row>> results = session.queryAll(
                    batch.stream().map(history -> history.sample().select()).toList());
            for (int i = 0; i < batch.size(); i++) {
                Optional<Row> found = results.get(i).stream()
                        .filter(batch.get(i).sample()::hasKeyOf)
                        .findFirst();
                Optional<String> difference = describeDifference(state.apply(batch.get(i)), found);
                if (difference.isPresent()) {
                    return difference;
                }
            }
        }
        return Optional.empty();
    }

    private Optional<String> describeDifference(Optional<RowValues> expected, Optional<Row> found) {
        if (expected.isEmpty()) {
            return found.map(row -> name() + " has a row that should be absent");
        }
        return found.isEmpty()
                ? Optional.of(name() + " lacks a row")
                : expected.get().differencesFrom(found.get()).stream()
                        .findFirst()
                        .map(column -> "a row of " + name() + " has another value in the column " + column.name());
    }
}
