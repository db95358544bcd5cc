package io.quorate.adapters.mysql.sql;

import io.quorate.adapters.connector.Remedies;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.model.ProbeFailure.Kind;
import java.io.EOFException;
import java.io.IOException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Classifies failures by exception type and error number, because messages differ between versions and languages. */
public final class SqlErrors {

    /**
     * Login denied (1045, 1129, 1130, 1698, 3118, 3159), password expired (1820, 1862), or privilege missing (1044,
     * 1142, 1143, 1227, 1370).
     */
    private static final Set<Integer> ACCESS_DENIED_ERRORS =
            Set.of(1044, 1045, 1129, 1130, 1142, 1143, 1227, 1370, 1698, 1820, 1862, 3118, 3159);
    /** Unknown syntax (1064), variable (1193), table (1146), column (1054) or function (1305). */
    private static final Set<Integer> UNKNOWN_TO_SERVER = Set.of(1054, 1064, 1146, 1193, 1305);
    /** Too many connections, in total (1040) or for this account (1203, 1226). */
    private static final Set<Integer> CONNECTION_LIMIT = Set.of(1040, 1203, 1226);
    /** The statement was killed (1317), or exceeded a time limit (1969, 3024). */
    private static final Set<Integer> INTERRUPTED = Set.of(1317, 1969, 3024);
    /** Errors after which the server closes the connection: shutdown, network error, kill or idle timeout. */
    private static final Set<Integer> CONNECTION_CLOSED = Set.of(1053, 1158, 1159, 1160, 1161, 1927, 3169, 4031);

    /** Errors with a general SQL state that quote a value: for a character set, column, function, type or partition. */
    private static final Set<Integer> VALUE_ERRORS = Set.of(1300, 1366, 1411, 1525, 1526, 1977, 3854);

    private static final int SHUTTING_DOWN = 1053;

    /** Quorate's own error codes are negative, so that they cannot collide with server errors. */
    private static final int BLOCKED = -2;

    private static final int NOT_SENT = -3;
    private static final int NOT_ADMITTED = -4;

    private SqlErrors() {}

    /** The error for a change whose session was refused. The connection must be closed. */
    public static SQLException notAdmitted(String reason) {
        return new SQLException("nothing was sent: " + reason, "08004", NOT_ADMITTED);
    }

    static boolean isNotAdmitted(@Nullable Throwable error) {
        return error instanceof SQLException sql && sql.getErrorCode() == NOT_ADMITTED;
    }

    /** The error for a statement that this node is not allowed to send. The connection stays usable. */
    public static SQLException notSent(String reason) {
        return new SQLException(reason, "HY000", NOT_SENT);
    }

    /**
     * The error for a statement that was not sent, because earlier executions of it still hang and it would time out
     * too. The connection stays usable.
     */
    public static SQLException blocked(String reason) {
        return new SQLException(reason, "HY000", BLOCKED);
    }

    /** As {@link #blocked}, for a replica status that a stalled I/O thread has blocked for at least this long. */
    public static SQLException blockedByReceiver(Duration duration) {
        return new ReceiverStalled(duration);
    }

    private static final class ReceiverStalled extends SQLException {
        private static final long serialVersionUID = 1;

        private final Duration duration;

        ReceiverStalled(Duration duration) {
            super(
                    "its I/O thread cannot write to the relay log, and blocks the replica status; check the disk",
                    "HY000",
                    BLOCKED);
            this.duration = duration;
        }
    }

    /** Whether the server does not know the syntax or an object, so that another variant of the statement may work. */
    public static boolean isUnknownToServer(SQLException error) {
        return UNKNOWN_TO_SERVER.contains(error.getErrorCode());
    }

    public static boolean isAccessDenied(SQLException error) {
        return ACCESS_DENIED_ERRORS.contains(error.getErrorCode())
                || (error.getErrorCode() == 0 && Remedies.isUnusablePlugin(error));
    }

    /** Whether the server refuses every client of a host: it is blocked (1129), or no account allows it (1130). */
    public static boolean isHostRefused(int errorNumber) {
        return errorNumber == 1129 || errorNumber == 1130;
    }

    /** Whether the same statement may succeed later on the same connection. */
    public static boolean isTemporary(SQLException error) {
        return isTooManyConnections(error) || INTERRUPTED.contains(error.getErrorCode());
    }

    /** Whether a connection limit was reached, so that the admin interface may help. */
    public static boolean isTooManyConnections(SQLException error) {
        return CONNECTION_LIMIT.contains(error.getErrorCode());
    }

    /** Whether the server replied with an error and kept the connection open. */
    public static boolean leavesConnectionUsable(SQLException error) {
        return error.getErrorCode() != 0
                && !CONNECTION_CLOSED.contains(error.getErrorCode())
                && !String.valueOf(error.getSQLState()).startsWith("08");
    }

    /**
     * Converts a driver or network error to a {@link ServerException}.
     *
     * @param isPartial whether the probe failed after the server had already returned its global variables
     */
    public static ServerException toServerException(InstanceKey key, Exception error, boolean isPartial) {
        int errorNumber = error instanceof SQLException sql ? sql.getErrorCode() : 0;
        if (errorNumber == BLOCKED) {
            Optional<Duration> stall =
                    error instanceof ReceiverStalled stalled ? Optional.of(stalled.duration) : Optional.empty();
            return new ServerException(
                    new ProbeFailure(Kind.TIMEOUT, key + ": " + error.getMessage(), true, stall), 0, error);
        }
        if (errorNumber == NOT_SENT || errorNumber == NOT_ADMITTED) {
            return new ServerException(
                    new ProbeFailure(Kind.SERVER_ERROR, key + ": " + error.getMessage(), isPartial), 0, error);
        }
        Kind kind = kind(error, errorNumber);
        String message = message(key, kind, error, errorNumber);
        Optional<String> remedy = error instanceof SQLException sql ? Remedies.of(sql) : Optional.empty();
        if (remedy.isPresent()) {
            message += (message.endsWith(".") ? " " : ". ") + remedy.get();
        }
        return new ServerException(new ProbeFailure(kind, message, isPartial), errorNumber, error);
    }

    public static ServerException timeout(InstanceKey key, Duration limit, Exception error, boolean isPartial) {
        String message = "%s did not finish responding within %d ms".formatted(key, limit.toMillis());
        return new ServerException(new ProbeFailure(Kind.TIMEOUT, message, isPartial), 0, error);
    }

    public static boolean isReadTimeout(ServerException error) {
        return findCause(error, SocketTimeoutException.class).isPresent();
    }

    public static Kind kind(Exception error, int errorNumber) {
        if (errorNumber != 0) {
            if (ACCESS_DENIED_ERRORS.contains(errorNumber)) {
                return Kind.ACCESS_DENIED;
            }
            if (CONNECTION_LIMIT.contains(errorNumber)) {
                return Kind.TOO_MANY_CONNECTIONS;
            }
            return errorNumber == SHUTTING_DOWN ? Kind.REFUSED : Kind.SERVER_ERROR;
        }
        if (Remedies.isUnusablePlugin(error)) {
            return Kind.ACCESS_DENIED;
        }
        if (findCause(error, SocketTimeoutException.class).isPresent()
                || findCause(error, NoRouteToHostException.class).isPresent()) {
            return Kind.TIMEOUT;
        }
        if (findCause(error, UnknownHostException.class).isPresent()) {
            return Kind.UNKNOWN_HOST;
        }
        if (findCause(error, SSLException.class).isPresent()) {
            return Kind.TLS;
        }
        // An error raised by the driver itself has no I/O cause, and says nothing about whether the server is alive.
        return isNetworkError(error) ? Kind.REFUSED : Kind.SERVER_ERROR;
    }

    /** Uses the root cause, because the driver's own messages are several lines of generic advice. */
    private static String message(InstanceKey key, Kind kind, Exception error, int errorNumber) {
        if (errorNumber != 0) {
            return "%s answered with error %d: %s".formatted(key, errorNumber, serverText(error));
        }
        Throwable rootCause = rootCause(error);
        return switch (kind) {
            case TIMEOUT -> key + " is unreachable: " + firstLine(rootCause);
            case UNKNOWN_HOST -> "The name of " + key + " cannot be resolved to an address";
            case TLS ->
                "Cannot open a TLS connection to " + key + ": "
                        + firstLine(findCause(error, SSLException.class).orElseThrow());
            case REFUSED -> key + " refused or broke the connection: " + firstLine(rootCause);
            case ACCESS_DENIED, TOO_MANY_CONNECTIONS, SERVER_ERROR -> key + ": " + firstLine(rootCause);
        };
    }

    /** Why the TLS handshake failed; empty for other errors, including a connection lost during the handshake. */
    public static Optional<String> tlsHandshakeError(Exception error) {
        boolean isConnectionLost = rootCause(error) instanceof EOFException;
        return isConnectionLost
                ? Optional.empty()
                : findCause(error, SSLException.class).map(SqlErrors::firstLine);
    }

    /** Whether the failure has an I/O cause, as opposed to an error raised by the driver itself. */
    public static boolean isNetworkError(Exception error) {
        return findCause(error, IOException.class).isPresent();
    }

    /** The server's own words, unless they can quote a row. The driver quotes an error that replaces the greeting, behind the name of its SQL state. */
    public static String serverText(Exception error) {
        if (error instanceof SQLException sql && mayQuoteValue(sql)) {
            return "error " + sql.getErrorCode() + " about a value; run the statement on the server to see its text";
        }
        return firstLine(error).replaceFirst("^[^\"]*message from server: \"(.*)\"$", "$1");
    }

    /** The SQL state classes are data exception, constraint violation, and an error that a routine has signalled. */
    private static boolean mayQuoteValue(SQLException error) {
        return String.valueOf(error.getSQLState()).matches("(22|23|45)...")
                || VALUE_ERRORS.contains(error.getErrorCode());
    }

    private static String firstLine(Throwable error) {
        String text = error.getMessage();
        return text == null || text.isBlank()
                ? error.getClass().getSimpleName()
                : text.lines().findFirst().orElse(text);
    }

    private static Throwable rootCause(Throwable error) {
        Throwable rootCause = error;
        for (int depth = 0; depth < 20 && rootCause.getCause() != null; depth++) {
            rootCause = rootCause.getCause();
        }
        return rootCause;
    }

    private static <T extends Throwable> Optional<T> findCause(Throwable error, Class<T> type) {
        Throwable current = error;
        for (int depth = 0; depth < 20 && current != null; depth++) {
            if (type.isInstance(current)) {
                return Optional.of(type.cast(current));
            }
            current = current.getCause();
        }
        return Optional.empty();
    }
}
