package io.quorate.base.concurrent;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A {@code Mailbox} implemented as an Akka actor that receives each task as a message. */
public final class ActorMailbox implements Mailbox {

    private final ActorRef<Runnable> actor;

    // Only the actor accesses these fields.
    private @Nullable ActorContext<Runnable> context;
    private final Map<Object, ActorTimer> timers = new HashMap<>();
    private boolean isStopped;
    private long childCount;

    private ActorMailbox(Function<Behavior<Runnable>, ActorRef<Runnable>> spawn) {
        this.actor = spawn.apply(
                Behaviors.supervise(Behaviors.<Runnable>setup(this::receive)).onFailure(SupervisorStrategy.resume()));
    }

    /** @param spawn starts an actor with the given behavior */
    public static Mailbox start(Function<Behavior<Runnable>, ActorRef<Runnable>> spawn) {
        return new ActorMailbox(spawn);
    }

    private Behavior<Runnable> receive(ActorContext<Runnable> context) {
        this.context = context;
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
        ActorTimer timer = timers.get(key);
        if (timer == null) {
            timers.values().removeIf(ActorTimer::isIdle);
            timer = newTimer();
            timers.put(key, timer);
        }
        timer.start(delay, task);
    }

    @Override
    public void repeat(Duration interval, Runnable task) {
        execute(() -> repeat(newTimer(), interval, task));
    }

    private static void repeat(ActorTimer timer, Duration interval, Runnable task) {
        timer.start(interval, () -> {
            try {
                task.run();
            } finally {
                repeat(timer, interval, task);
            }
        });
    }

    private ActorTimer newTimer() {
        return new ActorTimer(Objects.requireNonNull(context).getSystem(), actor::tell);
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
