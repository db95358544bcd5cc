package io.quorate.health.findings;

import java.time.Duration;
import java.time.Instant;

/** Decides when the next background report of findings is due. Thread-safe. */
final class ReportSchedule {

    // A report visits every server, so a larger fleet gets fewer background reports.
    private static final long MILLIS_PER_SERVER = 10;
    private static final long MIN_INTERVAL_MILLIS = 2_000;
    private static final long MAX_INTERVAL_MILLIS = 10_000;

    /** The recoveries of a large outage need the CPU time more. The first interval begins with the outage. */
    private static final long LARGE_OUTAGE_INTERVAL_MILLIS = 30_000;

    // A slow report shows that the node is short of CPU time, which the probes need more.
    private static final int PAUSE_PER_REPORT_TIME = 20;
    private static final long MAX_PAUSE_MILLIS = 60_000;

    private volatile Instant lastStart = Instant.MIN;
    private volatile long pauseMillis;
    private volatile Instant lastCheckWithoutOutage = Instant.MIN;

    /** Returns the seconds since the previous report began. */
    long recordStart(Instant now) {
        long seconds = now.getEpochSecond() - lastStart.getEpochSecond();
        lastStart = now;
        return seconds;
    }

    void recordDuration(Duration duration) {
        pauseMillis = Math.min(PAUSE_PER_REPORT_TIME * duration.toMillis(), MAX_PAUSE_MILLIS);
    }

    boolean isDue(int serverCount, boolean isLargeOutage, Instant now) {
        if (!isLargeOutage) {
            lastCheckWithoutOutage = now;
        } else if (now.minusMillis(LARGE_OUTAGE_INTERVAL_MILLIS).isBefore(lastCheckWithoutOutage)) {
            return false;
        }
        long intervalMillis = isLargeOutage
                ? LARGE_OUTAGE_INTERVAL_MILLIS
                : Math.max(MIN_INTERVAL_MILLIS, Math.min(serverCount * MILLIS_PER_SERVER, MAX_INTERVAL_MILLIS));
        return lastStart.isBefore(now.minusMillis(Math.max(intervalMillis, pauseMillis)));
    }

    /** Whether the last report is at most two seconds old. */
    boolean hasRecentReport(Instant now) {
        return !lastStart.isBefore(now.minusMillis(MIN_INTERVAL_MILLIS));
    }
}
