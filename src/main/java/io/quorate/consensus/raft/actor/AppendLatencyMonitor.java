package io.quorate.consensus.raft.actor;

import java.time.Duration;
import java.util.Optional;

/**
 * Measures how long appends to the Raft log take. Every commit waits for an append, so a slow disk is reported with one
 * warning per slow period. A slow period starts with a slow append and ends after a minute without a slow append.
 * Not thread-safe.
 */
final class AppendLatencyMonitor {

    /** A log message that announces the start or end of a slow period. */
    record Notice(boolean isSlow, String message) {}

    /** An append that takes this long counts as slow. This is several hundred times the latency of a suitable disk. */
    static final Duration SLOW_THRESHOLD = Duration.ofMillis(500);

    private static final Duration SLOW_PERIOD_ENDS_AFTER = Duration.ofMinutes(1);

    private DiskLatency latency = DiskLatency.UNKNOWN;
    private boolean isAppending;
    private long startedAt;
    private long lastSlowAt;
    private long slowAppendsInPeriod;
    private Duration slowestInPeriod = Duration.ZERO;

    DiskLatency latency() {
        return latency;
    }

    void begin(long nowNanos) {
        isAppending = true;
        startedAt = nowNanos;
    }

    /** Records that the current append is on disk. */
    Optional<Notice> finish(long nowNanos) {
        if (!isAppending) {
            return Optional.empty();
        }
        isAppending = false;
        Duration duration = Duration.ofNanos(nowNanos - startedAt);
        boolean isSlow = duration.compareTo(SLOW_THRESHOLD) >= 0;
        latency = new DiskLatency(
                Optional.of(duration), latency.slowAppends() + (isSlow ? 1 : 0), latency.slowestAppend());
        if (!isSlow) {
            return Optional.empty();
        }
        slowAppendsInPeriod++;
        return recordSlow(nowNanos, duration, "took");
    }

    /** Call periodically to detect an append that hangs, and the end of a slow period. */
    Optional<Notice> check(long nowNanos) {
        if (isAppending && nowNanos - startedAt >= SLOW_THRESHOLD.toNanos()) {
            return recordSlow(nowNanos, Duration.ofNanos(nowNanos - startedAt), "has taken");
        }
        if (latency.slowestAppend().isPresent() && nowNanos - lastSlowAt >= SLOW_PERIOD_ENDS_AFTER.toNanos()) {
            String message = "Appending to the Raft log is no longer slow: " + slowAppendsInPeriod
                    + (slowAppendsInPeriod == 1 ? " append took " : " appends took ") + SLOW_THRESHOLD.toMillis()
                    + " ms or more, the slowest " + slowestInPeriod.toMillis() + " ms";
            latency = new DiskLatency(latency.lastAppend(), latency.slowAppends(), Optional.empty());
            slowAppendsInPeriod = 0;
            slowestInPeriod = Duration.ZERO;
            return Optional.of(new Notice(false, message));
        }
        return Optional.empty();
    }

    private Optional<Notice> recordSlow(long nowNanos, Duration duration, String verb) {
        boolean isFirst = latency.slowestAppend().isEmpty();
        lastSlowAt = nowNanos;
        slowestInPeriod = slowestInPeriod.compareTo(duration) < 0 ? duration : slowestInPeriod;
        latency = new DiskLatency(latency.lastAppend(), latency.slowAppends(), Optional.of(slowestInPeriod));
        return isFirst
                ? Optional.of(new Notice(
                        true,
                        "Appending to the Raft log " + verb + " " + duration.toMillis() + " ms (threshold "
                                + SLOW_THRESHOLD.toMillis()
                                + " ms): the disk or database is too slow, or the process was paused. Writes are"
                                + " delayed, and a leader may lose leadership"))
                : Optional.empty();
    }
}
