package io.quorate.model;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.function.LongSupplier;

/**
 * A clock that reads the wall clock once and then advances with the monotonic clock. A later jump of the wall clock
 * therefore affects neither the order of instants nor any duration. {@link WallTime} converts this clock's instants for
 * display. Thread-safe.
 */
public final class NodeClock implements InstantSource {

    /**
     * Smaller changes of the wall clock's offset from this clock are ignored, so that a displayed time does not vary
     * between requests.
     */
    private static final Duration MIN_OFFSET_CHANGE = Duration.ofSeconds(1);

    /** If reading both clocks takes longer than this, the thread was probably paused, so they are read again. */
    private static final long MAX_COMPARISON_NANOS = 200_000;

    private static final int MAX_COMPARISONS = 20;

    private final InstantSource wallClock;
    private final LongSupplier nanoTime;

    /** This clock's time when {@code nanoTime} is zero. */
    private volatile Instant origin;

    private volatile Duration offset = Duration.ZERO;

    public NodeClock(InstantSource wallClock, LongSupplier nanoTime) {
        this.wallClock = wallClock;
        this.nanoTime = nanoTime;
        this.origin = wallOrigin(wallClock, nanoTime);
    }

    private static Instant wallOrigin(InstantSource wallClock, LongSupplier nanoTime) {
        for (int attempt = 1; ; attempt++) {
            long nanosBefore = nanoTime.getAsLong();
            Instant now = wallClock.instant();
            if (nanoTime.getAsLong() - nanosBefore <= MAX_COMPARISON_NANOS || attempt == MAX_COMPARISONS) {
                return now.minusNanos(nanosBefore);
            }
        }
    }

    @Override
    public Instant instant() {
        Instant now = origin.plusNanos(nanoTime.getAsLong());
        // Truncates to microseconds at a fraction of the cost of truncatedTo.
        return Instant.ofEpochSecond(now.getEpochSecond(), now.getNano() - now.getNano() % 1000);
    }

    /** How far the wall clock is ahead of this clock; negative if it is behind. */
    public Duration wallClockOffset() {
        if (isSignificantChange(Duration.between(instant(), wallClock.instant()).minus(offset))) {
            Duration exactOffset = Duration.between(origin, wallOrigin(wallClock, nanoTime));
            if (isSignificantChange(exactOffset.minus(offset))) {
                offset = isSignificantChange(exactOffset) ? exactOffset.truncatedTo(ChronoUnit.MILLIS) : Duration.ZERO;
            }
        }
        return offset;
    }

    private static boolean isSignificantChange(Duration difference) {
        return difference.abs().compareTo(MIN_OFFSET_CHANGE) >= 0;
    }

    /**
     * Shifts this clock by the given amount. Allowed only while no node runs in this process, because the instants that
     * a node keeps in memory would not be shifted.
     */
    public void shift(Duration amount) {
        origin = origin.plus(amount);
    }
}
