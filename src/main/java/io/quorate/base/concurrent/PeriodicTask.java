package io.quorate.base.concurrent;

import akka.actor.typed.ActorSystem;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Schedules recurring tasks. A failed run is logged, because an uncaught exception would cancel all later runs. */
public final class PeriodicTask {

    private PeriodicTask() {}

    /**
     * Runs the task with a fixed delay before the first run and between runs.
     *
     * @param failureMessage logged if the task throws
     * @param task must not block
     */
    public static void schedule(Duration delay, ActorSystem<?> system, String failureMessage, Runnable task) {
        system.scheduler()
                .scheduleWithFixedDelay(
                        delay, delay, () -> runLoggingFailure(system, failureMessage, task), system.executionContext());
    }

    /** A scheduler on its own daemon thread, on which a cancelled task frees its memory at once. */
    public static ScheduledThreadPoolExecutor newDaemonScheduler(String name) {
        ScheduledThreadPoolExecutor scheduler = new ScheduledThreadPoolExecutor(1, work -> {
            Thread thread = new Thread(work, name);
            thread.setDaemon(true);
            return thread;
        });
        scheduler.setRemoveOnCancelPolicy(true);
        return scheduler;
    }

    /** Accepts no further tasks, and waits for those that have begun or are due. Returns false if they did not end in time. */
    public static boolean shutDownAndWait(ExecutorService executor, Duration timeout) {
        executor.shutdown();
        try {
            return executor.awaitTermination(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static void runLoggingFailure(ActorSystem<?> system, String failureMessage, Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            system.log().warn(failureMessage, e);
        }
    }
}
