package io.quorate.sim;

import io.quorate.base.concurrent.Tasks;
import java.time.Duration;
import java.time.Instant;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** The tasks of one simulated process, from its start to its crash. */
public final class SimTasks implements Tasks {

    /** The maximum random delay of a thread's start or wake-up. The seed thus decides the order of concurrent tasks. */
    private static final long MAX_JITTER_NANOS = 200_000;

    private final EventLoop loop;
    private final String name;
    private final boolean isInline;
    private final RandomGenerator random;
    private boolean isCrashed;
    private long pausedAt;
    private long pausedUntil;

    /** @param isInline true if the tasks never block, and can therefore run without a thread of their own */
    SimTasks(EventLoop loop, String name, boolean isInline) {
        this.loop = loop;
        this.name = name;
        this.isInline = isInline;
        this.random = new SplittableRandom(loop.seedFor(name.hashCode()) + loop.now());
    }

    @Override
    public Instant instant() {
        return EventLoop.START.plusNanos(loop.now());
    }

    @Override
    public long nanoTime() {
        return loop.now();
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public void sleep(Duration duration) {
        loop.block(this, null, toCappedNanos(duration) + jitterNanos());
    }

    @Override
    public void execute(Runnable task) {
        schedule(Duration.ZERO, task);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        if (isInline) {
            after(delay, task);
        } else {
            loop.start(this, toCappedNanos(delay) + jitterNanos(), task);
        }
    }

    @Override
    public boolean waitFor(CompletionStage<?> stage, Duration limit) {
        CompletableFuture<?> future = stage.toCompletableFuture();
        if (!future.isDone()) {
            loop.block(this, future, toCappedNanos(limit));
        }
        return future.isDone();
    }

    /** Reports an exception thrown by the work even if the result is never read. */
    @Override
    public <T> CompletableFuture<T> fork(Supplier<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        execute(() -> {
            try {
                result.complete(work.get());
            } catch (RuntimeException e) {
                if (LogCapture.isDefect(e)) {
                    throw e;
                }
                result.completeExceptionally(e instanceof CompletionException ? e : new CompletionException(e));
            }
        });
        return result;
    }

    /** Runs an action that does not block, without a thread of its own. */
    EventLoop.Event after(Duration delay, Runnable action) {
        return loop.scheduleInline(this, toCappedNanos(delay), action);
    }

    /** Like {@link #after}, but repeats at the interval. */
    void every(Duration interval, Runnable action) {
        after(interval.plusNanos(jitterNanos()), () -> {
            every(interval, action);
            action.run();
        });
    }

    /** Drops the timers of this process, and unwinds its tasks with an {@link Error}. */
    public void crash() {
        isCrashed = true;
        pausedUntil = Math.min(pausedUntil, loop.now());
        loop.unwind(this);
    }

    boolean isCrashed() {
        return isCrashed;
    }

    /** Pauses the process as a long garbage collection would. The running task continues until it blocks. */
    void pause(Duration duration) {
        // A step that spans two pauses began before the first.
        boolean continuesPause = pausedUntil > 0
                && loop.now() - pausedUntil < Duration.ofMillis(10).toNanos();
        pausedAt = continuesPause ? pausedAt : loop.now();
        pausedUntil = Math.max(pausedUntil, loop.now() + duration.toNanos());
    }

    boolean isPaused() {
        return pausedUntil > loop.now();
    }

    long pausedAt() {
        return pausedAt;
    }

    long pausedUntil() {
        return pausedUntil;
    }

    long jitterNanos() {
        return isInline ? 0 : loop.randomLong(name.hashCode(), 0, MAX_JITTER_NANOS);
    }

    private static long toCappedNanos(Duration duration) {
        return duration.compareTo(NO_LIMIT) < 0 ? duration.toNanos() : NO_LIMIT.toNanos();
    }

    @Override
    public String toString() {
        return name;
    }
}
