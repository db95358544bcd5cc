package io.quorate.concurrent;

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
 * A pool that wakes threads sparingly. Where one task hands work on to the next, as actors and streams do, waking
 * another thread for it costs more than the work; so what a task of the pool adds is run by the thread that runs the
 * task, right after it. A second thread is woken when there is more than one thread can run: when work comes from
 * outside, or when a thread takes a task and leaves others behind.
 *
 * <p>The price: what a task adds may wait for the rest of that task though a thread is idle. Tasks must be short. Those
 * that wait for a Scala future (Akka does so when it starts) tell the pool, and another thread takes over; nothing tells
 * of other ways to wait.
 */
final class FrugalPool extends AbstractExecutorService {

    /** The pool whose thread this is. */
    private static final ThreadLocal<FrugalPool> HOME = new ThreadLocal<>();

    private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /** The one that rested last comes first: its caches are warm. */
    private final ConcurrentLinkedDeque<Worker> resting = new ConcurrentLinkedDeque<>();

    /** A thread is on its way to the tasks, and will wake the next one if it cannot run all of them. */
    private final AtomicBoolean waking = new AtomicBoolean();

    private final int maxThreads;
    private final ThreadFactory threadFactory;

    /** Guarded by this. */
    private final List<Worker> workers = new ArrayList<>();

    private volatile int started;
    private volatile boolean ending;

    /** Threads that wait for something; others may take their places. */
    private final AtomicInteger blocked = new AtomicInteger();

    FrugalPool(int maxThreads, ThreadFactory threadFactory) {
        this.maxThreads = maxThreads;
        this.threadFactory = threadFactory;
    }

    @Override
    public void execute(Runnable task) {
        if (ending) {
            throw new RejectedExecutionException("the pool has ended");
        }
        tasks.add(task);
        if (HOME.get() != this) {
            wake();
        }
        if (ending && tasks.remove(task)) {
            throw new RejectedExecutionException("the pool has ended");
        }
    }

    /**
     * Sends one thread to the tasks unless one is on its way. Who adds a task while this looks for a thread in vain trusts
     * it, and a thread may have gone to rest just before that: so it looks again before it gives up.
     */
    private void wake() {
        while (!waking.get() && waking.compareAndSet(false, true)) {
            boolean isComing = false;
            try {
                isComing = sendOne();
            } finally {
                if (!isComing) {
                    waking.set(false);
                }
            }
            if (isComing || tasks.isEmpty() || (resting.isEmpty() && !mayStart())) {
                // If none is coming, all are at work and look at the tasks when they have done theirs.
                return;
            }
        }
    }

    private boolean sendOne() {
        Worker rested = resting.pollFirst();
        if (rested != null) {
            rested.rise();
            return true;
        }
        return mayStart() && startOne();
    }

    private boolean mayStart() {
        return started < maxThreads + blocked.get() && !ending;
    }

    private synchronized boolean startOne() {
        if (!mayStart()) {
            return false;
        }
        Worker worker = new Worker();
        worker.thread.start();
        workers.add(worker);
        started = workers.size();
        return true;
    }

    private <T> T block(Function0<T> wait) {
        blocked.incrementAndGet();
        try {
            wake();
            return wait.apply();
        } finally {
            blocked.decrementAndGet();
        }
    }

    /** One thread. It has been woken when it starts. */
    private final class Worker implements Runnable, BlockContext {

        private final Thread thread = threadFactory.newThread(this);
        private volatile boolean rests;

        @Override
        public void run() {
            HOME.set(FrugalPool.this);
            waking.set(false);
            BlockContext.withBlockContext(this, () -> {
                work();
                return BoxedUnit.UNIT;
            });
        }

        @Override
        public <T> T blockOn(Function0<T> wait, CanAwait permission) {
            return block(wait);
        }

        private void work() {
            while (true) {
                Runnable task = tasks.poll();
                if (task != null) {
                    if (!tasks.isEmpty()) {
                        wake();
                    }
                    perform(task);
                } else if (ending) {
                    return;
                } else {
                    rest();
                }
            }
        }

        private void perform(Runnable task) {
            try {
                task.run();
            } catch (Throwable failure) {
                // As in a thread that dies of it, but that this one goes on.
                thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
            }
            // Meant for that task; a thread that rests with it would not rest but spin.
            Thread.interrupted();
        }

        /** Until there may be a task. */
        private void rest() {
            rests = true;
            resting.addFirst(this);
            // What was added before this thread could be found resting woke nobody.
            if ((!tasks.isEmpty() || ending) && resting.remove(this)) {
                rests = false;
                return;
            }
            while (rests) {
                LockSupport.park(FrugalPool.this);
            }
            waking.set(false);
        }

        void rise() {
            rests = false;
            LockSupport.unpark(thread);
        }
    }

    // ---- the end ----

    /** What waits is still run. */
    @Override
    public void shutdown() {
        ending = true;
        for (Worker rested = resting.pollFirst(); rested != null; rested = resting.pollFirst()) {
            rested.rise();
        }
        drainWhereNobodyRuns();
    }

    private synchronized void drainWhereNobodyRuns() {
        if (workers.isEmpty()) {
            for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                task.run();
            }
        }
    }

    @Override
    public List<Runnable> shutdownNow() {
        ending = true;
        List<Runnable> never = new ArrayList<>();
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            never.add(task);
        }
        shutdown();
        synchronized (this) {
            workers.forEach(worker -> worker.thread.interrupt());
        }
        return never;
    }

    @Override
    public boolean isShutdown() {
        return ending;
    }

    @Override
    public synchronized boolean isTerminated() {
        return ending && workers.stream().noneMatch(worker -> worker.thread.isAlive());
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        long deadline = System.nanoTime() + unit.toNanos(timeout);
        List<Worker> all;
        synchronized (this) {
            all = List.copyOf(workers);
        }
        for (Worker worker : all) {
            TimeUnit.NANOSECONDS.timedJoin(worker.thread, Math.max(1, deadline - System.nanoTime()));
        }
        return isTerminated();
    }
}
