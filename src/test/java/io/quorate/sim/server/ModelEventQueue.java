package io.quorate.sim.server;

import io.quorate.base.concurrent.Tasks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * The future events of the model (the simulated servers and network), and the calls that wait for them. Events
 * run lazily, when a caller next reads or changes the model. A timer is needed only while a call waits.
 */
final class ModelEventQueue {

    private record Event(long dueAtNanos, long sequence, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return dueAtNanos != other.dueAtNanos
                    ? Long.compare(dueAtNanos, other.dueAtNanos)
                    : Long.compare(sequence, other.sequence);
        }
    }

    private record Waiter(BooleanSupplier condition, CompletableFuture<Boolean> wakeUp) {}

    private final Tasks tasks;
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private long now;
    private long nextSequence;
    private long version;
    private long timerDueAtNanos = Long.MAX_VALUE;
    private boolean isAdvancing;

    ModelEventQueue(Tasks tasks) {
        this.tasks = tasks;
        this.now = tasks.nanoTime();
    }

    /** The time of the running event, or of the last {@link #advance}. */
    long now() {
        return now;
    }

    /** Increases whenever the model may have changed. */
    long version() {
        return version;
    }

    void scheduleAfter(long delayNanos, Runnable action) {
        events.add(new Event(now + Math.max(0, delayNanos), nextSequence++, action));
    }

    /** Runs the events that are due. Call this before reading or changing the model. */
    void advance() {
        if (isAdvancing) {
            return;
        }
        long currentNanos = tasks.nanoTime();
        long previousVersion = version;
        isAdvancing = true;
        try {
            while (!events.isEmpty() && events.element().dueAtNanos() <= currentNanos) {
                Event event = events.remove();
                now = event.dueAtNanos();
                version++;
                event.action().run();
            }
        } finally {
            isAdvancing = false;
        }
        now = currentNanos;
        if (version != previousVersion) {
            wakeWaiters();
        }
    }

    /** Applies a change that comes from outside the model. */
    void applyChange(Runnable action) {
        advance();
        action.run();
        markChanged();
    }

    void markChanged() {
        version++;
        wakeWaiters();
    }

    /** Blocks the caller until the condition holds, and returns false if the deadline comes first. */
    boolean await(Tasks caller, long deadline, BooleanSupplier condition) {
        advance();
        while (!condition.getAsBoolean()) {
            if (now >= deadline) {
                return false;
            }
            Waiter waiter = new Waiter(condition, new CompletableFuture<>());
            waiters.add(waiter);
            try {
                setTimer();
                caller.waitFor(waiter.wakeUp(), Duration.ofNanos(deadline - now));
            } finally {
                waiters.remove(waiter);
            }
            advance();
        }
        return true;
    }

    void wakeWaiters() {
        if (waiters.isEmpty() || isAdvancing) {
            return;
        }
        for (Waiter waiter : List.copyOf(waiters)) {
            if (!waiter.wakeUp().isDone() && waiter.condition().getAsBoolean()) {
                waiter.wakeUp().complete(true);
            }
        }
        setTimer();
    }

    private void setTimer() {
        if (waiters.isEmpty() || events.isEmpty() || events.element().dueAtNanos() >= timerDueAtNanos) {
            return;
        }
        long dueAtNanos = events.element().dueAtNanos();
        timerDueAtNanos = dueAtNanos;
        tasks.schedule(Duration.ofNanos(Math.max(0, dueAtNanos - tasks.nanoTime())), () -> {
            if (timerDueAtNanos == dueAtNanos) {
                timerDueAtNanos = Long.MAX_VALUE;
            }
            advance();
            setTimer();
        });
    }
}
