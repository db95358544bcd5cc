package io.quorate.model;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.Supplier;

/**
 * Converts between the node's clock ({@code NodeClock}), which never jumps, and the wall clock. The two agree until the
 * wall clock is set or jumps.
 *
 * <p>All instants in memory and in the replicated state are on the node's clock. Convert them only to display them or
 * to accept a calendar time from a user. No decision may depend on a converted instant.
 */
public final class WallTime {

    /** Instants outside these two limits stand for "never" or "forever", and are not converted. */
    private static final Instant EARLIEST_CONVERTED = Instant.parse("1971-01-01T00:00:00Z");

    private static final Instant LATEST_CONVERTED = Instant.parse("9000-01-01T00:00:00Z");

    private static volatile Supplier<Duration> offset = () -> Duration.ZERO;

    private WallTime() {}

    /** @param wallClockOffset how far the wall clock is ahead of the node's clock */
    public static void setOffsetSupplier(Supplier<Duration> wallClockOffset) {
        offset = wallClockOffset;
    }

    public static Instant of(Instant nodeTime) {
        return shifted(nodeTime, offset.get());
    }

    public static Instant toNodeTime(Instant wallTime) {
        return shifted(wallTime, offset.get().negated());
    }

    /** Formats the instant as wall-clock time for messages, for example {@code 2026-03-01T10:20:30.123Z}. */
    public static String text(Instant nodeTime) {
        return of(nodeTime).truncatedTo(ChronoUnit.MILLIS).toString();
    }

    private static Instant shifted(Instant instant, Duration amount) {
        return amount.isZero() || instant.isBefore(EARLIEST_CONVERTED) || instant.isAfter(LATEST_CONVERTED)
                ? instant
                : instant.plus(amount);
    }
}
