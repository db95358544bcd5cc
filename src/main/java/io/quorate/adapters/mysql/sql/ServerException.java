package io.quorate.adapters.mysql.sql;

import io.quorate.model.ProbeFailure;
import org.jspecify.annotations.Nullable;

/**
 * A server was unreachable, refused the connection or returned an error. The message is meant for operators: it names
 * the server and the error, and contains no secret.
 */
public final class ServerException extends Exception {

    private final transient ProbeFailure failure;
    private final int errorNumber;
    private final boolean isChangeUnconfirmed;

    /** @param errorNumber the server's error number; 0 when the error is not the server's */
    public ServerException(ProbeFailure failure, int errorNumber, Throwable cause) {
        this(failure, errorNumber, cause, /* isChangeUnconfirmed= */ false);
    }

    private ServerException(
            ProbeFailure failure, int errorNumber, @Nullable Throwable cause, boolean isChangeUnconfirmed) {
        // The cause has the stack trace. Each ping of a dead server would fill in a second one.
        super(failure.message(), cause, /* enableSuppression= */ true, /* writableStackTrace= */ false);
        this.failure = failure;
        this.errorNumber = errorNumber;
        this.isChangeUnconfirmed = isChangeUnconfirmed;
    }

    /** The classified failure, as stored in observations. */
    public ProbeFailure failure() {
        return failure;
    }

    public int errorNumber() {
        return errorNumber;
    }

    public ServerException withUnconfirmedChange() {
        return new ServerException(failure, errorNumber, getCause(), /* isChangeUnconfirmed= */ true);
    }

    /** Whether the connection broke after a changing statement was sent. A timeout also leaves the effect unknown. */
    public boolean isChangeUnconfirmed() {
        return isChangeUnconfirmed;
    }

    /** Whether a writer sent no change, because its new session was refused. */
    public boolean isNotAdmitted() {
        return SqlErrors.isNotAdmitted(getCause());
    }
}
