package io.quorate.mysql.sql;

import java.sql.SQLException;

/** Calls over a gateway's connection, within the limit of a whole call. */
public interface Calls {

    <T> T call(OnSession<T> call) throws ServerException;

    /** What one wants of the server. */
    interface OnSession<T> {
        T on(Session session) throws SQLException;
    }
}
