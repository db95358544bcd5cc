package io.quorate.adapters.mysql.rewind;

import io.quorate.adapters.mysql.binlog.IrreversibleException;
import io.quorate.adapters.mysql.binlog.TableMap;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.rewind.Irreversible.Code;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * An InnoDB table, as the server describes it now.
 *
 * @param columns without the virtual ones, which store nothing
 * @param key the primary key, or a unique key without NULLs; empty if the table has neither
 */
record TableDefinition(TableMap map, List<Column> columns, List<Column> key) {

    /** The server caches the content of these, and does not notice a row event. */
    private static final Set<String> SYSTEM_SCHEMAS = Set.of("mysql", "performance_schema");

    static TableDefinition read(Session session, TableMap map) throws SQLException, IrreversibleException {
        TableMap.Name name = map.name();
        if (SYSTEM_SCHEMAS.contains(name.schema())) {
            throw unsuitable(name, "is a system table");
        }
        String filter = " WHERE table_schema = " + SqlText.quoteWithEscapes(name.schema()) + " AND table_name = "
                + SqlText.quoteWithEscapes(name.table());
        List<List<Row>> results = session.queryAll(List.of(
                "SELECT table_type AS type, engine AS engine FROM information_schema.tables" + filter,
                "SELECT column_name AS name, data_type AS data_type, column_type AS type, character_set_name AS charset,"
                        + " character_octet_length AS bytes, extra AS extra, is_nullable AS nullable FROM information_schema.columns"
                        + filter
                        + " ORDER BY ordinal_position",
                "SELECT index_name AS name, column_name AS part FROM information_schema.statistics" + filter
                        + " AND non_unique = 0 ORDER BY index_name <> 'PRIMARY', index_name, seq_in_index"));
        requirePlainInnoDb(name, results.get(0));
        List<Row> columnRows = results.get(1);
        if (columnRows.size() != map.columnCount()) {
            throw unsuitable(name, "has hidden columns, or other columns than its logged rows");
        }
        List<Column> columns = new ArrayList<>();
        for (int i = 0; i < columnRows.size(); i++) {
            Row column = columnRows.get(i);
            if (!column.textOrEmpty("extra").toUpperCase(Locale.ROOT).contains("VIRTUAL")) {
                columns.add(Column.of(i, column));
            }
        }
        return new TableDefinition(map, columns, findKey(results.get(2), columns, columnRows));
    }

    private static List<Column> findKey(List<Row> uniqueParts, List<Column> columns, List<Row> columnRows) {
        Map<String, List<Row>> indexes = uniqueParts.stream()
                .collect(Collectors.groupingBy(
                        part -> part.textOrEmpty("name"), LinkedHashMap::new, Collectors.toList()));
        for (Map.Entry<String, List<Row>> index : indexes.entrySet()) {
            List<Column> key = index.getValue().stream()
                    .flatMap(part ->
                            columns.stream().filter(column -> column.name().equals(part.textOrEmpty("part"))))
                    .filter(column -> !columnRows.get(column.index()).isYes("nullable"))
                    .filter(column -> !column.isGenerated() || index.getKey().equals("PRIMARY"))
                    .toList();
            if (key.size() == index.getValue().size()) {
                return key;
            }
        }
        return List.of();
    }

    private static void requirePlainInnoDb(TableMap.Name name, List<Row> tables) throws IrreversibleException {
        if (tables.size() != 1) {
            throw unsuitable(name, "does not exist");
        }
        Row table = tables.get(0);
        if (!table.textOrEmpty("type").equals("BASE TABLE")) {
            throw unsuitable(name, "is of the type " + table.textOrEmpty("type"));
        }
        if (!table.textOrEmpty("engine").equalsIgnoreCase("InnoDB")) {
            throw unsuitable(name, "uses the engine " + table.textOrEmpty("engine"));
        }
    }

    static IrreversibleException unsuitable(TableMap.Name name, String problem) {
        return new IrreversibleException(Code.TABLE, "the table " + name + " " + problem);
    }

    String quotedName() {
        return SqlText.identifier(map.name().schema()) + "."
                + SqlText.identifier(map.name().table());
    }
}
