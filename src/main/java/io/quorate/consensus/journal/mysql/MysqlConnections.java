package io.quorate.consensus.journal.mysql;

import com.mysql.cj.conf.ConnectionUrl;
import com.mysql.cj.jdbc.MysqlDataSource;
import io.quorate.adapters.connector.Remedies;
import io.quorate.adapters.connector.SessionSetup;
import io.quorate.consensus.journal.store.JournalException;
import io.quorate.consensus.journal.store.MysqlUrl;
import io.quorate.consensus.journal.store.StoreSettings;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the journal's connections to MySQL. The options here are added to those in the configured URL. */
public final class MysqlConnections {

    private static final Logger LOG = LoggerFactory.getLogger(MysqlConnections.class);

    private static final int UNKNOWN_DATABASE = 1049;

    /**
     * The server closes an idle write connection after this time, so that the locks of a crashed host do not last for
     * hours.
     */
    private static final Duration WRITER_IDLE_TIMEOUT = Duration.ofSeconds(30);

    private static final Executor LOGIN_EXECUTOR =
            new ThreadPoolExecutor(0, Integer.MAX_VALUE, 5, TimeUnit.SECONDS, new SynchronousQueue<>(), task -> {
                Thread thread = new Thread(task, "backend-login");
                thread.setDaemon(true);
                return thread;
            });

    private final StoreSettings.Mysql settings;
    private final BackendAddress address;
    private final BackendHandshake handshake;
    private final BackendLogins logins;
    private final LostConnectionDetector lostConnectionDetector;

    public MysqlConnections(StoreSettings.Mysql settings) {
        this.settings = settings;
        this.address =
                new BackendAddress(MysqlUrl.parse(settings.url()).authority().replaceFirst(":\\d+$", ""));
        this.handshake = new BackendHandshake(settings, address);
        this.logins = createLogins(this::logIn);
        this.lostConnectionDetector =
                new LostConnectionDetector(logins::open, LOGIN_EXECUTOR, settings.socketTimeout());
    }

    private BackendLogins createLogins(BackendLogins.Handshake login) {
        return new BackendLogins(
                address, login, LOGIN_EXECUTOR, settings.connectTimeout().plus(settings.socketTimeout()));
    }

    private BackendConnection logIn(BackendAddress.Route route) throws SQLException {
        BackendConnection connection = handshake.run(route, properties());
        lostConnectionDetector.killThreadsOfClosedConnections(connection.jdbc());
        return connection;
    }

    /** Describes the schema and server for messages. */
    public String name() {
        MysqlUrl url = MysqlUrl.parse(settings.url());
        return "MySQL schema " + url.schema() + " at " + url.authority();
    }

    /**
     * Creates the schema if it does not exist. Call at start-up only, because a schema that disappears later must not
     * be replaced by an empty one.
     */
    public void createMissingSchema() throws SQLException {
        try {
            open().close();
        } catch (SQLException e) {
            if (e.getErrorCode() != UNKNOWN_DATABASE) {
                throw e;
            }
            MysqlTables.requireCreationAllowed(name(), settings);
            // Do not use the driver's createDatabaseIfNotExist, which would run before the session is set up.
            Properties propertiesWithoutSchema = properties();
            propertiesWithoutSchema.setProperty("dbname", "");
            String schema = ConnectionUrl.getConnectionUrlInstance(settings.url(), new Properties())
                    .getDatabase();
            try (Connection connection = createLogins(route -> handshake.run(route, propertiesWithoutSchema))
                            .open()
                            .jdbc();
                    Statement statement = connection.createStatement()) {
                statement.execute("CREATE DATABASE IF NOT EXISTS `" + schema.replace("`", "``") + "`");
            }
            LOG.info("Created {}", name());
        }
    }

    /** Opens a connection in autocommit mode, at REPEATABLE READ. */
    public Connection open() throws SQLException {
        BackendConnection connection = logins.open();
        lostConnectionDetector.add(connection);
        return connection.jdbc();
    }

    /**
     * Like {@link #open}, but a statement fails within seconds if a network fault has broken the connection. Use it
     * only in callers that reconnect.
     */
    public Connection openWithLossDetection() throws SQLException {
        Connection connection = open();
        setLossDetection(connection, true);
        return connection;
    }

    void setLossDetection(Connection connection, boolean isEnabled) {
        lostConnectionDetector.setDetectionEnabled(connection, isEnabled);
    }

    /**
     * Opens a connection as {@link #openWithLossDetection} does, without autocommit and at READ COMMITTED. The caller
     * must use it at least once per renewal interval, or the server closes it as idle.
     */
    Connection openForWriting() throws SQLException {
        Connection connection = openWithLossDetection();
        try (Statement statement = connection.createStatement()) {
            long idleSeconds = Math.max(
                    WRITER_IDLE_TIMEOUT.toSeconds(),
                    6 * settings.renewInterval().toSeconds());
            statement.execute("SET SESSION wait_timeout = " + idleSeconds);
            statement.execute("SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED");
            connection.setAutoCommit(false);
            return connection;
        } catch (SQLException e) {
            abort(connection);
            throw e;
        }
    }

    /** A data source that calls {@link #open()}, for a connection pool. */
    DataSource dataSource() {
        return new MysqlDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                return open();
            }
        };
    }

    /** The driver properties, which contain the password. */
    private Properties properties() {
        Properties properties = SessionSetup.backendProperties();
        properties.setProperty("user", settings.user());
        properties.setProperty("password", settings.password().text());
        // Binary protocol: payloads are sent as they are, not escaped into text of up to twice the size.
        properties.setProperty("useServerPrepStmts", "true");
        // With emulation on, the driver hides errors that occur while a statement is prepared. Galera uses such an
        // error to report an aborted transaction, so the remaining statements would run in autocommit mode.
        properties.setProperty("emulateUnsupportedPstmts", "false");
        properties.setProperty("cachePrepStmts", "false");
        properties.setProperty("rewriteBatchedStatements", "true");
        properties.setProperty("cacheServerConfiguration", "false");
        if (settings.maxPacketBytes() > 0) {
            properties.setProperty("maxAllowedPacket", Integer.toString(MysqlServerCheck.packetLimit(settings)));
        }
        return properties;
    }

    public JournalException toJournalException(String action, SQLException e) {
        return toJournalException(
                action, e, "Check that the server is running and that the account has the required privileges");
    }

    /** Uses the given remedy unless a more specific one is known for the error. */
    public JournalException toJournalException(String action, SQLException e, String remedy) {
        return new JournalException(
                "The journal in " + name() + " failed while " + action + ": " + errorSummary(e) + " (SQL state "
                        + e.getSQLState() + ", error " + e.getErrorCode()
                        + "). "
                        + Remedies.of(e).orElse(remedy)
                        + ".",
                e);
    }

    /**
     * Summarizes the error as the TLS failure, if there was one, or else as the first line of the message. For a lost
     * connection the driver adds a second paragraph about packets, which is omitted.
     */
    private static String errorSummary(SQLException e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof SSLException) {
                return "TLS failed (see the MySQLOrchestratorSSL keys): " + cause.getMessage();
            }
        }
        return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
    }

    /** Closes the socket at once, whatever the server is doing. */
    public static void abort(Connection connection) {
        try {
            BackendSocketFactory.abortSocket(connection);
            connection.abort(Runnable::run);
        } catch (SQLException e) {
            LOG.debug("Failed to abort a connection; the server will time it out", e);
        }
    }
}
