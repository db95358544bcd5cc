package io.quorate.base.concurrent;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs tasks in order on a shared FIFO executor. It submits only a few tasks at a time, so that other work on that
 * executor never waits behind a long backlog of these tasks.
 */
public final class YieldingExecutor implements Executor {
    private static final int BATCH_SIZE = 8;

    private final Executor sharedExecutor;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger pendingCount = new AtomicInteger();

    public YieldingExecutor(Executor sharedExecutor) {
        this.sharedExecutor = sharedExecutor;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (pendingCount.getAndIncrement() == 0) {
            sharedExecutor.execute(this::runBatch);
        }
    }

    private void runBatch() {
        int batchSize = Math.min(BATCH_SIZE, pendingCount.get());
        int startedCount = 0;
        try {
            while (startedCount < batchSize) {
                startedCount++;
                tasks.remove().run();
            }
        } finally {
            if (pendingCount.addAndGet(-startedCount) > 0) {
                sharedExecutor.execute(this::runBatch);
            }
        }
    }
}
