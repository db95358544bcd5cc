package io.quorate.jdbc;

import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.sql.SQLInvalidAuthorizationSpecException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransactionRollbackException;
import java.sql.SQLTransientConnectionException;
import org.jspecify.annotations.Nullable;

/** The errors that the driver raises. Applications depend on their SQL states. */
final class SqlErrors {

    private SqlErrors() {}

    /** MariaDB Connector/J wraps the server's error for a batch in one without a code. */
    static SQLException serverError(SQLException error) {
        return error instanceof BatchUpdateException && error.getCause() instanceof SQLException cause
                ? serverError(cause)
                : error;
    }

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

    static SQLException queryOutcomeUnknown(String reason, Throwable cause) {
        return new SQLNonTransientConnectionException(
                "Quorate: the query was interrupted, because " + reason
                        + ". Repeat it, unless it calls a stored function that writes.",
                "08007",
                cause);
    }

    /** Nothing was sent, and the connection stays usable. */
    static SQLException queryTimeout(String problem, @Nullable Throwable cause) {
        return new SQLTimeoutException("Quorate: " + problem, "70100", cause);
    }

    static SQLException cancelled() {
        return new SQLException("Quorate: the statement was cancelled while it waited", "70100");
    }

    static SQLException writeOnReader() {
        return new SQLException(
                "Quorate: a read-only connection may use a replica; call setReadOnly(false) first", "25006");
    }

    static SQLException cannotMove(String state) {
        return new CannotMove(state + " cannot move", null);
    }

    static SQLException cannotRestore(Link link, SQLException refusal) {
        return refusal instanceof CannotMove
                ? refusal
                : new CannotMove(
                        link.server + " refuses its login or its state with error " + refusal.getErrorCode(), refusal);
    }

    /** Ends the session. Unlike other errors of class 08, it does not mean that a link has failed. */
    static final class CannotMove extends SQLNonTransientConnectionException {
        private static final long serialVersionUID = 1;

        private CannotMove(String obstacle, @Nullable Throwable cause) {
            super(
                    "Quorate: the connection must change servers, but " + obstacle + ". Open a new connection.",
                    "08006",
                    cause);
        }
    }
}
