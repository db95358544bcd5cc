package io.quorate.cli.output;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Formats times and durations for people. */
public final class TimeText {

    private TimeText() {}

    /** Formats a time in UTC, such as {@code 2026-03-01 10:00:00}. */
    public static String utc(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString().replace('T', ' ').replace("Z", "");
    }

    /** Formats how long a condition has lasted, such as {@code 25 s} or {@code 3 h 5 min}. */
    public static String age(Duration age) {
        if (age.toMinutes() < 2) {
            return Math.max(0, age.toSeconds()) + " s";
        }
        if (age.toHours() < 1) {
            return age.toMinutes() + " min";
        }
        return age.toDays() < 2 ? age.toHours() + " h " + age.toMinutesPart() + " min" : age.toDays() + " days";
    }

    /** Formats a write outage as the web UI does: {@code 206 ms}, {@code 4.25 s} or {@code 3 min 53 s}. */
    public static String outage(long millis) {
        if (millis < 1_000) {
            return millis + " ms";
        }
        if (millis < 60_000) {
            return BigDecimal.valueOf(Math.round(millis / 10.0), 2) + " s";
        }
        long seconds = Math.round(millis / 1000.0);
        return seconds / 60 + " min " + seconds % 60 + " s";
    }
}
