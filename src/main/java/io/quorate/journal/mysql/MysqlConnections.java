package io.quorate.journal.mysql;

import com.mysql.cj.conf.ConnectionUrl;
import com.mysql.cj.jdbc.MysqlDataSource;
import io.quorate.connector.Remedies;
import io.quorate.connector.SessionSetup;
import io.quorate.journal.store.JournalException;
import io.quorate.journal.store.MysqlUrl;
import io.quorate.journal.store.StoreSettings;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Properties;
import javax.net.ssl.SSLException;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How this plugin connects to MySQL. The options here are added to those in the configured address. */
public final class MysqlConnections {

    private static final Logger LOG = LoggerFactory.getLogger(MysqlConnections.class);

    private static final int UNKNOWN_DATABASE = 1049;

    private final StoreSettings.Mysql settings;

    public MysqlConnections(StoreSettings.Mysql settings) {
        this.settings = settings;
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
            // The driver's createDatabaseIfNotExist would run before the session set-up.
            Properties withoutSchema = properties();
            withoutSchema.setProperty("dbname", "");
            String schema = ConnectionUrl.getConnectionUrlInstance(settings.url(), new Properties())
                    .getDatabase();
            try (Connection connection = open(withoutSchema, false);
                    Statement statement = connection.createStatement()) {
                statement.execute("CREATE DATABASE IF NOT EXISTS `" + schema.replace("`", "``") + "`");
            }
            LOG.info("Created {}", name());
        }
    }

    /** In autocommit mode, at REPEATABLE READ. */
    public Connection open() throws SQLException {
        return open(properties(), false);
    }

    /** Without autocommit, at READ COMMITTED. */
    Connection openForWriting() throws SQLException {
        return open(properties(), true);
    }

    private Connection open(Properties properties, boolean isForWriting) throws SQLException {
        Connection connection = DriverManager.getConnection(settings.url(), properties);
        try (Statement statement = connection.createStatement()) {
            SessionSetup.forBackend(connection, settings.lockWaitTimeout());
            if (isForWriting) {
                statement.execute("SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED");
                connection.setAutoCommit(false);
            }
            return connection;
        } catch (SQLException e) {
            cut(connection);
            throw e;
        }
    }

    /** Gives a pool the connections of {@link #open()}. */
    DataSource dataSource() {
        return new MysqlDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                return open();
            }
        };
    }

    /** Contains the password. */
    private Properties properties() {
        Properties all = SessionSetup.backendProperties();
        all.setProperty("user", settings.user());
        all.setProperty("password", settings.password().text());
        all.setProperty(
                "connectTimeout", Long.toString(settings.connectTimeout().toMillis()));
        all.setProperty("socketTimeout", Long.toString(settings.socketTimeout().toMillis()));
        all.setProperty("tcpKeepAlive", "true");
        // Binary protocol: payloads are sent as they are, not escaped into text of up to twice the size.
        all.setProperty("useServerPrepStmts", "true");
        // Otherwise the driver hides any error from preparing a statement. Galera reports an aborted transaction that
        // way, and the remaining statements would run in autocommit mode.
        all.setProperty("emulateUnsupportedPstmts", "false");
        all.setProperty("cachePrepStmts", "false");
        all.setProperty("rewriteBatchedStatements", "true");
        all.setProperty("cacheServerConfiguration", "false");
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
                        + "). " + Remedies.of(e).orElse("Check that the server runs, and the account's rights") + ".",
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
