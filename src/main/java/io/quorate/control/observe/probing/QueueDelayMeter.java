package io.quorate.control.observe.probing;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Measures how long work waits inside this node before it runs. Submits an empty task to the executors that probes use,
 * and measures the delay until the task runs. At most one such task is pending. Thread-safe.
 */
public final class QueueDelayMeter {
    private final Executor executor;
    private final LongSupplier nanoTime;
    private long submittedAtNanos;
    private long lastDelayNanos;
    private boolean isInFlight;

    public QueueDelayMeter(Executor executor, LongSupplier nanoTime) {
        this.executor = executor;
        this.nanoTime = nanoTime;
    }

    /** The last task's delay, or the current task's delay so far if that is longer. */
    public synchronized Duration measure() {
        if (!isInFlight) {
            isInFlight = true;
            submittedAtNanos = nanoTime.getAsLong();
            executor.execute(this::onTaskRun);
        }
        return Duration.ofNanos(Math.max(lastDelayNanos, nanoTime.getAsLong() - submittedAtNanos));
    }

    private synchronized void onTaskRun() {
        lastDelayNanos = nanoTime.getAsLong() - submittedAtNanos;
        isInFlight = false;
    }
}
