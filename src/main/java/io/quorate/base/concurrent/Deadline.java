package io.quorate.base.concurrent;

import java.time.Duration;
import java.util.function.LongSupplier;

/** A time limit on the monotonic clock. Created by {@link Tasks#deadline}. */
public final class Deadline {

    private final LongSupplier nanoTime;
    private final long startNanos;
    private final Duration limit;

    Deadline(LongSupplier nanoTime, Duration limit) {
        this.nanoTime = nanoTime;
        this.startNanos = nanoTime.getAsLong();
        this.limit = limit;
    }

    public Duration elapsed() {
        return Duration.ofNanos(nanoTime.getAsLong() - startNanos);
    }

    /** Never negative. */
    public Duration remaining() {
        Duration remaining = limit.minus(elapsed());
        return remaining.isNegative() ? Duration.ZERO : remaining;
    }

    public boolean isExpired() {
        return remaining().isZero();
    }

    public Duration limit() {
        return limit;
    }
}
