package io.quorate.adapters.mysql.sql;

import java.sql.SQLException;

/** Runs calls on a gateway's connection, within the gateway's call timeout. */
public interface SessionRunner {

    <T> T call(SessionCallback<T> call) throws ServerException;

    /** Work to run on the session. */
    interface SessionCallback<T> {
        T run(Session session) throws SQLException;
    }
}
