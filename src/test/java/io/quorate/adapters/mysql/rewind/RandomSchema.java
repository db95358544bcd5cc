package io.quorate.adapters.mysql.rewind;

import io.quorate.demo.sandbox.SandboxServer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Random tables, and random changes of their rows. Each table has a column {@code n} by which statements choose rows, and may refer
 * to the previous table's through {@code parent}. That column is unique, unless the table has no key. Some statements fail, for example on a duplicate key.
 */
final class RandomSchema {

    private static final int ROW_NUMBERS = 12;

    private enum KeyKind {
        PRIMARY,
        UNIQUE_NOT_NULL,
        NONE
    }

    private record Table(String name, List<RandomColumn> columns, int keyColumns, KeyKind keyKind) {}

    private final Random random;
    private final SandboxServer server;
    private final List<Table> tables = new ArrayList<>();
    private final List<String> definitions = new ArrayList<>();
    private boolean hasCascades;

    RandomSchema(Random random, SandboxServer server) {
        this.random = random;
        this.server = server;
        definitions.add("CREATE TABLE audit (" + pick("id BIGINT AUTO_INCREMENT PRIMARY KEY, ", "")
                + "n INT, note VARCHAR(10))");
        for (int i = random.nextInt(3); i >= 0; i--) {
            addTable();
        }
    }

    List<String> definitions() {
        return definitions;
    }

    boolean hasCascades() {
        return hasCascades;
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    private String pick(String... options) {
        return options[random.nextInt(options.length)];
    }

    private void addTable() {
        String name = "`" + pick("t", "t", "таблица", "a-b ``'") + tables.size() + "`";
        KeyKind keyKind = KeyKind.values()[random.nextInt(KeyKind.values().length)];
        int keyColumns = keyKind == KeyKind.NONE ? 0 : random.nextInt(3);
        List<RandomColumn> columns = new ArrayList<>();
        List<String> parts = new ArrayList<>(
                List.of(keyKind == KeyKind.NONE ? "n INT NOT NULL" : "n INT NOT NULL UNIQUE", "parent INT"));
        List<String> key = new ArrayList<>();
        for (int count = keyColumns + 1 + random.nextInt(8); columns.size() < count; ) {
            RandomColumn column = oneIn(8) ? RandomColumn.json(random, server) : RandomColumn.pick(random, server);
            String columnName = "c" + columns.size();
            boolean isKey = columns.size() < keyColumns;
            if (isKey && column.keyPart() == null) {
                continue;
            }
            columns.add(column);
            parts.add(columnName + " " + column.type() + (isKey ? " NOT NULL" : " NULL")
                    + (!isKey && hasInvisibleColumns() && oneIn(8) ? " INVISIBLE" : ""));
            if (isKey) {
                key.add(columnName + column.keyPart());
            } else if (column.keyPart() != null && oneIn(6)) {
                parts.add(pick("UNIQUE", "KEY") + " (" + columnName + column.keyPart() + ")");
            }
        }
        if (key.isEmpty() && keyKind == KeyKind.PRIMARY) {
            parts.add("id BIGINT UNSIGNED AUTO_INCREMENT");
            key.add("id");
        }
        if (!key.isEmpty()) {
            parts.add((keyKind == KeyKind.PRIMARY ? "PRIMARY KEY (" : "UNIQUE KEY a (") + String.join(", ", key) + ")");
        }
        addOptionalParts(parts);
        definitions.add("CREATE TABLE " + name + " (" + String.join(", ", parts) + ") ENGINE = InnoDB");
        if (oneIn(3)) {
            addTriggers(name);
        }
        tables.add(new Table(name, columns, keyColumns, keyKind));
    }

    private boolean hasInvisibleColumns() {
        return server.version() >= 80_023;
    }

    private void addOptionalParts(List<String> parts) {
        if (oneIn(3)) {
            parts.add(random.nextInt(parts.size()), "g BIGINT AS (n * 3) " + pick("VIRTUAL", "STORED"));
            if (oneIn(2)) {
                parts.add(pick("UNIQUE", "KEY") + " (g)");
            }
        }
        if (oneIn(5)) {
            parts.add(random.nextInt(parts.size()), "label TEXT AS (CONCAT('row ', n)) VIRTUAL");
        }
        if (oneIn(4)) {
            parts.add("touched TIMESTAMP(6) NOT NULL DEFAULT NOW(6) ON UPDATE NOW(6)");
        }
        if (!server.distribution().isMariaDb() && server.version() >= 80_018 && oneIn(8)) {
            parts.add("KEY ((n + 1))");
        }
        if (!tables.isEmpty() && tables.get(tables.size() - 1).keyKind() != KeyKind.NONE && oneIn(2)) {
            String action = oneIn(2) ? "" : pick(" ON DELETE", " ON UPDATE") + pick(" CASCADE", " SET NULL");
            hasCascades |= !action.isEmpty();
            parts.add("FOREIGN KEY (parent) REFERENCES "
                    + tables.get(tables.size() - 1).name() + " (n)" + action);
        }
    }

    private void addTriggers(String table) {
        for (String event : List.of("INSERT", "UPDATE", "DELETE")) {
            definitions.add("CREATE TRIGGER on_" + event + tables.size() + " " + pick("BEFORE", "AFTER") + " " + event
                    + " ON " + table + " FOR EACH ROW INSERT INTO audit (n, note) VALUES ("
                    + (event.equals("DELETE") ? "OLD" : "NEW") + ".n, '" + event + "')");
        }
    }

    List<String> initialRows() {
        return tables.stream()
                .flatMap(table -> IntStream.range(0, 8).mapToObj(n -> insert("INSERT IGNORE", table, n)))
                .flatMap(insert -> Collections.nCopies(1 + random.nextInt(2), insert).stream())
                .toList();
    }

    private String insert(String verb, Table table, int n) {
        return verb + " INTO " + table.name() + " SET n = " + n + ", parent = " + parent() + ", "
                + IntStream.range(0, table.columns().size())
                        .mapToObj(i -> assignment(table, i))
                        .collect(Collectors.joining(", "));
    }

    private String parent() {
        return oneIn(3) ? "NULL" : "" + random.nextInt(6);
    }

    private String assignment(Table table, int column) {
        boolean isNull = column >= table.keyColumns() && oneIn(6);
        return "c" + column + " = "
                + (isNull ? "NULL" : table.columns().get(column).values().get());
    }

    /** MySQL can log each of these as a partial update. */
    private List<String> editDocuments(Table table, String where) {
        return IntStream.range(0, table.columns().size())
                .filter(i -> table.columns().get(i).type().equals("JSON"))
                .mapToObj(i -> "UPDATE " + table.name() + " SET c" + i + " = "
                        + pick(
                                        "JSON_SET(c#, '$.n', 7)",
                                        "JSON_REPLACE(c#, '$[1]', 'y')",
                                        "JSON_REMOVE(c#, '$.list', '$[2]')")
                                .replace("#", "" + i)
                        + where)
                .toList();
    }

    /** Chooses how the server logs the next transactions. */
    String logFormat() {
        if (server.distribution().isMariaDb()) {
            return "SET GLOBAL log_bin_compress = " + pick("0", "1") + ", GLOBAL log_bin_compress_min_len = "
                    + pick("10", "256");
        }
        boolean hasKeylessDocument = tables.stream()
                .anyMatch(table -> table.keyKind() == KeyKind.NONE
                        && table.columns().stream()
                                .anyMatch(column -> column.type().equals("JSON")));
        return "SET binlog_row_value_options = " + (hasKeylessDocument || oneIn(3) ? "''" : "PARTIAL_JSON")
                + (server.version() >= 80_020 ? ", binlog_transaction_compression = " + pick("0", "1") : "");
    }

    /** The statements of one transaction, without its end. */
    List<String> transaction() {
        List<String> statements = new ArrayList<>();
        for (int i = random.nextInt(6); i >= 0; i--) {
            Table table = tables.get(random.nextInt(tables.size()));
            int n = random.nextInt(ROW_NUMBERS);
            String where = " WHERE n " + pick("=", "=", "<", ">") + " " + n;
            statements.addAll(
                    switch (random.nextInt(12)) {
                        case 0, 1 -> List.of(insert("INSERT", table, n));
                        case 6 -> Collections.nCopies(2, insert("INSERT", table, n));
                        case 7 -> List.of("DELETE FROM " + table.name() + where + " LIMIT 1");
                        case 8 -> editDocuments(table, where);
                        case 2 -> List.of(insert("REPLACE", table, n));
                        case 3 -> List.of("DELETE FROM " + table.name() + where);
                        case 4 -> List.of("UPDATE " + table.name() + " SET n = n + 1" + where + " ORDER BY n DESC");
                        case 5 -> List.of("SAVEPOINT s", "DELETE FROM " + table.name() + where, "ROLLBACK TO s");
                        default ->
                            List.of("UPDATE " + table.name() + " SET parent = " + parent() + ", "
                                    + assignment(
                                            table,
                                            random.nextInt(table.columns().size())) + where);
                    });
        }
        return statements;
    }
}
