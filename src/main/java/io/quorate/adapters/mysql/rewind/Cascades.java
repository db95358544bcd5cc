package io.quorate.adapters.mysql.rewind;

import io.quorate.adapters.mysql.binlog.IrreversibleException;
import io.quorate.adapters.mysql.rewind.TableChanges.Removal;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.rewind.Irreversible.Code;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the foreign keys that may have changed rows which the binary log does not show. From 9.6 on, MySQL
 * logs such rows by default, and marks its row events accordingly.
 */
final class Cascades {

    private static final Set<String> HARMLESS_RULES = Set.of("RESTRICT", "NO ACTION");

    private static final String QUERY = "SELECT constraint_schema AS child_schema, table_name AS child,"
            + " constraint_name AS name, unique_constraint_schema AS parent_schema, referenced_table_name AS parent,"
            + " update_rule AS on_update, delete_rule AS on_delete FROM information_schema.referential_constraints"
            + " WHERE update_rule NOT IN ('RESTRICT', 'NO ACTION') OR delete_rule NOT IN ('RESTRICT', 'NO ACTION')";

    private Cascades() {}

    static void requireNoneUnlogged(Session session, List<TableChanges> tables)
            throws SQLException, IrreversibleException {
        // MariaDB opens every table for the query.
        if (tables.stream().flatMap(table -> table.removals().stream()).allMatch(Removal::logsCascades)) {
            return;
        }
        for (Row key : session.query(QUERY)) {
            boolean hasChangedChild = tables.stream()
                    .anyMatch(table ->
                            is(table, key, "child") && !table.removals().isEmpty());
            for (TableChanges table : tables) {
                if (is(table, key, "parent") && mayHaveCascaded(session, table, key, hasChangedChild)) {
                    throw new IrreversibleException(
                            Code.CASCADE,
                            "a change of " + table.name() + " may have changed rows of "
                                    + key.textOrEmpty("child_schema") + "." + key.textOrEmpty("child")
                                    + " through the foreign key " + key.textOrEmpty("name")
                                    + ", and the binary log does not show such rows");
                }
            }
        }
    }

    /** Ignores case, which matters only with some values of {@code lower_case_table_names}. */
    private static boolean is(TableChanges table, Row key, String role) {
        return table.name().schema().equalsIgnoreCase(key.textOrEmpty(role + "_schema"))
                && table.name().table().equalsIgnoreCase(key.textOrEmpty(role));
    }

    /**
     * The last cascade that changed a child row has left a trace there, unless a logged change has removed the trace. So if no
     * row has the trace of any cascade, none has changed a row. A cascading delete leaves no trace.
     */
    private static boolean mayHaveCascaded(Session session, TableChanges parent, Row key, boolean hasChangedChild)
            throws SQLException {
        List<Removal> suspects = parent.removals().stream()
                .filter(removal -> !removal.logsCascades() && !HARMLESS_RULES.contains(rule(key, removal)))
                .toList();
        if (suspects.isEmpty()) {
            return false;
        }
        List<Row> parts = session.query("SELECT column_name AS child, referenced_column_name AS parent"
                + " FROM information_schema.key_column_usage WHERE referenced_column_name IS NOT NULL"
                + " AND table_schema = " + SqlText.quoteWithEscapes(key.textOrEmpty("child_schema"))
                + " AND table_name = " + SqlText.quoteWithEscapes(key.textOrEmpty("child"))
                + " AND constraint_name = " + SqlText.quoteWithEscapes(key.textOrEmpty("name")));
        if (parts.isEmpty()) {
            return true;
        }
        Set<String> traces = new LinkedHashSet<>();
        for (Removal removal : suspects) {
            if (mayHaveChildrenToChange(removal, parts)) {
                Optional<String> trace = trace(rule(key, removal), removal, parts);
                if (trace.isEmpty() || hasChangedChild) {
                    return true;
                }
                traces.add(trace.get());
            }
        }
        return !traces.isEmpty()
                && !session.query("SELECT 1 FROM " + SqlText.identifier(key.textOrEmpty("child_schema")) + "."
                                + SqlText.identifier(key.textOrEmpty("child")) + " WHERE " + String.join(" OR ", traces)
                                + " LIMIT 1")
                        .isEmpty();
    }

    private static String rule(Row key, Removal removal) {
        return key.textOrEmpty(removal.after().isEmpty() ? "on_delete" : "on_update");
    }

    /** No row refers to a NULL, and an update of other columns changes no child. */
    private static boolean mayHaveChildrenToChange(Removal removal, List<Row> parts) {
        RowValues before = removal.before();
        List<Column> referenced = parts.stream()
                .flatMap(part -> referenced(before, part).stream())
                .toList();
        if (referenced.stream().anyMatch(column -> before.text(column).isEmpty())) {
            return false;
        }
        return referenced.size() < parts.size()
                || removal.after()
                        .filter(after -> referenced.stream()
                                .allMatch(column -> before.text(column).equals(after.text(column))))
                        .isEmpty();
    }

    /** Empty for a generated column, whose values may not be logged. */
    private static Optional<Column> referenced(RowValues row, Row part) {
        return row.table().columns().stream()
                .filter(column -> !column.isGenerated() && column.name().equalsIgnoreCase(part.textOrEmpty("parent")))
                .findFirst();
    }

    /** A condition that each changed child row meets; empty if there is none. Only integers are certain to be copied unchanged. */
    private static Optional<String> trace(String rule, Removal removal, List<Row> parts) {
        List<String> conditions = new ArrayList<>();
        for (Row part : parts) {
            Optional<String> value = Optional.empty();
            if (!rule.equals("SET NULL")) {
                Optional<Column> column = referenced(removal.before(), part)
                        .filter(found -> found.type().matches("[a-z]*int\\b.*") && found.kind() == Column.Kind.INTEGER);
                if (!rule.equals("CASCADE") || removal.after().isEmpty() || column.isEmpty()) {
                    return Optional.empty();
                }
                value = removal.after().get().text(column.get());
            }
            conditions.add(SqlText.identifier(part.textOrEmpty("child")) + " <=> " + value.orElse("NULL"));
        }
        return Optional.of("(" + String.join(" AND ", conditions) + ")");
    }
}
