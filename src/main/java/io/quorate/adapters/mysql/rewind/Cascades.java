package io.quorate.adapters.mysql.rewind;

import io.quorate.adapters.mysql.binlog.IrreversibleException;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.rewind.Irreversible.Code;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;

/**
 * Finds the foreign keys that may have changed rows which the binary log does not show. MySQL logs such rows from 9.6 on, but
 * only with a setting that the log does not record.
 */
final class Cascades {

    private static final Set<String> HARMLESS_RULES = Set.of("RESTRICT", "NO ACTION");

    private static final String QUERY = "SELECT constraint_schema AS child_schema, table_name AS child,"
            + " constraint_name AS name, unique_constraint_schema AS parent_schema, referenced_table_name AS parent,"
            + " update_rule AS on_update, delete_rule AS on_delete FROM information_schema.referential_constraints"
            + " WHERE update_rule NOT IN ('RESTRICT', 'NO ACTION') OR delete_rule NOT IN ('RESTRICT', 'NO ACTION')";

    private Cascades() {}

    static void requireNone(Session session, List<TableChanges> tables) throws SQLException, IrreversibleException {
        // MariaDB opens every table for the query.
        if (tables.stream().noneMatch(table -> table.hasDeletes() || table.hasUpdates())) {
            return;
        }
        for (Row key : session.query(QUERY)) {
            for (TableChanges table : tables) {
                if (isParent(table, key) && mayHaveCascaded(session, table, key)) {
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
    private static boolean isParent(TableChanges table, Row key) {
        return table.name().schema().equalsIgnoreCase(key.textOrEmpty("parent_schema"))
                && table.name().table().equalsIgnoreCase(key.textOrEmpty("parent"));
    }

    private static boolean mayHaveCascaded(Session session, TableChanges table, Row key) throws SQLException {
        if (table.hasDeletes() && !HARMLESS_RULES.contains(key.textOrEmpty("on_delete"))) {
            return true;
        }
        if (!table.hasUpdates() || HARMLESS_RULES.contains(key.textOrEmpty("on_update"))) {
            return false;
        }
        List<Row> columns = session.query("SELECT referenced_column_name AS name"
                + " FROM information_schema.key_column_usage WHERE referenced_column_name IS NOT NULL"
                + " AND table_schema = " + SqlText.quoteWithEscapes(key.textOrEmpty("child_schema"))
                + " AND table_name = " + SqlText.quoteWithEscapes(key.textOrEmpty("child"))
                + " AND constraint_name = " + SqlText.quoteWithEscapes(key.textOrEmpty("name")));
        return columns.isEmpty()
                || columns.stream().anyMatch(column -> table.mayHaveUpdated(column.textOrEmpty("name")));
    }
}
