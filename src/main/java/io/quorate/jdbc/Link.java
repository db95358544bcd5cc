package io.quorate.jdbc;

import io.quorate.client.ServerKey;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** One physical connection. Any thread may abort it, also while it is being opened. */
final class Link {

    enum Role {
        WRITER,
        READER,
        /** Only asks whether a seed is writable. */
        SEED;

        Role other() {
            return this == WRITER ? READER : WRITER;
        }
    }

    /** Opens the connection of a link, and sets the link's {@link #onAbort} before it can block. */
    @FunctionalInterface
    interface Connector {
        Connection connect(Link link) throws SQLException;
    }

    @FunctionalInterface
    interface RowReader<T> {
        T read(ResultSet rows) throws SQLException;
    }

    /** MariaDB's ER_CONNECTION_KILLED and MySQL's ER_SESSION_WAS_KILLED, whose SQL states are not of class 08. */
    private static final Set<Integer> KILLED_CODES = Set.of(1927, 3169);

    final ServerKey server;
    final Role role;
    final LinkSockets sockets = new LinkSockets();
    final Pins pins = new Pins();

    /** Whether the last statement's result has arrived. An earlier one no longer occupies the connection. */
    volatile AtomicBoolean hasWholeResult = new AtomicBoolean(true);

    /** Set by the connector. */
    ServerStatus status = ServerStatus.HIDDEN;

    /** Set by the connector. Either wrapped driver can talk to either kind of server. */
    boolean isMariaDbServer;

    /** The value of {@code LAST_INSERT_ID()} before the connection's own writes. */
    String assignedInsertId = "0";

    /** The running calls, transactions and streamed results. This field and the next four are guarded by the router. */
    int uses;

    boolean isCommitting;
    boolean mayRebalance;

    /** Whether its present work began during a hold. */
    boolean hasPassedHold;

    /** Whether the link was opened to a successor, and has had no work yet. */
    boolean isStandby;

    /** Whether to check the link before its next work. A writer must then be found writable. */
    volatile boolean needsCheck = true;

    /** The last of the session's settings that the connection has. Only the session uses this field. */
    long settingsVersion;

    /** The session and each statement. Closing the connection earlier would close results that are still being read. */
    private final AtomicInteger owners = new AtomicInteger(1);

    private final AtomicReference<@Nullable String> abortReason = new AtomicReference<>();
    private volatile Runnable aborter = () -> {};
    private volatile @Nullable Connection connection;

    Link(ServerKey server, Role role) {
        this.server = server;
        this.role = role;
    }

    void open(Connector connector) throws SQLException {
        connection = connector.connect(this);
    }

    boolean isOpen() {
        return connection != null;
    }

    Connection connection() {
        return Objects.requireNonNull(connection);
    }

    /** @param action makes running and later calls fail, without blocking */
    void onAbort(Runnable action) {
        aborter = action;
        if (isAborted()) {
            action.run();
        }
    }

    /** @param reason completes the sentence "… failed, because" */
    void abort(String reason) {
        if (abortReason.compareAndSet(null, reason)) {
            aborter.run();
        }
    }

    boolean isAborted() {
        return abortReason.get() != null;
    }

    String abortReason() {
        return Objects.requireNonNull(abortReason.get());
    }

    /** Returns whether the error means that the connection is lost, and aborts the link if so. */
    boolean isLostBy(SQLException error) {
        Connection current = connection;
        SQLException cause = SqlErrors.serverError(error);
        String state = String.valueOf(cause.getSQLState());
        // Connector/J also reports 08003 for a rollback with autocommit on.
        boolean isLost =
                (state.startsWith("08") && !state.equals("08003")) || KILLED_CODES.contains(cause.getErrorCode());
        try {
            isLost |= current != null && current.isClosed();
        } catch (SQLException e) {
            isLost = true;
        }
        if (isLost) {
            abort("the connection to " + server + " was lost");
        }
        return isAborted();
    }

    boolean isWritable() throws SQLException {
        return ask("@@global.read_only IN (0, 'OFF')");
    }

    boolean isStreaming() {
        return !hasWholeResult.get();
    }

    /** The {@link ServerStatus} after a successful statement. */
    int flags() {
        return isStreaming() ? ServerStatus.UNKNOWN : status.flags().getAsInt();
    }

    /** An error carries no status. This statement fetches it, and leaves the warnings as they are. */
    int askForFlags() {
        try {
            if (flags() != ServerStatus.UNKNOWN) {
                execute("SHOW WARNINGS LIMIT 1");
            }
            return flags();
        } catch (SQLException e) {
            var _ = isLostBy(e);
            return ServerStatus.UNKNOWN;
        }
    }

    boolean ask(String condition) throws SQLException {
        return select(condition, row -> row.getBoolean(1));
    }

    <T> T select(String columns, RowReader<T> reader) throws SQLException {
        // The explicit limit overrides the session's sql_select_limit.
        return query("SELECT " + columns + " LIMIT 1", rows -> {
            var _ = rows.next();
            return reader.read(rows);
        });
    }

    <T> T query(String sql, RowReader<T> reader) throws SQLException {
        try (Statement statement = ownStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            return reader.read(rows);
        }
    }

    void execute(String sql) throws SQLException {
        try (Statement statement = ownStatement()) {
            statement.execute(sql);
        }
    }

    private Statement ownStatement() throws SQLException {
        Statement statement = connection().createStatement();
        statement.setFetchSize(0);
        statement.setEscapeProcessing(false);
        return statement;
    }

    void addOwner() {
        owners.incrementAndGet();
    }

    void removeOwner() {
        if (owners.decrementAndGet() == 0) {
            close();
        }
    }

    void close() {
        Connection current = connection;
        try {
            if (current != null) {
                current.close();
            }
        } catch (SQLException e) {
            // The server rolls back when the socket closes, which the abort ensures.
        }
        abort("the connection was closed");
    }
}
