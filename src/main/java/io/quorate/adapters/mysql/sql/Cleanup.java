package io.quorate.adapters.mysql.sql;

import java.sql.SQLException;

/**
 * A statement that restores a setting when the resource is closed. With try-with-resources, a failure of this statement
 * does not hide an earlier failure.
 */
public record Cleanup(Session session, String statement) implements AutoCloseable {

    public static <T> T runWithCleanup(Session session, String statement, SessionRunner.SessionCallback<T> work)
            throws SQLException {
        try (Cleanup cleanup = new Cleanup(session, statement)) {
            return work.run(cleanup.session());
        }
    }

    @Override
    public void close() throws SQLException {
        session.query(statement);
    }
}
