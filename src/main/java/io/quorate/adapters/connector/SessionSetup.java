package io.quorate.adapters.connector;

import com.mysql.cj.jdbc.JdbcConnection;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/**
 * Sets every session variable that Quorate's statements depend on, since a session inherits whatever a DBA has set
 * globally or in {@code init_connect}. The setup runs once per connection and needs no privilege.
 *
 * <p>Version comments in the SQL select the variables for each flavor: MariaDB skips comments for MySQL 5.7 and later,
 * and MySQL skips comments that begin with {@code M}. This also works through a proxy, where the version in the
 * server's handshake is unreliable.
 */
public final class SessionSetup {

    /** The fallback for a binlog server or proxy that rejects the full set-up. */
    public static final String MINIMAL_SETUP_SQL = "SET SESSION autocommit = 1, completion_type = 0";

    private static final String UNLIMITED_SELECTS = "sql_select_limit = 18446744073709551615, sql_big_selects = 1";

    private static final String COMMON_SETUP_SQL = MINIMAL_SETUP_SQL + ", " + UNLIMITED_SELECTS
            + ", sql_safe_updates = 0, sql_auto_is_null = 0, sql_quote_show_create = 1, unique_checks = 1"
            + ", foreign_key_checks = 1, lock_wait_timeout = 86400, net_read_timeout = 30, net_write_timeout = 60"
            + " /*!50708 , max_execution_time = 0 */ /*M!100101 , max_statement_time = 0 */"
            + " /*M!100300 , idle_transaction_timeout = 0, idle_readonly_transaction_timeout = 0"
            + ", idle_write_transaction_timeout = 0 */";

    /** Uses REPEATABLE READ, because statement-based binary logging rejects writes at lower isolation levels. */
    private static final String SET_TRANSACTION_PREFIX =
            "SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ";

    /**
     * A strict mode, so that a value that does not fit is an error, and a table is never silently created with a
     * different storage engine.
     */
    private static final String SQL_MODE = "STRICT_ALL_TABLES,NO_ENGINE_SUBSTITUTION";

    /**
     * The SQL modes that a session keeps if the server has them, because the DBA's configured queries may depend on
     * them. Quorate's own statements work with and without these modes.
     */
    private static final List<String> PRESERVED_SQL_MODES = List.of("ANSI_QUOTES", "PIPES_AS_CONCAT", "IGNORE_SPACE");

    private static final Map<String, String> DRIVER_OPTIONS = Map.of(
            "characterEncoding", "UTF-8",
            // Keeps the driver from querying session variables that some MariaDB versions lack. The driver then assumes
            // that autocommit is on.
            "useLocalSessionState", "true");

    private SessionSetup() {}

    /** The driver options that every connection starts from. */
    public static Properties driverProperties() {
        Properties properties = new Properties();
        properties.putAll(DRIVER_OPTIONS);
        return properties;
    }

    /**
     * Without TLS, {@code caching_sha2_password} and {@code sha256_password} encrypt the password with an RSA key that
     * the server sends. Nothing authenticates that key, so an attacker who can alter the traffic can read the password.
     */
    public static void setPublicKeyRetrieval(Properties properties, boolean isAllowed) {
        properties.setProperty("allowPublicKeyRetrieval", Boolean.toString(isAllowed));
    }

    /**
     * The driver options for a connection to a MySQL backend. They set {@code sql_mode} and the select limits at login,
     * because the driver reads the session variables then, and quotes parameters according to the {@code sql_mode} that
     * it read.
     */
    public static Properties backendProperties() {
        Properties properties = driverProperties();
        properties.setProperty("sessionVariables", "sql_mode = '" + SQL_MODE + "', " + UNLIMITED_SELECTS);
        return properties;
    }

    /**
     * Returns the setup statements for a connection to a monitored server. {@code time_zone} is not changed, because a
     * lag query compares {@code NOW()} with a heartbeat that was written in the server's time zone.
     *
     * @param isReadOnly whether the server should refuse all writes of this session, including those of a stored
     *     function
     */
    public static List<String> statementsForMonitoredServer(Connection connection, boolean isReadOnly)
            throws SQLException {
        String inheritedSqlMode = connection
                .unwrap(JdbcConnection.class)
                .getSession()
                .getServerSession()
                .getServerVariable("sql_mode");
        List<String> modes = new ArrayList<>(PRESERVED_SQL_MODES);
        modes.retainAll(List.of(String.valueOf(inheritedSqlMode).split(",")));
        modes.add(SQL_MODE);
        return List.of(
                COMMON_SETUP_SQL + ", wait_timeout = 3600, sql_mode = '" + String.join(",", modes) + "'",
                SET_TRANSACTION_PREFIX + (isReadOnly ? "ONLY" : "WRITE"));
    }

    /**
     * Sets up a connection to a MySQL backend, and leaves it in autocommit mode at REPEATABLE READ. To change the
     * isolation level later, use an SQL statement: the driver ignores {@link Connection#setTransactionIsolation} if the
     * requested level equals the session's level at login.
     */
    public static void setUpBackendConnection(Connection connection, Duration rowLockTimeout) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            // wait_timeout is one year. Connections that hold locks set their own timeout.
            statement.execute(COMMON_SETUP_SQL + ", wait_timeout = 31536000, time_zone = '+00:00', sql_mode = '"
                    + SQL_MODE
                    + "', default_storage_engine = InnoDB, innodb_lock_wait_timeout = " + rowLockTimeout.toSeconds()
                    + " /*M!110402 , innodb_snapshot_isolation = 0 */");
            statement.execute(SET_TRANSACTION_PREFIX + "WRITE");
        }
    }
}
