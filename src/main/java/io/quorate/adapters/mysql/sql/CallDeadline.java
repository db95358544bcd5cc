package io.quorate.adapters.mysql.sql;

import java.time.Duration;

/** The time by which a call must have ended. */
public final class CallDeadline {

    private final long expiryNanos;
    private final Duration limit;

    private CallDeadline(Duration limit) {
        this.limit = limit;
        this.expiryNanos = System.nanoTime() + limit.toNanos();
    }

    public static CallDeadline in(Duration limit) {
        return new CallDeadline(limit);
    }

    /** Never negative. */
    public Duration remaining() {
        return Duration.ofNanos(Math.max(0, expiryNanos - System.nanoTime()));
    }

    public boolean isExpired() {
        return remaining().isZero();
    }

    /** The duration with which this deadline was created. */
    public Duration limit() {
        return limit;
    }

    public static Duration shorter(Duration first, Duration second) {
        return first.compareTo(second) < 0 ? first : second;
    }
}
