package io.quorate.base.concurrent;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A bounded thread pool that starts a thread only when no existing thread is idle. The JDK's fixed pool instead starts
 * a new thread for each task until it is full, even if tasks arrive one at a time.
 */
final class ElasticPool extends ThreadPoolExecutor {
    private final int maxThreads;
    private final Queue<Runnable> queuedTasks = new ArrayDeque<>();
    private int busyThreads;

    ElasticPool(int maxThreads, ThreadFactory threadFactory) {
        super(0, Integer.MAX_VALUE, 20, TimeUnit.SECONDS, new SynchronousQueue<>(), threadFactory);
        this.maxThreads = maxThreads;
    }

    @Override
    public void execute(Runnable task) {
        synchronized (queuedTasks) {
            if (busyThreads >= maxThreads && !isShutdown()) {
                queuedTasks.add(task);
                return;
            }
            busyThreads++;
        }
        try {
            super.execute(() -> drain(task));
        } catch (RuntimeException | OutOfMemoryError startFailure) {
            synchronized (queuedTasks) {
                busyThreads--;
            }
            throw startFailure;
        }
    }

    private void drain(Runnable firstTask) {
        Thread currentThread = Thread.currentThread();
        for (Runnable task = firstTask; task != null; task = nextTask()) {
            try {
                task.run();
            } catch (Throwable failure) {
                currentThread.getUncaughtExceptionHandler().uncaughtException(currentThread, failure);
            }
            // Clear any interrupt that was meant for the finished task.
            Thread.interrupted();
        }
    }

    private @Nullable Runnable nextTask() {
        synchronized (queuedTasks) {
            if (queuedTasks.isEmpty()) {
                busyThreads--;
            }
            return queuedTasks.poll();
        }
    }
}
