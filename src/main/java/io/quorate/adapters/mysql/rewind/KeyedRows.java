package io.quorate.adapters.mysql.rewind;

import io.quorate.adapters.mysql.binlog.TableMap;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The changed rows of a table with a key. */
final class KeyedRows implements ChangedRows {

    private final TableMap.Name table;
    private final Map<List<String>, History> histories = new LinkedHashMap<>();
    private boolean hasUnloggedChange;

    KeyedRows(TableMap.Name table) {
        this.table = table;
    }

    @Override
    public void remove(RowValues row) {
        advance(row, Optional.of(row), Optional.empty());
    }

    @Override
    public void add(RowValues row) {
        advance(row, Optional.empty(), Optional.of(row));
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

    @Override
    public boolean hasUnloggedChange() {
        return hasUnloggedChange;
    }

    @Override
    public List<History> netChanges() {
        return histories.values().stream()
                .filter(history -> !areEqual(history.before(), history.after())
                        || history.after().filter(RowValues::isPartial).isPresent())
                .toList();
    }

    @Override
    public RowState read(Session session) throws SQLException {
        RowState state = RowState.NO_ROWS;
        List<History> all = List.copyOf(histories.values());
        for (int first = 0; first < all.size(); first += ROWS_PER_ROUND_TRIP) {
            List<History> batch = all.subList(first, Math.min(all.size(), first + ROWS_PER_ROUND_TRIP));
            List<List<Row>> results = session.queryAll(
                    batch.stream().map(history -> history.sample().select()).toList());
            for (int i = 0; i < batch.size(); i++) {
                History history = batch.get(i);
                Optional<Row> found = results.get(i).stream()
                        .filter(history.sample()::hasKeyOf)
                        .findFirst();
                state = state.and(new RowState(
                        describeDifference(history.after(), found),
                        describeDifference(history.before(), found),
                        List.of()));
            }
        }
        return state;
    }

    private Optional<String> describeDifference(Optional<RowValues> expected, Optional<Row> found) {
        if (expected.isEmpty()) {
            return found.map(row -> table + " has a row that should be absent");
        }
        return found.isEmpty()
                ? Optional.of(table + " lacks a row")
                : expected.get().differencesFrom(found.get()).stream()
                        .findFirst()
                        .map(column -> "a row of " + table + " has another value in the column " + column.name());
    }
}
