package io.quorate.mysql.sql;

import java.time.Duration;

/** The time by which a call must have ended. */
public final class Deadline {

    private final long at;
    private final Duration limit;

    private Deadline(Duration limit) {
        this.limit = limit;
        this.at = System.nanoTime() + limit.toNanos();
    }

    public static Deadline in(Duration limit) {
        return new Deadline(limit);
    }

    /** Never negative. */
    public Duration remaining() {
        return Duration.ofNanos(Math.max(0, at - System.nanoTime()));
    }

    public boolean isOver() {
        return remaining().isZero();
    }

    /** The duration with which this deadline was created. */
    public Duration limit() {
        return limit;
    }

    public static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }
}
