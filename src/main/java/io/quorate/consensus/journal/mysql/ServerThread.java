package io.quorate.consensus.journal.mysql;

import io.quorate.consensus.journal.store.Session;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;

/**
 * The server-side thread of a connection.
 *
 * @param server the server's host name, port and {@code server_id}
 * @param client the client's address and port. They distinguish this thread from a later one that gets the same ID
 *     after a server restart
 */
record ServerThread(String server, long id, String client) {

    enum State {
        WORKING,
        IDLE,
        /** The thread has ended, or the query went to another server. */
        ABSENT
    }

    private static final int ER_NO_SUCH_THREAD = 1094;

    private static final String SELECT_BY_ID =
            "SELECT CONCAT(@@hostname, ':', @@port, '/', @@server_id), ID, HOST, COMMAND"
                    + " FROM information_schema.PROCESSLIST WHERE ID = ";

    /** The server-side thread of this connection; empty if the server refuses the query. */
    static Optional<ServerThread> of(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(SELECT_BY_ID + "CONNECTION_ID()")) {
            return rows.next() ? Optional.of(read(rows)) : Optional.empty();
        } catch (SQLException e) {
            if (connection.isClosed()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private static ServerThread read(ResultSet row) throws SQLException {
        return new ServerThread(String.valueOf(row.getString(1)), row.getLong(2), String.valueOf(row.getString(3)));
    }

    /**
     * Looks this thread up in the process list.
     *
     * @param otherConnection another connection of the same account, which can see this thread without the PROCESS
     *     privilege
     */
    State state(Connection otherConnection) throws SQLException {
        try (Statement statement = otherConnection.createStatement();
                ResultSet rows = statement.executeQuery(SELECT_BY_ID + id)) {
            if (!rows.next() || !read(rows).equals(this)) {
                return State.ABSENT;
            }
            return "Sleep".equals(rows.getString(4)) ? State.IDLE : State.WORKING;
        }
    }

    /**
     * Kills the thread to release its locks. A thread that is running a statement is left alone, because the statement
     * could be a commit.
     */
    State killIfIdle(Connection otherConnection) throws SQLException {
        try {
            State state = state(otherConnection);
            if (state == State.IDLE) {
                new Session(otherConnection).execute("KILL " + id);
            }
            return state;
        } catch (SQLException e) {
            if (e.getErrorCode() != ER_NO_SUCH_THREAD) {
                throw e;
            }
            return State.ABSENT;
        }
    }
}
