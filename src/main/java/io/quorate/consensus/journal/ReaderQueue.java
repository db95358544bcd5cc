package io.quorate.consensus.journal;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Limits concurrent reads to the number of read connections. Further reads wait in a queue without holding a thread, so
 * that many replays cannot starve the writer. Thread-safe.
 */
final class ReaderQueue {

    private final Executor executor;
    private final int maxConcurrent;

    /** Guarded by this. */
    private final Deque<Runnable> waitingReads = new ArrayDeque<>();

    private int runningCount;

    ReaderQueue(Executor executor, int maxConcurrent) {
        this.executor = executor;
        this.maxConcurrent = maxConcurrent;
    }

    <T> CompletableFuture<T> submit(Supplier<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Runnable task = () -> {
            try {
                WriterQueue.complete(result, work);
            } finally {
                startNext();
            }
        };
        synchronized (this) {
            if (runningCount == maxConcurrent) {
                waitingReads.add(task);
                return result;
            }
            runningCount++;
        }
        executor.execute(task);
        return result;
    }

    private void startNext() {
        Runnable task;
        synchronized (this) {
            task = waitingReads.poll();
            if (task == null) {
                runningCount--;
                return;
            }
        }
        executor.execute(task);
    }
}
