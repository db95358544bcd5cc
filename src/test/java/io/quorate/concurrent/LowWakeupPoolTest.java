package io.quorate.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.TestSeed;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import scala.concurrent.Await;
import scala.concurrent.Future;
import scala.concurrent.duration.Duration;
import scala.jdk.javaapi.FutureConverters;

class LowWakeupPoolTest {

    private static final int TIMEOUT_SECONDS = 60;

    private final List<Throwable> uncaught = new ArrayList<>();
    private final LowWakeupPool pool = new LowWakeupPool(3, task -> {
        Thread thread = new Thread(task);
        thread.setUncaughtExceptionHandler((failedThread, failure) -> uncaught.add(failure));
        return thread;
    });

    @AfterEach
    void shutDownPool() throws InterruptedException {
        pool.shutdown();
        assertThat(pool.awaitTermination(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static void awaitBarrier(CyclicBarrier barrier) {
        try {
            barrier.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aNestedTaskRunsOnTheSubmittingThread() {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        CountDownLatch done = new CountDownLatch(1);
        pool.execute(() -> chainTasks(1000, threads, done));
        await(done);
        assertThat(threads).hasSize(1);
    }

    @Test
    void anInterruptDoesNotLeakToTheNextTask() {
        AtomicBoolean isInterrupted = new AtomicBoolean();
        CountDownLatch done = new CountDownLatch(1);
        pool.execute(() -> {
            pool.execute(() -> {
                isInterrupted.set(Thread.currentThread().isInterrupted());
                done.countDown();
            });
            Thread.currentThread().interrupt();
        });
        await(done);
        assertThat(isInterrupted).isFalse();
    }

    private void chainTasks(int steps, Set<Thread> threads, CountDownLatch done) {
        threads.add(Thread.currentThread());
        if (steps == 0) {
            done.countDown();
        } else {
            pool.execute(() -> chainTasks(steps - 1, threads, done));
        }
    }

    @Test
    void anExternalTaskDoesNotWaitForARunningTask() {
        CountDownLatch second = new CountDownLatch(1);
        CountDownLatch first = new CountDownLatch(1);
        pool.execute(() -> {
            await(second);
            first.countDown();
        });
        pool.execute(second::countDown);
        await(first);
    }

    @Test
    void nestedTasksRunConcurrently() {
        CyclicBarrier barrier = new CyclicBarrier(4);
        pool.execute(() -> {
            for (int i = 0; i < 3; i++) {
                pool.execute(() -> awaitBarrier(barrier));
            }
        });
        awaitBarrier(barrier);
    }

    @Test
    void idleThreadsAreWokenForNewTasks() {
        for (int round = 0; round < 2000; round++) {
            CyclicBarrier barrier = new CyclicBarrier(3);
            pool.execute(() -> awaitBarrier(barrier));
            pool.execute(() -> awaitBarrier(barrier));
            awaitBarrier(barrier);
        }
    }

    /**
     * Starting a thread requires the pool's monitor, so the test holds the monitor to control when that attempt ends.
     */
    @Test
    void aTaskSubmittedDuringAFailedThreadStartRunsOnANewlyIdleThread() {
        LowWakeupPool twoThreadPool = new LowWakeupPool(2, Thread::new);
        startBothThreads(twoThreadPool);
        // One task blocks through Scala's Await, which permits a third thread. The other task just keeps its thread
        // busy.
        CompletableFuture<String> answer = new CompletableFuture<>();
        CountDownLatch busyTaskStarted = new CountDownLatch(1);
        CountDownLatch releaseBusyTask = new CountDownLatch(1);
        AtomicReference<Thread> waiter = new AtomicReference<>();
        twoThreadPool.execute(() -> {
            waiter.set(Thread.currentThread());
            twoThreadPool.execute(() -> {
                busyTaskStarted.countDown();
                await(releaseBusyTask);
            });
            result(FutureConverters.asScala(answer));
        });
        await(busyTaskStarted);
        CountDownLatch first = new CountDownLatch(1);
        CountDownLatch second = new CountDownLatch(1);
        Thread submitter = new Thread(() -> twoThreadPool.execute(first::countDown));
        synchronized (twoThreadPool) {
            submitter.start();
            await(submitter, Thread.State.BLOCKED);
            answer.complete("unblocks the task, so a third thread is no longer allowed");
            await(first);
            await(Objects.requireNonNull(waiter.get()), Thread.State.WAITING);
            twoThreadPool.execute(second::countDown);
        }
        await(second);
        releaseBusyTask.countDown();
        twoThreadPool.shutdown();
    }

    /**
     * Returns when both threads are idle. The tasks spin until both have started, so that WAITING can only mean idle.
     */
    private static void startBothThreads(LowWakeupPool twoThreadPool) {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        CountDownLatch bothStarted = new CountDownLatch(2);
        AtomicBoolean stopSpinning = new AtomicBoolean();
        for (int i = 0; i < 2; i++) {
            twoThreadPool.execute(() -> {
                threads.add(Thread.currentThread());
                bothStarted.countDown();
                while (!stopSpinning.get()) {
                    Thread.onSpinWait();
                }
            });
        }
        await(bothStarted);
        stopSpinning.set(true);
        threads.forEach(thread -> await(thread, Thread.State.WAITING));
    }

    private static void await(Thread thread, Thread.State state) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (thread.getState() != state) {
            assertThat(System.nanoTime())
                    .as("%s is %s", thread, thread.getState())
                    .isLessThan(end);
            LockSupport.parkNanos(100_000);
        }
    }

    @Test
    void aFailedThreadStartDoesNotBlockLaterTasks() {
        AtomicBoolean failsThreadCreation = new AtomicBoolean();
        LowWakeupPool failingPool = new LowWakeupPool(2, task -> {
            if (failsThreadCreation.get()) {
                throw new OutOfMemoryError("injected failure");
            }
            return new Thread(task);
        });
        CountDownLatch release = new CountDownLatch(1);
        CountDownLatch started = new CountDownLatch(1);
        failingPool.execute(() -> {
            started.countDown();
            await(release);
        });
        await(started);
        failsThreadCreation.set(true);
        assertThatThrownBy(() -> failingPool.execute(() -> {})).isInstanceOf(OutOfMemoryError.class);
        failsThreadCreation.set(false);
        CountDownLatch later = new CountDownLatch(1);
        failingPool.execute(later::countDown);
        await(later);
        release.countDown();
        failingPool.shutdown();
    }

    @Test
    void everyExternalAndNestedTaskRunsExactlyOnce() {
        long seed = TestSeed.get();
        Random random = new Random(seed);
        int externalTasks = 20_000;
        AtomicInteger executed = new AtomicInteger();
        int[] children = random.ints(externalTasks, 0, 4).toArray();
        int expected = externalTasks;
        for (int nestedTasks : children) {
            expected += nestedTasks;
        }
        CountDownLatch done = new CountDownLatch(expected);
        for (int nestedTasks : children) {
            pool.execute(() -> {
                for (int i = 0; i < nestedTasks; i++) {
                    pool.execute(() -> count(executed, done));
                }
                count(executed, done);
            });
        }
        await(done);
        assertThat(executed).as("seed %d", seed).hasValue(expected);
    }

    private static void count(AtomicInteger executed, CountDownLatch done) {
        executed.incrementAndGet();
        done.countDown();
    }

    @Test
    void moreTasksThanThreadsCanBlockOnTheirSubtasks() {
        int waiting = 10;
        CountDownLatch done = new CountDownLatch(waiting);
        for (int i = 0; i < waiting; i++) {
            pool.execute(() -> {
                CompletableFuture<String> answer = new CompletableFuture<>();
                pool.execute(() -> answer.complete("added"));
                String value = result(FutureConverters.asScala(answer));
                assertThat(value).isEqualTo("added");
                done.countDown();
            });
        }
        await(done);
        assertThat(uncaught).isEmpty();
    }

    private static <T> T result(Future<T> future) {
        try {
            return Await.result(future, Duration.create(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aFailedTaskIsReportedAndItsThreadSurvives() {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        CountDownLatch after = new CountDownLatch(1);
        pool.execute(() -> {
            threads.add(Thread.currentThread());
            pool.execute(() -> {
                threads.add(Thread.currentThread());
                after.countDown();
            });
            throw new IllegalStateException("injected failure");
        });
        await(after);
        assertThat(threads).hasSize(1);
        assertThat(uncaught).singleElement().isInstanceOf(IllegalStateException.class);
    }

    @Test
    void shutdownRunsQueuedTasksAndRejectsNewTasks() throws InterruptedException {
        CountDownLatch added = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        AtomicInteger executed = new AtomicInteger();
        pool.execute(() -> {
            for (int i = 0; i < 10; i++) {
                pool.execute(executed::incrementAndGet);
            }
            added.countDown();
            await(release);
        });
        await(added);
        pool.shutdown();
        release.countDown();
        assertThat(pool.awaitTermination(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(executed).hasValue(10);
        assertThatThrownBy(() -> pool.execute(executed::incrementAndGet))
                .isInstanceOf(RejectedExecutionException.class);
    }

    @Test
    void anUnusedPoolTerminatesAtOnce() {
        pool.shutdown();
        assertThat(pool.isTerminated()).isTrue();
    }
}
