package io.quorate.base.concurrent;

import java.time.Duration;

/** Runs the non-blocking work of monitoring and recovery. Blocking work runs on {@link Tasks}. */
public interface Scheduler {

    /** Creates a mailbox. May be called only while the node starts. */
    Mailbox newMailbox(String name);

    /**
     * Runs the task with a fixed delay before the first run and between runs.
     *
     * @param failureMessage logged if the task throws; later runs still take place
     */
    void repeat(Duration interval, String failureMessage, Runnable task);

    /** Runs the task at low priority, so that it does not delay the work already queued in mailboxes. */
    void executeDeferred(Runnable task);
}
