package io.quorate.demo.sandbox;

import static io.quorate.demo.sandbox.ServerReset.queryFirstColumn;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of a server that a test may change, and that {@link ServerReset} does not restore.
 *
 * @param variables sorted, so that {@code read_only} is restored before {@code super_read_only}
 * @param accounts the sandbox's own accounts, by their quoted names
 */
record ServerSnapshot(SortedMap<String, String> variables, List<String> plugins, Map<String, Account> accounts) {

    record Account(List<String> definition, List<String> grants) {}

    /** Leaves out the variables that a server changes by itself. */
    private static final String VARIABLES_QUERY = "SHOW GLOBAL VARIABLES WHERE variable_name NOT IN ('gtid_executed',"
            + " 'gtid_purged', 'gtid_owned', 'gtid_current_pos', 'gtid_binlog_pos', 'gtid_binlog_state', 'gtid_slave_pos')";

    private static final String PLUGINS_QUERY = "SELECT plugin_name FROM information_schema.plugins ORDER BY 1";
    private static final String ACCOUNTS_QUERY =
            "SELECT CONCAT('`', user, '`@`', host, '`') FROM mysql.user WHERE user IN " + ServerReset.SANDBOX_USERS;

    static ServerSnapshot of(SandboxServer server) {
        try (Connection connection = server.connect();
                Statement statement = connection.createStatement()) {
            Map<String, Account> accounts = new HashMap<>();
            for (String name : queryFirstColumn(statement, ACCOUNTS_QUERY)) {
                accounts.put(
                        name,
                        new Account(
                                queryFirstColumn(statement, "SHOW CREATE USER " + name),
                                queryFirstColumn(statement, "SHOW GRANTS FOR " + name)));
            }
            return new ServerSnapshot(queryVariables(statement), queryFirstColumn(statement, PLUGINS_QUERY), accounts);
        } catch (SQLException e) {
            throw new SandboxException("Cannot read the settings of " + server + ": " + e.getMessage(), e);
        }
    }

    /**
     * Undoes new plugins, changed privileges and changed variables on a server that has just been reset.
     *
     * @throws SandboxException if the server still differs afterwards
     */
    void restore(SandboxServer server) {
        ServerReset.disconnectClients(server);
        ServerSnapshot current = of(server);
        List<String> statements = new ArrayList<>(List.of("SET SESSION sql_log_bin = 0"));
        current.plugins.stream()
                .filter(plugin -> !plugins.contains(plugin))
                .forEach(plugin -> statements.add("UNINSTALL PLUGIN " + plugin));
        accounts.forEach((name, account) -> {
            if (!account.equals(current.accounts.get(name))) {
                statements.add("REVOKE ALL PRIVILEGES, GRANT OPTION FROM " + name);
                statements.addAll(account.grants());
            }
        });
        if ("OFF".equals(current.variables.get("gtid_mode")) && "ON".equals(variables.get("gtid_mode"))) {
            // MySQL changes this variable only one step at a time.
            statements.addAll(List.of("SET GLOBAL gtid_mode = OFF_PERMISSIVE", "SET GLOBAL gtid_mode = ON_PERMISSIVE"));
        }
        variables.forEach((name, value) -> {
            if (!value.equals(current.variables.get(name))) {
                statements.add("SET GLOBAL " + name + " = " + (value.matches("[0-9.]+") ? value : "'" + value + "'"));
            }
        });
        server.execute(statements.toArray(String[]::new));
        if (!equals(of(server))) {
            throw new SandboxException("the settings of " + server + " still differ after " + statements);
        }
    }

    private static SortedMap<String, String> queryVariables(Statement statement) throws SQLException {
        SortedMap<String, String> variables = new TreeMap<>();
        try (ResultSet rows = statement.executeQuery(VARIABLES_QUERY)) {
            while (rows.next()) {
                variables.put(rows.getString(1), Objects.requireNonNullElse(rows.getString(2), ""));
            }
        }
        return variables;
    }
}
