package io.quorate.adapters.mysql.connection;

import io.quorate.base.concurrent.PeriodicTask;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Cancels calls that exceed their timeout. One thread serves all calls, since cancelling takes only microseconds. */
public final class Watchdog {

    private final ScheduledThreadPoolExecutor timer;
    private final AtomicBoolean isPlaceholderTaskScheduled = new AtomicBoolean();

    public Watchdog() {
        timer = PeriodicTask.newDaemonScheduler("mysql-watchdog");
        timer.setKeepAliveTime(10, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
    }

    /** Runs {@code onTimeout} once, unless the guard is closed before the timeout. */
    Guard guard(Duration timeout, Runnable onTimeout) {
        if (isPlaceholderTaskScheduled.compareAndSet(false, true)) {
            // The timer thread is woken whenever a new task becomes the earliest one. This placeholder task is due
            // before most timeouts, which makes such wake-ups rare.
            var _ = timer.schedule(() -> isPlaceholderTaskScheduled.set(false), 1, TimeUnit.SECONDS);
        }
        AtomicBoolean fired = new AtomicBoolean();
        Future<?> timeoutTask = timer.schedule(
                () -> {
                    fired.set(true);
                    onTimeout.run();
                },
                timeout.toNanos(),
                TimeUnit.NANOSECONDS);
        return new Guard(timeoutTask, fired);
    }

    /** The scheduled timeout of one call. Closing the guard cancels the timeout. */
    record Guard(Future<?> timeoutTask, AtomicBoolean fired) implements AutoCloseable {

        boolean hasFired() {
            return fired.get();
        }

        @Override
        public void close() {
            timeoutTask.cancel(false);
        }
    }
}
