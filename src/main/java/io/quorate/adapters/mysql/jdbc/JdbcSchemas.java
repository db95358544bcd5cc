package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.Schemas;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SessionRunner;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.ServerGrant;
import io.quorate.model.ServerVersion;
import io.quorate.model.rewind.Reversal;
import io.quorate.model.rewind.RewindRequirements;
import io.quorate.model.rewind.SchemaSurvey;
import io.quorate.model.rewind.SchemaSurvey.Obstacle;
import io.quorate.model.rewind.SchemaSurvey.Reason;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Selects no statistics of an index, for which a server would have to open the table in its engine. */
record JdbcSchemas(SessionRunner calls, ReplicationCommands commands) implements Schemas {

    private static final int STATEMENT_SECONDS = 5;

    /** Each of these needs a statement of its own. */
    private static final int MAX_SINGLE_TABLES = 20;

    private static final Set<String> SYSTEM_SCHEMAS =
            Set.of("mysql", "sys", "information_schema", "performance_schema");
    private static final String NOT_SYSTEM = " NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')";
    private static final String USER_TABLES = " WHERE table_schema" + NOT_SYSTEM;
    private static final String NAMES = "SELECT table_schema AS db, table_name AS name";

    /** These keep no rows across a restart, or none on this server. */
    private static final Set<String> ENGINES_WITHOUT_DATA = Set.of("MEMORY", "BLACKHOLE", "FEDERATED", "MRG_MYISAM");

    private record Table(String schema, String name) {

        static Table of(Row row) {
            return new Table(row.textOrEmpty("db", "database"), row.textOrEmpty("name", "table"));
        }

        String filter() {
            return " WHERE table_schema = " + SqlText.quoteWithEscapes(schema) + " AND table_name = "
                    + SqlText.quoteWithEscapes(name);
        }

        /** A name can have control characters, which must not reach a terminal or a log. */
        String text() {
            return (schema + "." + name).replaceAll("\\p{Cc}", "?");
        }
    }

    @Override
    public Optional<SchemaSurvey> survey() throws ServerException {
        return Optional.of(calls.call(this::survey));
    }

    private SchemaSurvey survey(Session session) throws SQLException {
        ServerVersion version = limitStatements(session);
        Map<String, String> variables = session
                .query("SHOW GLOBAL VARIABLES WHERE variable_name IN"
                        + " ('innodb_native_foreign_keys', 'binlog_row_value_options', 'slave_run_triggers_for_rbr')")
                .stream()
                .collect(Collectors.toMap(row -> row.textOrEmpty("variable_name"), row -> row.textOrEmpty("value")));
        List<String> grants = session.query("SHOW GRANTS").stream()
                .flatMap(row -> row.first().stream())
                .toList();
        boolean lacksClonePrivileges = !RewindRequirements.missingPrivileges(ServerGrant.Feature.CLONE, grants, version)
                .isEmpty();
        List<Obstacle> obstacles = new ArrayList<>();
        if (!variables.getOrDefault("slave_run_triggers_for_rbr", "NO").equals("NO")) {
            obstacles.add(new Obstacle("slave_run_triggers_for_rbr", Reason.TRIGGERS_ON_ROWS));
        }
        // No server opens a table for its name alone.
        if (session.query(NAMES + " FROM information_schema.tables" + USER_TABLES + " LIMIT "
                                + (SchemaSurvey.MAX_TABLES + 1))
                        .size()
                > SchemaSurvey.MAX_TABLES) {
            return new SchemaSurvey(List.of(), obstacles, /* hasTooManyTables= */ true, lacksClonePrivileges);
        }
        Definitions definitions = Definitions.read(session, USER_TABLES);
        obstacles.addAll(definitions.obstacles(
                variables.getOrDefault("binlog_row_value_options", "").contains("PARTIAL_JSON")));
        if (variables.getOrDefault("innodb_native_foreign_keys", "ON").equals("ON")) {
            obstacles.addAll(readCascades(session));
        }
        List<Table> keyless = definitions.tablesWithoutKey();
        for (Table table : keyless.subList(0, Math.min(keyless.size(), MAX_SINGLE_TABLES))) {
            if (session.query("SELECT table_rows AS size FROM information_schema.tables" + table.filter()).stream()
                    .anyMatch(row -> row.numberOrZero("size") > Reversal.MAX_ROWS_WITHOUT_KEY)) {
                obstacles.add(new Obstacle(table.text(), Reason.LARGE_WITHOUT_KEY));
            }
        }
        return new SchemaSurvey(
                keyless.stream().map(Table::text).toList(),
                obstacles.stream()
                        .distinct()
                        .sorted(Comparator.comparing(Obstacle::subject))
                        .toList(),
                /* hasTooManyTables= */ false,
                lacksClonePrivileges);
    }

    private ServerVersion limitStatements(Session session) throws SQLException {
        ServerVersion version = commands.version(session);
        session.query("SET SESSION lock_wait_timeout = 1");
        if (version.isMariaDb() ? version.isAtLeast(10, 1, 1) : version.isAtLeast(5, 7, 8)) {
            session.query(
                    version.isMariaDb()
                            ? "SET SESSION max_statement_time = " + STATEMENT_SECONDS
                            : "SET SESSION max_execution_time = " + STATEMENT_SECONDS * 1000);
        }
        return version;
    }

    private static List<Obstacle> readCascades(Session session) throws SQLException {
        return session
                .query(
                        "SELECT unique_constraint_schema AS db, referenced_table_name AS name"
                                + " FROM information_schema.referential_constraints WHERE constraint_schema"
                                + NOT_SYSTEM
                                + " AND (update_rule NOT IN ('RESTRICT', 'NO ACTION') OR delete_rule NOT IN ('RESTRICT', 'NO ACTION'))")
                .stream()
                .map(row -> new Obstacle(Table.of(row).text(), Reason.CASCADE))
                .toList();
    }

    @Override
    public List<String> busyTablesWithoutKey() throws ServerException {
        return calls.call(session -> {
            limitStatements(session);
            List<Table> busy = session.query("SHOW OPEN TABLES WHERE In_use > 0").stream()
                    .map(Table::of)
                    .filter(table -> !SYSTEM_SCHEMAS.contains(table.schema))
                    .limit(MAX_SINGLE_TABLES)
                    .toList();
            List<String> keyless = new ArrayList<>();
            for (Table table : busy) {
                Definitions.read(session, table.filter())
                        .tablesWithoutKey()
                        .forEach(found -> keyless.add(found.text()));
            }
            return keyless;
        });
    }

    /**
     * @param columns one row for each table whose columns the account can see
     * @param uniqueKeys one row for each unique key
     */
    private record Definitions(List<Row> tables, List<Row> columns, List<Row> uniqueKeys) {

        /** The keys are read last, so that a table which is being created does not seem to lack them. */
        static Definitions read(Session session, String filter) throws SQLException {
            return new Definitions(
                    session.query(NAMES + ", table_type AS type, engine AS engine FROM information_schema.tables"
                            + filter + " AND table_type NOT IN ('VIEW', 'TEMPORARY') AND engine IS NOT NULL"),
                    session.query(NAMES + ", MAX(data_type = 'json') AS has_json,"
                            + " MAX(column_type LIKE '%COMPRESSED*/%' OR column_type LIKE '%mariadb-5.3%') AS is_unusual"
                            + " FROM information_schema.columns" + filter + " GROUP BY table_schema, table_name"),
                    session.query(NAMES + ", MAX(nullable = 'YES') AS has_nulls, MAX(index_type = 'HASH') AS is_hash"
                            + " FROM information_schema.statistics" + filter
                            + " AND non_unique = 0 GROUP BY table_schema, table_name, index_name"));
        }

        private static Set<Table> where(List<Row> rows, String flag, boolean value) {
            return rows.stream()
                    .filter(row -> row.isYes(flag) == value)
                    .map(Table::of)
                    .collect(Collectors.toSet());
        }

        List<Table> tablesWithoutKey() {
            Set<Table> visible = columns.stream().map(Table::of).collect(Collectors.toSet());
            Set<Table> keyed = where(uniqueKeys, "has_nulls", false);
            return tables.stream()
                    .filter(row -> !row.textOrEmpty("type").equals("SEQUENCE"))
                    .map(Table::of)
                    .filter(table -> visible.contains(table) && !keyed.contains(table))
                    .sorted(Comparator.comparing(Table::text))
                    .toList();
        }

        List<Obstacle> obstacles(boolean logsPartialJson) {
            Set<Table> unusual = where(columns, "is_unusual", true);
            Set<Table> hashed = where(uniqueKeys, "is_hash", true);
            List<Obstacle> obstacles = new ArrayList<>();
            for (Row row : tables) {
                Table table = Table.of(row);
                String engine = row.textOrEmpty("engine").toUpperCase(Locale.ROOT);
                if (!engine.equals("INNODB")) {
                    obstacles.add(new Obstacle(
                            table.text(),
                            ENGINES_WITHOUT_DATA.contains(engine) ? Reason.ENGINE : Reason.ENGINE_WITH_DATA));
                } else if (!row.textOrEmpty("type").equals("BASE TABLE")) {
                    obstacles.add(new Obstacle(table.text(), Reason.TABLE_TYPE));
                } else if (unusual.contains(table) || hashed.contains(table)) {
                    obstacles.add(new Obstacle(table.text(), Reason.COLUMN));
                }
            }
            Set<Table> withPartialJson = logsPartialJson ? where(columns, "has_json", true) : Set.of();
            tablesWithoutKey().stream()
                    .filter(withPartialJson::contains)
                    .forEach(table -> obstacles.add(new Obstacle(table.text(), Reason.PARTIAL_JSON)));
            return obstacles;
        }
    }
}
