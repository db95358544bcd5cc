package io.quorate.base.concurrent;

import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Runs tasks one at a time and in order, so that they can share state without locks. Tasks must not block. If a task
 * throws a {@link RuntimeException}, the exception is logged and the next task runs.
 */
public interface Mailbox extends Executor {

    /** Queues the task. Any thread may call this. */
    @Override
    void execute(Runnable task);

    /**
     * Runs the task after the delay, and cancels the pending task that has an equal key. Only this mailbox's tasks may
     * call this.
     */
    void schedule(Object key, Duration delay, Runnable task);

    /** Runs the task with a fixed delay before the first run and between runs. Any thread may call this. */
    void repeat(Duration interval, Runnable task);

    /** Creates a mailbox that stops when this mailbox stops. Only this mailbox's tasks may call this. */
    Mailbox child(String name);

    /** Cancels the timers and drops all later tasks. Any thread may call this. */
    void stop();
}
