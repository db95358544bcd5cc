package io.quorate.base.concurrent;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.ActorContext;
import java.time.Duration;
import java.util.concurrent.Executor;

/** A scheduler whose mailboxes are children of one actor. */
public final class ActorScheduler implements Scheduler {

    private final ActorContext<?> parent;
    private final ActorSystem<?> system;
    private final DispatcherSelector dispatcher;
    private final Executor deferredExecutor;

    /** @param dispatcher runs the mailboxes and the deferred tasks */
    public ActorScheduler(ActorContext<?> parent, DispatcherSelector dispatcher) {
        this.parent = parent;
        this.system = parent.getSystem();
        this.dispatcher = dispatcher;
        this.deferredExecutor = new YieldingExecutor(system.dispatchers().lookup(dispatcher));
    }

    @Override
    public Mailbox newMailbox(String name) {
        return ActorMailbox.start(behavior -> parent.spawn(behavior, name, dispatcher));
    }

    @Override
    public void repeat(Duration interval, String failureMessage, Runnable task) {
        PeriodicTask.schedule(interval, system, failureMessage, task);
    }

    @Override
    public void executeDeferred(Runnable task) {
        deferredExecutor.execute(task);
    }
}
