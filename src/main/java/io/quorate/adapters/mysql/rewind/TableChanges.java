package io.quorate.adapters.mysql.rewind;

import io.quorate.adapters.mysql.binlog.IrreversibleException;
import io.quorate.adapters.mysql.binlog.RowChange;
import io.quorate.adapters.mysql.binlog.RowImage;
import io.quorate.adapters.mysql.binlog.RowStatements;
import io.quorate.adapters.mysql.binlog.TableMap;
import io.quorate.adapters.mysql.rewind.ChangedRows.History;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.model.rewind.Irreversible.Code;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The effect of the errant transactions on one table. Not thread-safe. */
final class TableChanges {

    /** A delete or an update, which foreign keys may have passed on to other rows. */
    record Removal(RowValues before, Optional<RowValues> after, boolean logsCascades) {}

    private final TableDefinition table;
    private final ChangedRows rows;
    private final List<Removal> removals = new ArrayList<>();

    private TableChanges(TableDefinition table) {
        this.table = table;
        this.rows = table.key().isEmpty()
                ? new KeylessRows(table)
                : new KeyedRows(table.map().name());
    }

    /** Throws unless every table can be rewound. Does not compare the rows. */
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
        Cascades.requireNoneUnlogged(session, all);
        for (TableChanges table : all) {
            if (table.rows.hasUnloggedChange()) {
                throw new IrreversibleException(
                        Code.ROW_DIFFERS,
                        "a row of " + table.name() + " was changed without the binary log between two errant changes");
            }
            if (table.rows instanceof KeylessRows keyless) {
                keyless.requireSmallEnough(session);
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
            rows.remove(before.get());
            removals.add(new Removal(before.get(), after, change.logsCascades()));
        }
        after.ifPresent(rows::add);
    }

    private Optional<RowValues> values(Optional<RowImage> image) throws IrreversibleException {
        return image.isEmpty() ? Optional.empty() : Optional.of(RowValues.of(table, image.get()));
    }

    TableMap.Name name() {
        return table.map().name();
    }

    List<Removal> removals() {
        return removals;
    }

    List<History> netChanges() {
        return rows.netChanges();
    }

    List<String> undoStatements(RowStatements builder) {
        List<History> changes = netChanges();
        List<RowImage> later = changes.stream()
                .flatMap(row -> row.after().stream())
                .map(RowValues::imageToDelete)
                .toList();
        List<RowImage> earlier = changes.stream()
                .flatMap(row -> row.before().stream())
                .map(RowValues::image)
                .toList();
        return Stream.concat(builder.delete(table.map(), later).stream(), builder.insert(table.map(), earlier).stream())
                .toList();
    }

    /** The length of the longest JSON document that a comparison selects. */
    int longestDocument() {
        return netChanges().stream()
                .flatMap(history -> Stream.concat(history.before().stream(), history.after().stream()))
                .flatMap(row -> table.columns().stream()
                        .filter(column -> column.kind() == Column.Kind.JSON)
                        .flatMap(column -> row.text(column).stream()))
                .mapToInt(String::length)
                .max()
                .orElse(0);
    }

    /** The session's time zone must be UTC. */
    RowState read(Session session) throws SQLException, IrreversibleException {
        return rows.read(session);
    }
}
