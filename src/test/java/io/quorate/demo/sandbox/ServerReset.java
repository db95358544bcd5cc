package io.quorate.demo.sandbox;

import com.mysql.cj.exceptions.MysqlErrorNumbers;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** Resets a running server for reuse: writable, with no clients, no source, no data and no GTIDs. */
final class ServerReset {

    static final String SANDBOX_USERS = "('root', 'quorate', 'repl')";

    private static final String CLIENTS_QUERY = "SELECT id FROM information_schema.processlist"
            + " WHERE id <> CONNECTION_ID() AND user NOT IN ('system user', 'event_scheduler')";
    private static final String DROP_SCHEMA_STATEMENTS_QUERY = "SELECT CONCAT('DROP DATABASE `', schema_name, '`')"
            + " FROM information_schema.schemata"
            + " WHERE schema_name NOT IN ('mysql', 'information_schema', 'performance_schema', 'sys')";
    private static final String DROP_USER_STATEMENTS_QUERY =
            "SELECT CONCAT('DROP USER `', user, '`@`', host, '`') FROM mysql.user WHERE user NOT IN " + SANDBOX_USERS
                    + " AND user NOT LIKE '%.%'";

    /** Returns no rows if the semi-sync plugin is not loaded. */
    private static final String SEMI_SYNC_SOURCE_VARIABLES = "SHOW GLOBAL VARIABLES WHERE variable_name IN"
            + " ('rpl_semi_sync_master_enabled', 'rpl_semi_sync_source_enabled')";

    private ServerReset() {}

    static void reset(SandboxServer server) {
        disconnectClients(server);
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
        return statements;
    }

    /** Ends the sessions of clients and replicas, which may hold locks or plugins. */
    static void disconnectClients(SandboxServer server) {
        try (Connection connection = server.connect();
                Statement statement = connection.createStatement()) {
            for (String id : queryFirstColumn(statement, CLIENTS_QUERY)) {
                killIfConnected(statement, id);
            }
        } catch (SQLException e) {
            throw new SandboxException(server + " cannot end its sessions: " + e.getMessage(), e);
        }
    }

    private static void killIfConnected(Statement statement, String id) throws SQLException {
        try {
            statement.execute("KILL " + id);
        } catch (SQLException e) {
            if (e.getErrorCode() != MysqlErrorNumbers.ER_NO_SUCH_THREAD) {
                throw e;
            }
        }
    }

    static List<String> queryFirstColumn(Statement statement, String query) throws SQLException {
        List<String> values = new ArrayList<>();
        try (ResultSet rows = statement.executeQuery(query)) {
            while (rows.next()) {
                values.add(rows.getString(1));
            }
        }
        return values;
    }
}
