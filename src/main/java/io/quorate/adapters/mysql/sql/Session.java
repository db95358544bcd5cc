package io.quorate.adapters.mysql.sql;

import io.quorate.adapters.mysql.binlog.RawEvent;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/** Runs statements on an open connection. */
public interface Session {

    /** The connection ID of the handshake; 0 if there is none. */
    default long id() {
        return 0;
    }

    /** Runs one statement in one round trip, and returns its first result set. */
    List<Row> query(String sql) throws SQLException;

    /**
     * The statements that timed out on earlier connections and are still running, with one list entry for each such
     * connection.
     */
    default List<String> blockedStatements() throws SQLException {
        return List.of();
    }

    /** Whether the session was opened on the admin interface because the server had too many connections. */
    default boolean usesAdminInterface() {
        return false;
    }

    /** False if the session crosses a network without TLS, and the configuration does not allow that for passwords. */
    default boolean mayCarryPasswords() {
        return true;
    }

    /**
     * Runs several statements in one round trip. A statement may contain a semicolon only inside a string literal. The
     * server stops at the first statement that fails, and all results are then lost.
     */
    List<List<Row>> queryAll(List<String> statements) throws SQLException;

    /** As {@link #queryAll(List)}, but gives up the connection after this time if the usual timeout is longer. */
    default List<List<Row>> queryAll(List<String> statements, Duration timeout) throws SQLException {
        return queryAll(statements);
    }

    /** Streams binary log events from the given position until the reader returns false or the log ends. */
    void streamBinlogEvents(String file, long position, Predicate<RawEvent> reader) throws SQLException;
}
