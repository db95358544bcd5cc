package io.quorate.model;

import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The last error of a replication thread.
 *
 * @param number server error number; 0 means no error
 * @param message empty when there is no error. For the I/O thread, the server's text; for the SQL thread, a summary
 *     without row values
 */
public record ReplicationError(int number, String message) {

    public static final ReplicationError NONE = new ReplicationError(0, "");

    private static final int ACCESS_DENIED = 1045;

    private static final Pattern RETRY_TIME = Pattern.compile("retry-time: (\\d{1,9}) ");

    /** Linux's ETIMEDOUT and EINPROGRESS, which the server appends to a connection error. */
    private static final Pattern CONNECT_TIMEOUT = Pattern.compile("\\(11[05][) ]");

    public boolean isPresent() {
        return number != 0 || !message.isEmpty();
    }

    /**
     * Whether an I/O thread's error means that it cannot reach its source. Error numbers are used because the texts
     * differ between versions: 2002 and 2003 (refused), 2005 (unknown host), 2006, 2013 and 2055 (lost), 2026 (TLS),
     * and 1158 to 1161 (network read or write).
     */
    public boolean isLostConnection() {
        return switch (number) {
            case 2002, 2003, 2005, 2006, 2013, 2026, 2055, 1158, 1159, 1160, 1161 -> true;
            default -> false;
        };
    }

    /** Whether the last connection attempt got no answer, which says nothing about the source's process. */
    public boolean isConnectTimeout() {
        return isLostConnection() && CONNECT_TIMEOUT.matcher(message).find();
    }

    /** Whether the source has rejected the I/O thread's user or password. */
    public boolean isAccessDenied() {
        return number == ACCESS_DENIED;
    }

    /** Whether the source has refused to send its binary log from the position that the I/O thread asked for. */
    public boolean isPositionRejected() {
        return number == 1236 || number == 13114;
    }

    /** The pause between connection attempts, which MariaDB and older MySQL versions state in a connection error. */
    public Optional<Duration> retryInterval() {
        Matcher time = RETRY_TIME.matcher(message);
        return time.find() ? Optional.of(Duration.ofSeconds(Long.parseLong(time.group(1)))) : Optional.empty();
    }

    /** A lock wait timeout or a deadlock. The server has rolled the transaction back, so a restart repeats it. */
    public boolean isLockConflict() {
        return number == 1205 || number == 1213;
    }

    @Override
    public String toString() {
        return isPresent() ? number + ": " + message : "none";
    }
}
