package io.quorate.base.concurrent;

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

    private final List<Throwable> uncaughtFailures = new ArrayList<>();
    private final LowWakeupPool pool = new LowWakeupPool(3, task -> {
        Thread thread = new Thread(task);
        thread.setUncaughtExceptionHandler((failedThread, failure) -> uncaughtFailures.add(failure));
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
        CountDownLatch tasksDone = new CountDownLatch(1);
        pool.execute(() -> chainTasks(1000, threads, tasksDone));
        await(tasksDone);
        assertThat(threads).hasSize(1);
    }

    @Test
    void anInterruptDoesNotLeakToTheNextTask() {
        AtomicBoolean isInterrupted = new AtomicBoolean();
        CountDownLatch tasksDone = new CountDownLatch(1);
        pool.execute(() -> {
            pool.execute(() -> {
                isInterrupted.set(Thread.currentThread().isInterrupted());
                tasksDone.countDown();
            });
            Thread.currentThread().interrupt();
        });
        await(tasksDone);
        assertThat(isInterrupted).isFalse();
    }

    private void chainTasks(int steps, Set<Thread> threads, CountDownLatch tasksDone) {
        threads.add(Thread.currentThread());
        if (steps == 0) {
            tasksDone.countDown();
        } else {
            pool.execute(() -> chainTasks(steps - 1, threads, tasksDone));
        }
    }

    @Test
    void anExternalTaskDoesNotWaitForARunningTask() {
        CountDownLatch secondTaskDone = new CountDownLatch(1);
        CountDownLatch firstTaskDone = new CountDownLatch(1);
        pool.execute(() -> {
            await(secondTaskDone);
            firstTaskDone.countDown();
        });
        pool.execute(secondTaskDone::countDown);
        await(firstTaskDone);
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
     * The pool synchronizes on itself to start a thread, so the test holds that lock to delay the thread start.
     */
    @Test
    void aTaskSubmittedDuringAFailedThreadStartRunsOnANewlyIdleThread() {
        LowWakeupPool twoThreadPool = new LowWakeupPool(2, Thread::new);
        startBothThreads(twoThreadPool);
        // One task blocks through Scala's Await, which permits a third thread. The other task just keeps its thread
        // busy.
        CompletableFuture<String> pendingResult = new CompletableFuture<>();
        CountDownLatch busyTaskStarted = new CountDownLatch(1);
        CountDownLatch releaseBusyTask = new CountDownLatch(1);
        AtomicReference<Thread> blockedThread = new AtomicReference<>();
        twoThreadPool.execute(() -> {
            blockedThread.set(Thread.currentThread());
            twoThreadPool.execute(() -> {
                busyTaskStarted.countDown();
                await(releaseBusyTask);
            });
            awaitResult(FutureConverters.asScala(pendingResult));
        });
        await(busyTaskStarted);
        CountDownLatch firstTaskDone = new CountDownLatch(1);
        CountDownLatch secondTaskDone = new CountDownLatch(1);
        Thread submitter = new Thread(() -> twoThreadPool.execute(firstTaskDone::countDown));
        synchronized (twoThreadPool) {
            submitter.start();
            await(submitter, Thread.State.BLOCKED);
            pendingResult.complete("unblocks the task, so a third thread is no longer allowed");
            await(firstTaskDone);
            await(Objects.requireNonNull(blockedThread.get()), Thread.State.WAITING);
            twoThreadPool.execute(secondTaskDone::countDown);
        }
        await(secondTaskDone);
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
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (thread.getState() != state) {
            assertThat(System.nanoTime())
                    .as("%s is %s", thread, thread.getState())
                    .isLessThan(deadlineNanos);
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
        CountDownLatch releaseTask = new CountDownLatch(1);
        CountDownLatch taskStarted = new CountDownLatch(1);
        failingPool.execute(() -> {
            taskStarted.countDown();
            await(releaseTask);
        });
        await(taskStarted);
        failsThreadCreation.set(true);
        assertThatThrownBy(() -> failingPool.execute(() -> {})).isInstanceOf(OutOfMemoryError.class);
        failsThreadCreation.set(false);
        CountDownLatch laterTaskDone = new CountDownLatch(1);
        failingPool.execute(laterTaskDone::countDown);
        await(laterTaskDone);
        releaseTask.countDown();
        failingPool.shutdown();
    }

    @Test
    void everyExternalAndNestedTaskRunsExactlyOnce() {
        long seed = TestSeed.get();
        Random random = new Random(seed);
        int externalTasks = 20_000;
        AtomicInteger executedCount = new AtomicInteger();
        int[] nestedTaskCounts = random.ints(externalTasks, 0, 4).toArray();
        int expected = externalTasks;
        for (int nestedTasks : nestedTaskCounts) {
            expected += nestedTasks;
        }
        CountDownLatch tasksDone = new CountDownLatch(expected);
        for (int nestedTasks : nestedTaskCounts) {
            pool.execute(() -> {
                for (int i = 0; i < nestedTasks; i++) {
                    pool.execute(() -> recordExecution(executedCount, tasksDone));
                }
                recordExecution(executedCount, tasksDone);
            });
        }
        await(tasksDone);
        assertThat(executedCount).as("seed %d", seed).hasValue(expected);
    }

    private static void recordExecution(AtomicInteger executedCount, CountDownLatch tasksDone) {
        executedCount.incrementAndGet();
        tasksDone.countDown();
    }

    @Test
    void doesNotDeadlockWhenMoreTasksWaitForSubtasksThanThereAreThreads() {
        int blockingTaskCount = 10;
        CountDownLatch tasksDone = new CountDownLatch(blockingTaskCount);
        for (int i = 0; i < blockingTaskCount; i++) {
            pool.execute(() -> {
                CompletableFuture<String> pendingResult = new CompletableFuture<>();
                pool.execute(() -> pendingResult.complete("added"));
                String value = awaitResult(FutureConverters.asScala(pendingResult));
                assertThat(value).isEqualTo("added");
                tasksDone.countDown();
            });
        }
        await(tasksDone);
        assertThat(uncaughtFailures).isEmpty();
    }

    private static <T> T awaitResult(Future<T> future) {
        try {
            return Await.result(future, Duration.create(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aFailedTaskIsReportedAndItsThreadSurvives() {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        CountDownLatch nextTaskDone = new CountDownLatch(1);
        pool.execute(() -> {
            threads.add(Thread.currentThread());
            pool.execute(() -> {
                threads.add(Thread.currentThread());
                nextTaskDone.countDown();
            });
            throw new IllegalStateException("injected failure");
        });
        await(nextTaskDone);
        assertThat(threads).hasSize(1);
        assertThat(uncaughtFailures).singleElement().isInstanceOf(IllegalStateException.class);
    }

    @Test
    void shutdownRunsQueuedTasksAndRejectsNewTasks() throws InterruptedException {
        CountDownLatch tasksSubmitted = new CountDownLatch(1);
        CountDownLatch releaseTask = new CountDownLatch(1);
        AtomicInteger executedCount = new AtomicInteger();
        pool.execute(() -> {
            for (int i = 0; i < 10; i++) {
                pool.execute(executedCount::incrementAndGet);
            }
            tasksSubmitted.countDown();
            await(releaseTask);
        });
        await(tasksSubmitted);
        pool.shutdown();
        releaseTask.countDown();
        assertThat(pool.awaitTermination(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(executedCount).hasValue(10);
        assertThatThrownBy(() -> pool.execute(executedCount::incrementAndGet))
                .isInstanceOf(RejectedExecutionException.class);
    }

    @Test
    void anUnusedPoolTerminatesAtOnce() {
        pool.shutdown();
        assertThat(pool.isTerminated()).isTrue();
    }
}
