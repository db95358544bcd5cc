package io.quorate.base.concurrent;

import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Tasks on real threads and in real time. A wait that is interrupted throws {@link CancellationException}. */
public final class ThreadTasks implements Tasks {

    private static final RandomGenerator RANDOM = new SecureRandom();
    private static final ScheduledExecutorService TIMER = PeriodicTask.newDaemonScheduler("task-timer");

    private final Executor executor;
    private final InstantSource clock;

    /**
     * @param executor runs the tasks; if tasks wait for other tasks that they start, it must run each task at once
     *     instead of queueing it, or they can deadlock
     */
    public ThreadTasks(Executor executor, InstantSource clock) {
        this.executor = executor;
        this.clock = clock;
    }

    @Override
    public Instant instant() {
        return clock.instant();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public RandomGenerator random() {
        return RANDOM;
    }

    @Override
    public void sleep(Duration duration) {
        waitFor(new CompletableFuture<>(), duration);
    }

    @Override
    public void execute(Runnable task) {
        executor.execute(task);
    }

    @Override
    public <T> CompletableFuture<T> forkInterruptibly(Supplier<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        FutureTask<?> task = new FutureTask<>(() -> result.completeAsync(work, Runnable::run));
        var _ = result.whenComplete((value, failure) -> {
            if (result.isCancelled()) {
                task.cancel(/* mayInterruptIfRunning= */ true);
            }
        });
        executor.execute(task);
        return result;
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        var _ = startTimer(delay, task);
    }

    /** A dropped task wakes no thread. */
    @Override
    public void scheduleUnless(CompletionStage<?> event, Duration delay, Runnable task) {
        Future<?> timer = startTimer(delay, task);
        event.whenComplete((value, failure) -> timer.cancel(/* mayInterruptIfRunning= */ false));
    }

    private Future<?> startTimer(Duration delay, Runnable task) {
        return TIMER.schedule(() -> executor.execute(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public boolean waitFor(CompletionStage<?> stage, Duration limit) {
        CompletableFuture<?> future = stage.toCompletableFuture();
        try {
            // A virtual thread's timed wait wakes the JDK's timer thread twice.
            if (limit.equals(NO_LIMIT)) {
                future.get();
            } else {
                future.get(limit.toNanos(), TimeUnit.NANOSECONDS);
            }
            return true;
        } catch (ExecutionException | CancellationException completedExceptionally) {
            return true;
        } catch (TimeoutException timeout) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("the thread was interrupted");
        }
    }
}
