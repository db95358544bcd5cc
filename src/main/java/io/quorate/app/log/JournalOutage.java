package io.quorate.app.log;

import java.time.Duration;

/**
 * Tracks how long the journal's database has been unwritable. Time during which the process was paused does not count,
 * because no check ran. Not thread-safe.
 */
final class JournalOutage {

    enum Action {
        WAIT,
        /** Returned once per outage. */
        TRANSFER_LEADERSHIP,
        STOP_NODE
    }

    /**
     * Leadership is transferred after a sixth of the timeout. The ratio is that of orchestrator, which steps down after
     * 5 s and exits after 30 s.
     */
    private static final int TRANSFER_TIMEOUT_DIVISOR = 6;

    private final long timeoutNanos;
    private final long pauseThresholdNanos;
    private long lastSuccessNanos;
    private long lastCheckNanos;
    private boolean hasTransferred;

    /** @param interval the time between checks; a gap of more than three intervals counts as a pause of the process */
    JournalOutage(Duration timeout, Duration interval, long nowNanos) {
        this.timeoutNanos = timeout.toNanos();
        this.pauseThresholdNanos = interval.multipliedBy(3).toNanos();
        this.lastSuccessNanos = nowNanos;
        this.lastCheckNanos = nowNanos;
    }

    void recordSuccess(long nowNanos) {
        lastSuccessNanos = nowNanos;
        hasTransferred = false;
    }

    /** Call once per interval. */
    Action check(long nowNanos) {
        long sinceLastCheck = nowNanos - lastCheckNanos;
        lastCheckNanos = nowNanos;
        if (sinceLastCheck > pauseThresholdNanos) {
            lastSuccessNanos += sinceLastCheck;
        }
        long outageNanos = nowNanos - lastSuccessNanos;
        if (outageNanos >= timeoutNanos) {
            return Action.STOP_NODE;
        }
        if (outageNanos >= timeoutNanos / TRANSFER_TIMEOUT_DIVISOR && !hasTransferred) {
            hasTransferred = true;
            return Action.TRANSFER_LEADERSHIP;
        }
        return Action.WAIT;
    }
}
