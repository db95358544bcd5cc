package io.quorate.base.concurrent;

import akka.actor.Cancellable;
import akka.actor.typed.ActorSystem;
import akka.dispatch.ExecutionContexts;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;

/**
 * A single-shot timer of one actor. A cancelled or replaced task never runs, even if it is in the mailbox already.
 * Akka's own timers promise that too, but keep twice as many objects alive and set up the logging context each time. A
 * large fleet has thousands of pending timers. Use only within the actor.
 */
public final class ActorTimer {
    private static final ExecutionContext SAME_THREAD = ExecutionContexts.fromExecutor(Runnable::run);

    private final ActorSystem<?> system;
    private final Executor actor;
    private @Nullable Expiry pending;

    /** @param actor sends a task to the actor, which must run it */
    public ActorTimer(ActorSystem<?> system, Executor actor) {
        this.system = system;
        this.actor = actor;
    }

    /** Replaces the pending task. */
    public void start(Duration delay, Runnable task) {
        cancel();
        Expiry expiry = new Expiry(task);
        pending = expiry;
        expiry.handle = system.scheduler().scheduleOnce(delay, expiry, SAME_THREAD);
    }

    boolean isIdle() {
        return pending == null;
    }

    public void cancel() {
        if (pending != null && pending.handle != null) {
            pending.handle.cancel();
        }
        pending = null;
    }

    private final class Expiry implements Runnable {
        private final Runnable task;
        private @Nullable Cancellable handle;

        Expiry(Runnable task) {
            this.task = task;
        }

        /** Runs on the scheduler's thread. */
        @Override
        public void run() {
            actor.execute(this::runUnlessCancelled);
        }

        private void runUnlessCancelled() {
            if (pending == this) {
                pending = null;
                task.run();
            }
        }
    }
}
