package io.quorate.adapters.mysql.rewind;

import io.quorate.demo.sandbox.SandboxServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Random tables, and random changes of their rows. Each table has a unique column {@code n} by which statements choose rows, and
 * may refer to the previous table's through {@code parent}. Some statements fail, for example on a duplicate key.
 */
final class RandomSchema {

    private static final int ROW_NUMBERS = 12;

    private record Table(String name, List<RandomColumn> columns, int keyColumns) {}

    private final Random random;
    private final SandboxServer server;
    private final List<Table> tables = new ArrayList<>();
    private final List<String> definitions = new ArrayList<>();
    private boolean hasCascades;

    RandomSchema(Random random, SandboxServer server) {
        this.random = random;
        this.server = server;
        definitions.add("CREATE TABLE audit (id BIGINT AUTO_INCREMENT PRIMARY KEY, n INT, note VARCHAR(10))");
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
        int keyColumns = random.nextInt(3);
        List<RandomColumn> columns = new ArrayList<>();
        List<String> parts = new ArrayList<>(List.of("n INT NOT NULL UNIQUE", "parent INT"));
        List<String> key = new ArrayList<>();
        for (int count = keyColumns + 1 + random.nextInt(8); columns.size() < count; ) {
            RandomColumn column = RandomColumn.pick(random, server);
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
        if (key.isEmpty()) {
            parts.add("id BIGINT UNSIGNED AUTO_INCREMENT");
            key.add("id");
        }
        parts.add("PRIMARY KEY (" + String.join(", ", key) + ")");
        addOptionalParts(parts);
        definitions.add("CREATE TABLE " + name + " (" + String.join(", ", parts) + ") ENGINE = InnoDB");
        if (oneIn(3)) {
            addTriggers(name);
        }
        tables.add(new Table(name, columns, keyColumns));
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
        if (!tables.isEmpty() && oneIn(2)) {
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

    /** The statements of one transaction, without its end. */
    List<String> transaction() {
        List<String> statements = new ArrayList<>();
        for (int i = random.nextInt(6); i >= 0; i--) {
            Table table = tables.get(random.nextInt(tables.size()));
            int n = random.nextInt(ROW_NUMBERS);
            String where = " WHERE n " + pick("=", "=", "<", ">") + " " + n;
            statements.addAll(
                    switch (random.nextInt(9)) {
                        case 0, 1 -> List.of(insert("INSERT", table, n));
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
