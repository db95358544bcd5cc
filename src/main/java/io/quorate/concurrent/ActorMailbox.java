package io.quorate.concurrent;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A {@code Mailbox} implemented as an Akka actor that receives each task as a message. */
public final class ActorMailbox implements Mailbox {

    private final ActorRef<Runnable> actor;

    // Only the actor accesses these fields.
    private @Nullable ActorContext<Runnable> context;
    private @Nullable TimerScheduler<Runnable> timers;
    private boolean isStopped;
    private long childCount;

    private ActorMailbox(Function<Behavior<Runnable>, ActorRef<Runnable>> spawn) {
        this.actor = spawn.apply(Behaviors.supervise(Behaviors.<Runnable>setup(
                        actorContext -> Behaviors.withTimers(timerScheduler -> receive(actorContext, timerScheduler))))
                .onFailure(SupervisorStrategy.resume()));
    }

    /** @param spawn starts an actor with the given behavior */
    public static Mailbox start(Function<Behavior<Runnable>, ActorRef<Runnable>> spawn) {
        return new ActorMailbox(spawn);
    }

    private Behavior<Runnable> receive(ActorContext<Runnable> context, TimerScheduler<Runnable> timers) {
        this.context = context;
        this.timers = timers;
        return Behaviors.receiveMessage(task -> {
            task.run();
            return isStopped ? Behaviors.stopped() : Behaviors.same();
        });
    }

    @Override
    public void execute(Runnable task) {
        actor.tell(task);
    }

    @Override
    public void schedule(Object key, Duration delay, Runnable task) {
        Objects.requireNonNull(timers).startSingleTimer(key, task, delay);
    }

    @Override
    public void repeat(Duration interval, Runnable task) {
        execute(() -> Objects.requireNonNull(timers).startTimerWithFixedDelay(new Object(), task, interval));
    }

    /**
     * Appends a unique number to the actor's name, because an earlier child of the same name keeps that name until it
     * has fully stopped.
     */
    @Override
    public Mailbox child(String name) {
        String actorName = URLEncoder.encode(name, StandardCharsets.UTF_8) + "-" + ++childCount;
        return start(behavior ->
                Objects.requireNonNull(context).spawn(behavior, actorName, DispatcherSelector.sameAsParent()));
    }

    @Override
    public void stop() {
        execute(() -> isStopped = true);
    }
}
