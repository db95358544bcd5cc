package io.quorate.analysis;

import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Why a replica's I/O thread is stopped. The connection error alone does not show why: the error remains both when the
 * thread has used up its retries and when an operator stops the thread.
 */
public enum StoppedReceiver {
    /** The thread runs or is connecting, or has stopped without a connection error. */
    NOT_APPLICABLE,
    /** The error message shows that the thread has used up its connection attempts. */
    GAVE_UP,
    /**
     * The error message has no attempt count (MariaDB, older MySQL). The SQL thread was not stopped manually, so the
     * I/O thread probably gave up.
     */
    MAY_HAVE_GIVEN_UP,
    /** An operator stopped the thread: the thread had attempts left, or the SQL thread was stopped as well. */
    BY_OPERATOR;

    private static final Pattern ATTEMPT = Pattern.compile("attempt (\\d{1,18})/(\\d{1,18})");

    public static StoppedReceiver of(ReplicationChannel channel) {
        if (channel.ioThread() != ThreadState.STOPPED || !channel.ioError().isLostConnection()) {
            return NOT_APPLICABLE;
        }
        Matcher attempt = ATTEMPT.matcher(channel.ioError().message());
        if (attempt.find()) {
            return Long.parseLong(attempt.group(1)) == Long.parseLong(attempt.group(2)) ? GAVE_UP : BY_OPERATOR;
        }
        return channel.sqlThread().isRunning() || channel.sqlError().isPresent() ? MAY_HAVE_GIVEN_UP : BY_OPERATOR;
    }

    /** Whether the thread may be started to learn if its source answers. */
    public boolean mayBeRestarted() {
        return this == GAVE_UP || this == MAY_HAVE_GIVEN_UP;
    }
}
