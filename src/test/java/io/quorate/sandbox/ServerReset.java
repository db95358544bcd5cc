package io.quorate.sandbox;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** Resets a server for reuse: running, with no source, no data and no GTIDs. */
final class ServerReset {

    private static final String DROP_SCHEMA_STATEMENTS_QUERY = "SELECT CONCAT('DROP DATABASE `', schema_name, '`')"
            + " FROM information_schema.schemata"
            + " WHERE schema_name NOT IN ('mysql', 'information_schema', 'performance_schema', 'sys')";
    private static final String DROP_USER_STATEMENTS_QUERY =
            "SELECT CONCAT('DROP USER `', user, '`@`', host, '`') FROM mysql.user"
                    + " WHERE user NOT IN ('root', 'quorate', 'repl') AND user NOT LIKE '%.%'";

    /** Returns no rows if the semi-sync plugin is not loaded. */
    private static final String SEMI_SYNC_SOURCE_VARIABLES = "SHOW GLOBAL VARIABLES WHERE variable_name IN"
            + " ('rpl_semi_sync_master_enabled', 'rpl_semi_sync_source_enabled')";

    private ServerReset() {}

    static void reset(SandboxServer server) {
        server.link().ifPresent(StallableLink::restore);
        if (server.isRunning()) {
            server.resume();
        } else {
            server.start();
        }
        try (Connection connection = server.connect();
                Statement statement = connection.createStatement()) {
            for (String variable : queryFirstColumn(statement, SEMI_SYNC_SOURCE_VARIABLES)) {
                statement.execute("SET GLOBAL " + variable + " = 0");
            }
            for (String sql : statementsBeforeDrop(server)) {
                statement.execute(sql);
            }
            for (String query : List.of(DROP_SCHEMA_STATEMENTS_QUERY, DROP_USER_STATEMENTS_QUERY)) {
                for (String sql : queryFirstColumn(statement, query)) {
                    statement.execute(sql);
                }
            }
            for (String sql : statementsAfterDrop(server)) {
                statement.execute(sql);
            }
        } catch (SQLException e) {
            throw new SandboxException(server + " cannot be reset for reuse: " + e.getMessage(), e);
        }
    }

    private static List<String> statementsBeforeDrop(SandboxServer server) {
        ReplicationSql replication = new ReplicationSql(server.installation());
        List<String> statements = new ArrayList<>(List.of(replication.stop(), replication.reset()));
        if (!server.distribution().isMariaDb()) {
            statements.add("SET GLOBAL super_read_only = 0");
        }
        statements.addAll(List.of("SET GLOBAL read_only = 0", "SET SESSION sql_log_bin = 0"));
        statements.add(
                server.installation().isOracleMySql() && server.version() >= 80_023
                        ? "TRUNCATE performance_schema.host_cache"
                        : "FLUSH HOSTS");
        return statements;
    }

    private static List<String> statementsAfterDrop(SandboxServer server) {
        List<String> statements = new ArrayList<>();
        statements.add(
                server.installation().isOracleMySql() && server.version() >= 80_400
                        ? "RESET BINARY LOGS AND GTIDS"
                        : "RESET MASTER");
        if (server.distribution().isMariaDb()) {
            statements.add("SET GLOBAL gtid_slave_pos = ''");
        }
        if (isReadOnly(server.spec())) {
            statements.add("SET GLOBAL read_only = 1");
            if (!server.distribution().isMariaDb()) {
                statements.add("SET GLOBAL super_read_only = 1");
            }
        }
        return statements;
    }

    /** The last occurrence of the option wins, as on a command line. */
    private static boolean isReadOnly(ServerSpec spec) {
        return spec.options().stream()
                .filter(option -> option.startsWith("read-only="))
                .reduce((first, last) -> last)
                .filter("read-only=ON"::equals)
                .isPresent();
    }

    private static List<String> queryFirstColumn(Statement statement, String query) throws SQLException {
        List<String> values = new ArrayList<>();
        try (ResultSet rows = statement.executeQuery(query)) {
            while (rows.next()) {
                values.add(rows.getString(1));
            }
        }
        return values;
    }
}
