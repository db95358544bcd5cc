package io.quorate.jdbc;

import java.sql.SQLException;
import java.sql.SQLInvalidAuthorizationSpecException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTransactionRollbackException;
import java.sql.SQLTransientConnectionException;
import org.jspecify.annotations.Nullable;

/** The errors that the driver raises. Applications depend on their SQL states. */
final class SqlErrors {

    private SqlErrors() {}

    static SQLException badSetting(String problem) {
        return new SQLNonTransientConnectionException("Quorate: " + problem, "08001");
    }

    static SQLException notAllowed(String problem) {
        return new SQLInvalidAuthorizationSpecException("Quorate: " + problem, "28000");
    }

    /** Nothing was sent. */
    static SQLException noServer(String problem, @Nullable Throwable cause) {
        return new SQLTransientConnectionException("Quorate: " + problem, "08001", cause);
    }

    static SQLException closed(String what) {
        return new SQLNonTransientConnectionException("Quorate: the " + what + " is closed", "08003");
    }

    /** Not of class 08, so that a pool keeps the connection and the application's rollback succeeds. */
    static SQLException rolledBack(String reason, @Nullable Throwable cause) {
        return new SQLTransactionRollbackException(
                "Quorate: the transaction was not committed, because " + reason + ". Roll back, and repeat it.",
                "40001",
                cause);
    }

    static SQLException outcomeUnknown(String reason, @Nullable Throwable cause) {
        return new SQLNonTransientConnectionException(
                "Quorate: it is unknown which changes were committed, because " + reason
                        + ". Check before you repeat them.",
                "08007",
                cause);
    }

    static SQLException readInterrupted(String reason, Throwable cause) {
        return new SQLRecoverableException("Quorate: the query was interrupted, because " + reason, "08006", cause);
    }

    static SQLException cannotMove(String state) {
        return new CannotMove(state);
    }

    /** Ends the session. Unlike other errors of class 08, it does not mean that a link has failed. */
    static final class CannotMove extends SQLNonTransientConnectionException {
        private static final long serialVersionUID = 1;

        private CannotMove(String state) {
            super(
                    "Quorate: the connection must change servers, but " + state
                            + " cannot move. Open a new connection.",
                    "08006");
        }
    }
}
