package io.quorate.concurrent;

import akka.actor.typed.ActorSystem;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/** Work that is done again and again. A round that fails is told in the log; to a scheduler it would be the last one. */
public final class PeriodicTask {

    private PeriodicTask() {}

    /**
     * The first round comes after one pause, each next one that long after the end of the one before.
     *
     * @param failure the sentence for the log
     * @param round must not block
     */
    public static void each(Duration pause, ActorSystem<?> system, String failure, Runnable round) {
        system.scheduler()
                .scheduleWithFixedDelay(pause, pause, () -> guarded(system, failure, round), system.executionContext());
    }

    /** A scheduler on its own daemon thread, for work that blocks. */
    public static ScheduledExecutorService onOwnThread(String name) {
        return Executors.newSingleThreadScheduledExecutor(work -> {
            Thread thread = new Thread(work, name);
            thread.setDaemon(true);
            return thread;
        });
    }

    private static void guarded(ActorSystem<?> system, String failure, Runnable round) {
        try {
            round.run();
        } catch (RuntimeException e) {
            system.log().warn(failure, e);
        }
    }
}
