package io.quorate.journal.mysql;

import io.quorate.journal.store.JournalException;
import io.quorate.journal.store.MysqlUrl;
import io.quorate.journal.store.StoreSettings;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Properties;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How this plugin connects to MySQL. The options here are added to those in the configured address. */
public final class MysqlConnections {

    private static final Logger LOG = LoggerFactory.getLogger(MysqlConnections.class);

    /** A year: an idle lock or writer must not be closed by the server. */
    private static final int IDLE_SECONDS = 31_536_000;

    private static final int UNKNOWN_DATABASE = 1049;

    private final StoreSettings.Mysql settings;

    public MysqlConnections(StoreSettings.Mysql settings) {
        this.settings = settings;
    }

    String jdbcUrl() {
        return settings.url();
    }

    /** For messages. */
    public String name() {
        MysqlUrl url = MysqlUrl.parse(settings.url());
        return "MySQL schema " + url.schema() + " at " + url.authority();
    }

    /** Call at start-up only: a schema that disappears later must not be replaced by an empty one. */
    public void createMissingSchema() throws SQLException {
        try {
            open().close();
        } catch (SQLException e) {
            if (e.getErrorCode() != UNKNOWN_DATABASE) {
                throw e;
            }
            MysqlTables.requireCreationAllowed(name(), settings);
            Properties creating = properties();
            creating.setProperty("createDatabaseIfNotExist", "true");
            DriverManager.getConnection(settings.url(), creating).close();
            LOG.info("Created {}", name());
        }
    }

    public Connection open() throws SQLException {
        return DriverManager.getConnection(settings.url(), properties());
    }

    /** Contains the password. */
    Properties properties() {
        Properties all = new Properties();
        all.setProperty("user", settings.user());
        all.setProperty("password", settings.password().text());
        all.setProperty(
                "connectTimeout", Long.toString(settings.connectTimeout().toMillis()));
        all.setProperty("socketTimeout", Long.toString(settings.socketTimeout().toMillis()));
        all.setProperty("tcpKeepAlive", "true");
        all.setProperty("characterEncoding", "UTF-8");
        // Binary protocol: payloads are sent as they are, not escaped into text of up to twice the size.
        all.setProperty("useServerPrepStmts", "true");
        // Otherwise the driver hides any error from preparing a statement. Galera reports an aborted transaction that
        // way, and the remaining statements would run in autocommit mode.
        all.setProperty("emulateUnsupportedPstmts", "false");
        all.setProperty("cachePrepStmts", "false");
        all.setProperty("rewriteBatchedStatements", "true");
        // Spares questions about variables that some MariaDB versions do not have.
        all.setProperty("useLocalSessionState", "true");
        all.setProperty("cacheServerConfiguration", "false");
        all.setProperty(
                "sessionVariables",
                // Strict: what does not fit is an error, never cut off.
                "sql_mode='STRICT_ALL_TABLES,NO_ENGINE_SUBSTITUTION',wait_timeout=" + IDLE_SECONDS
                        + ",innodb_lock_wait_timeout="
                        + settings.lockWaitTimeout().toSeconds());
        if (settings.maxPacketBytes() > 0) {
            all.setProperty("maxAllowedPacket", Integer.toString(MysqlServerCheck.packetLimit(settings)));
        }
        BackendSocketFactory.configure(all, settings.tls());
        return all;
    }

    public JournalException explained(String doing, SQLException e) {
        return new JournalException(
                "The journal in " + name() + " failed at " + doing + ": " + firstLine(e) + " (SQL state "
                        + e.getSQLState() + ", error " + e.getErrorCode()
                        + "). Check that the server runs, and the account's rights.",
                e);
    }

    /** Of a lost connection the driver goes on, in a second paragraph, about packets. */
    private static String firstLine(SQLException e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof SSLException) {
                return "TLS failed (see the MySQLOrchestratorSSL keys): " + cause.getMessage();
            }
        }
        return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
    }

    /** Closes the socket at once, whatever the server is doing. */
    public static void cut(Connection connection) {
        try {
            connection.abort(Runnable::run);
        } catch (SQLException e) {
            LOG.debug("Failed to abort a connection; the server will time it out", e);
        }
    }
}
