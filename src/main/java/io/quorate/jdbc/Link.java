package io.quorate.jdbc;

import io.quorate.client.ServerKey;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** One physical connection. Any thread may abort it, also while it is being opened. */
final class Link {

    enum Role {
        WRITER,
        READER,
        /** Only asks whether a seed is writable. */
        SEED
    }

    /** Opens the connection of a link, and sets the link's {@link #onAbort} before it can block. */
    @FunctionalInterface
    interface Connector {
        Connection connect(Link link) throws SQLException;
    }

    /** MariaDB's ER_CONNECTION_KILLED and MySQL's ER_SESSION_WAS_KILLED, whose SQL states are not of class 08. */
    private static final Set<Integer> KILLED_CODES = Set.of(1927, 3169);

    final ServerKey server;
    final Role role;

    /** The running calls, transactions and streamed results. This field and the next three are guarded by the router. */
    int uses;

    boolean isCommitting;
    boolean mayRebalance;

    /** Whether the link was opened to a successor, and has had no work yet. */
    boolean isStandby;

    /** Whether to ask the server for {@code read_only} before the next work. Only the router clears this field. */
    volatile boolean needsCheck = true;

    /** The last of the session's settings that the connection has. Only the session uses this field. */
    long settingsVersion;

    /** The session and each statement. Closing the connection earlier would close results that are still being read. */
    private final AtomicInteger owners = new AtomicInteger(1);

    private final AtomicReference<@Nullable String> abortReason = new AtomicReference<>();
    private volatile Runnable aborter = () -> {};
    private volatile @Nullable Connection connection;
    private boolean hasInsertId;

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
        String state = String.valueOf(error.getSQLState());
        // Connector/J also reports 08003 for a rollback with autocommit on.
        boolean isLost =
                (state.startsWith("08") && !state.equals("08003")) || KILLED_CODES.contains(error.getErrorCode());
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

    /** Whether a statement on this connection has generated an ID. */
    boolean hasInsertId() throws SQLException {
        hasInsertId = hasInsertId || ask("LAST_INSERT_ID() <> 0");
        return hasInsertId;
    }

    private boolean ask(String condition) throws SQLException {
        // The explicit limit overrides the session's sql_select_limit.
        try (Statement statement = connection().createStatement();
                ResultSet result = statement.executeQuery("SELECT " + condition + " LIMIT 1")) {
            return result.next() && result.getBoolean(1);
        }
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
