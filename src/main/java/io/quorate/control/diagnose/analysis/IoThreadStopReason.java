package io.quorate.control.diagnose.analysis;

import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Why a replica's I/O thread is stopped. The connection error alone does not show why: the error remains both when the
 * thread has used up its retries and when an operator stops the thread.
 */
public enum IoThreadStopReason {
    /** The thread runs or is connecting, or has stopped without a connection error. */
    NOT_APPLICABLE,
    /** The error message shows that the thread has used up its connection attempts. */
    RETRIES_EXHAUSTED,
    /**
     * The error message has no attempt count (MariaDB, older MySQL). The SQL thread was not stopped manually, so the
     * I/O thread probably gave up.
     */
    RETRIES_PROBABLY_EXHAUSTED,
    /** An operator stopped the thread: the thread had attempts left, or the SQL thread was stopped as well. */
    STOPPED_BY_OPERATOR;

    private static final Pattern ATTEMPT_COUNT_PATTERN = Pattern.compile("attempt (\\d{1,18})/(\\d{1,18})");

    public static IoThreadStopReason of(ReplicationChannel channel) {
        if (channel.ioThread() != ThreadState.STOPPED || !channel.ioError().isLostConnection()) {
            return NOT_APPLICABLE;
        }
        return ofFailedConnection(channel);
    }

    /** Like {@link #of}, for a stopped I/O thread with any error, such as a login that the source refused. */
    public static IoThreadStopReason ofFailedConnection(ReplicationChannel channel) {
        Matcher attempt = ATTEMPT_COUNT_PATTERN.matcher(channel.ioError().message());
        if (attempt.find()) {
            return Long.parseLong(attempt.group(1)) == Long.parseLong(attempt.group(2))
                    ? RETRIES_EXHAUSTED
                    : STOPPED_BY_OPERATOR;
        }
        return channel.sqlThread().isRunning() || channel.sqlError().isPresent()
                ? RETRIES_PROBABLY_EXHAUSTED
                : STOPPED_BY_OPERATOR;
    }

    /** Whether the thread may be started to learn if its source answers. */
    public boolean mayBeRestarted() {
        return this == RETRIES_EXHAUSTED || this == RETRIES_PROBABLY_EXHAUSTED;
    }
}
