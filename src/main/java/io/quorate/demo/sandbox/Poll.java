package io.quorate.demo.sandbox;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Polls for a condition of an external process, which offers no notification. */
final class Poll {

    private static final long PAUSE_NANOS = Duration.ofMillis(15).toNanos();

    private Poll() {}

    /** Polls until the condition is true. Returns false on timeout or interruption. */
    static boolean until(Duration timeout, BooleanSupplier condition) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline || Thread.currentThread().isInterrupted()) {
                return false;
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        return true;
    }
}
