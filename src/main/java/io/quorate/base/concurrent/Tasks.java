package io.quorate.base.concurrent;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * The only source of time, threads and randomness for recoveries and operations, so that a simulation can
 * replace all three. Callers must never sleep or wait while holding a monitor: a simulation runs only one task at a
 * time, so it would deadlock.
 */
public interface Tasks extends InstantSource, Executor {

    /** A timeout that stands for waiting forever. */
    Duration NO_LIMIT = Duration.ofNanos(Long.MAX_VALUE / 2);

    /** Like {@link System#nanoTime}. */
    long nanoTime();

    RandomGenerator random();

    void sleep(Duration duration);

    /** Runs the task on a thread of its own, where it may block. */
    @Override
    void execute(Runnable task);

    /** Like {@link #execute}, but after a delay. No thread is occupied during the delay. */
    void schedule(Duration delay, Runnable task);

    /** Like {@link #schedule}, but the task is dropped if the event completes first. */
    default void scheduleUnless(CompletionStage<?> event, Duration delay, Runnable task) {
        schedule(delay, () -> {
            if (!event.toCompletableFuture().isDone()) {
                task.run();
            }
        });
    }

    /** Returns whether the stage has completed, normally or not, within the limit. */
    boolean waitFor(CompletionStage<?> stage, Duration limit);

    default <T> CompletableFuture<T> fork(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, this);
    }

    /** Like {@link #fork}, but cancelling the result also interrupts the work, if it runs on a real thread. */
    default <T> CompletableFuture<T> forkInterruptibly(Supplier<T> work) {
        return fork(work);
    }

    /** Returns the stage's result, or throws the unchecked exception that it failed with. */
    default <T> T await(CompletionStage<T> stage) {
        if (!waitFor(stage, NO_LIMIT)) {
            throw new IllegalStateException("Internal error: a wait without a limit ended early");
        }
        return result(stage);
    }

    /** Like {@link #await(CompletionStage)}, but returns empty on timeout. The work itself continues. */
    default <T> Optional<T> await(CompletionStage<T> stage, Duration limit) {
        return waitFor(stage, limit) ? Optional.of(result(stage)) : Optional.empty();
    }

    /**
     * Applies the function to all items in parallel, and returns the results in the order of the items. The calling
     * thread processes some of the items itself.
     */
    default <T, R> List<R> inParallel(Collection<T> items, Function<T, R> work) {
        return inParallel(items, Integer.MAX_VALUE, work);
    }

    /**
     * Applies the function to at most {@code maxConcurrency} items at a time, starting them in order. If the function
     * throws, the exception is rethrown after the other threads have finished.
     */
    default <T, R> List<R> inParallel(Collection<T> items, int maxConcurrency, Function<T, R> work) {
        List<T> itemList = List.copyOf(items);
        AtomicReferenceArray<R> results = new AtomicReferenceArray<>(itemList.size());
        AtomicInteger nextIndex = new AtomicInteger();
        Runnable worker = () -> {
            for (int i = nextIndex.getAndIncrement(); i < itemList.size(); i = nextIndex.getAndIncrement()) {
                results.set(i, work.apply(itemList.get(i)));
            }
        };
        List<CompletableFuture<Void>> otherWorkers = new ArrayList<>();
        for (int i = 1; i < Math.min(maxConcurrency, itemList.size()); i++) {
            otherWorkers.add(CompletableFuture.runAsync(worker, this));
        }
        CompletableFuture<Void> otherWorkersDone =
                CompletableFuture.allOf(otherWorkers.toArray(CompletableFuture[]::new));
        try {
            worker.run();
        } catch (RuntimeException e) {
            waitFor(otherWorkersDone, NO_LIMIT);
            throw e;
        }
        await(otherWorkersDone);
        return IntStream.range(0, itemList.size()).mapToObj(results::get).toList();
    }

    /** A time limit that starts now. */
    default Deadline deadline(Duration limit) {
        return new Deadline(this::nanoTime, limit);
    }

    private static <T> T result(CompletionStage<T> completedStage) {
        try {
            return completedStage.toCompletableFuture().join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            if (e.getCause() instanceof Error cause) {
                throw cause;
            }
            throw e;
        }
    }
}
