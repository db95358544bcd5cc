package io.quorate.base.concurrent;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import scala.Function0;
import scala.concurrent.BlockContext;
import scala.concurrent.CanAwait;
import scala.runtime.BoxedUnit;

/**
 * A thread pool that minimizes thread wake-ups. Actors and streams pass short tasks to each other, and waking a thread
 * costs more than running a short task. A task submitted from a pool thread therefore wakes no other thread, and
 * normally runs next on the submitting thread. Another thread is woken only for a task submitted from outside the pool,
 * or when a worker takes a task and more are queued.
 *
 * <p>As a result, a task may wait for its submitter to finish although another thread is idle, so tasks must be short.
 * A task that waits for a Scala future, as Akka does at startup, notifies the pool and another thread takes over. The
 * pool cannot detect other kinds of blocking.
 */
final class LowWakeupPool extends AbstractExecutorService {

    /** The pool that owns the current thread; null on a thread outside any pool. */
    private static final ThreadLocal<LowWakeupPool> CURRENT_POOL = new ThreadLocal<>();

    private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /** Used as a stack, because the most recently idle worker has the warmest CPU caches. */
    private final ConcurrentLinkedDeque<Worker> idleWorkers = new ConcurrentLinkedDeque<>();

    /** True while a woken worker has not yet polled the queue. That worker wakes the next one if more tasks remain. */
    private final AtomicBoolean isWakeupPending = new AtomicBoolean();

    private final int maxThreads;
    private final ThreadFactory threadFactory;

    /** Guarded by this. */
    private final List<Worker> workers = new ArrayList<>();

    private volatile int startedWorkerCount;
    private volatile boolean isShuttingDown;

    /** The number of blocked workers. The pool may exceed its thread limit by this number. */
    private final AtomicInteger blockedWorkerCount = new AtomicInteger();

    LowWakeupPool(int maxThreads, ThreadFactory threadFactory) {
        this.maxThreads = maxThreads;
        this.threadFactory = threadFactory;
    }

    @Override
    public void execute(Runnable task) {
        if (isShuttingDown) {
            throw new RejectedExecutionException("the thread pool has been shut down");
        }
        tasks.add(task);
        if (CURRENT_POOL.get() != this) {
            wake();
        }
        if (isShuttingDown && tasks.remove(task)) {
            throw new RejectedExecutionException("the thread pool has been shut down");
        }
    }

    /**
     * Wakes one worker unless a wake-up is already pending.
     *
     * <p>While {@code isWakeupPending} is set, other submitters do not wake a worker themselves, and a worker may
     * become idle just after this method has found none. So after a failed attempt, this method clears the flag and
     * checks again before it returns.
     */
    private void wake() {
        while (!isWakeupPending.get() && isWakeupPending.compareAndSet(false, true)) {
            boolean didWakeWorker = false;
            try {
                didWakeWorker = wakeOrStartWorker();
            } finally {
                if (!didWakeWorker) {
                    isWakeupPending.set(false);
                }
            }
            if (didWakeWorker || tasks.isEmpty() || (idleWorkers.isEmpty() && !canStartWorker())) {
                // If no worker was woken, all are busy and will poll the queue after their current task.
                return;
            }
        }
    }

    private boolean wakeOrStartWorker() {
        Worker idleWorker = idleWorkers.pollFirst();
        if (idleWorker != null) {
            idleWorker.unpark();
            return true;
        }
        return canStartWorker() && startWorker();
    }

    private boolean canStartWorker() {
        return startedWorkerCount < maxThreads + blockedWorkerCount.get() && !isShuttingDown;
    }

    private synchronized boolean startWorker() {
        if (!canStartWorker()) {
            return false;
        }
        Worker worker = new Worker();
        worker.thread.start();
        workers.add(worker);
        startedWorkerCount = workers.size();
        return true;
    }

    private <T> T runBlocking(Function0<T> blockingCall) {
        blockedWorkerCount.incrementAndGet();
        try {
            wake();
            return blockingCall.apply();
        } finally {
            blockedWorkerCount.decrementAndGet();
        }
    }

    /**
     * A pool thread. Starting a new worker counts as a wake-up, so the worker clears {@code isWakeupPending} when it
     * begins.
     */
    private final class Worker implements Runnable, BlockContext {

        private final Thread thread = threadFactory.newThread(this);
        private volatile boolean isIdle;

        @Override
        public void run() {
            CURRENT_POOL.set(LowWakeupPool.this);
            isWakeupPending.set(false);
            BlockContext.withBlockContext(this, () -> {
                work();
                return BoxedUnit.UNIT;
            });
        }

        @Override
        public <T> T blockOn(Function0<T> blockingCall, CanAwait permission) {
            return runBlocking(blockingCall);
        }

        private void work() {
            while (true) {
                Runnable task = tasks.poll();
                if (task != null) {
                    if (!tasks.isEmpty()) {
                        wake();
                    }
                    runTask(task);
                } else if (isShuttingDown) {
                    return;
                } else {
                    awaitWork();
                }
            }
        }

        private void runTask(Runnable task) {
            try {
                task.run();
            } catch (Throwable failure) {
                // Report the failure as an uncaught exception, but keep the thread alive.
                thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
            }
            // Clear any interrupt that was meant for the task. Otherwise park() would return at once and the idle
            // worker would spin.
            Thread.interrupted();
        }

        /** Parks until a task may be available. */
        private void awaitWork() {
            isIdle = true;
            idleWorkers.addFirst(this);
            // Check the queue again: a task that was added before this worker registered as idle did not wake any
            // worker.
            if ((!tasks.isEmpty() || isShuttingDown) && idleWorkers.remove(this)) {
                isIdle = false;
                return;
            }
            while (isIdle) {
                LockSupport.park(LowWakeupPool.this);
            }
            isWakeupPending.set(false);
        }

        void unpark() {
            isIdle = false;
            LockSupport.unpark(thread);
        }
    }

    /** Tasks that are already queued still run. */
    @Override
    public void shutdown() {
        isShuttingDown = true;
        for (Worker idleWorker = idleWorkers.pollFirst(); idleWorker != null; idleWorker = idleWorkers.pollFirst()) {
            idleWorker.unpark();
        }
        drainIfNoWorkers();
    }

    private synchronized void drainIfNoWorkers() {
        if (workers.isEmpty()) {
            for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                task.run();
            }
        }
    }

    @Override
    public List<Runnable> shutdownNow() {
        isShuttingDown = true;
        List<Runnable> pendingTasks = new ArrayList<>();
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            pendingTasks.add(task);
        }
        shutdown();
        synchronized (this) {
            workers.forEach(worker -> worker.thread.interrupt());
        }
        return pendingTasks;
    }

    @Override
    public boolean isShutdown() {
        return isShuttingDown;
    }

    @Override
    public synchronized boolean isTerminated() {
        return isShuttingDown && workers.stream().noneMatch(worker -> worker.thread.isAlive());
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        long deadline = System.nanoTime() + unit.toNanos(timeout);
        List<Worker> allWorkers;
        synchronized (this) {
            allWorkers = List.copyOf(workers);
        }
        for (Worker worker : allWorkers) {
            TimeUnit.NANOSECONDS.timedJoin(worker.thread, Math.max(1, deadline - System.nanoTime()));
        }
        return isTerminated();
    }
}
