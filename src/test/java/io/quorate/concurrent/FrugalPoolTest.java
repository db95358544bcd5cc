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

class FrugalPoolTest {

    private static final int PATIENCE_SECONDS = 60;

    private final List<Throwable> uncaught = new ArrayList<>();
    private final FrugalPool pool = new FrugalPool(3, task -> {
        Thread thread = new Thread(task);
        thread.setUncaughtExceptionHandler((where, failure) -> uncaught.add(failure));
        return thread;
    });

    @AfterEach
    void end() throws InterruptedException {
        pool.shutdown();
        assertThat(pool.awaitTermination(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static void meet(CyclicBarrier barrier) {
        try {
            barrier.await(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void whatATaskAddsIsRunByItsOwnThread() {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        CountDownLatch done = new CountDownLatch(1);
        pool.execute(() -> goOn(1000, threads, done));
        await(done);
        assertThat(threads).hasSize(1);
    }

    @Test
    void anInterruptionMeetsNoOtherTask() {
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

    private void goOn(int steps, Set<Thread> threads, CountDownLatch done) {
        threads.add(Thread.currentThread());
        if (steps == 0) {
            done.countDown();
        } else {
            pool.execute(() -> goOn(steps - 1, threads, done));
        }
    }

    @Test
    void whatComesFromOutsideDoesNotWaitForATaskThatRuns() {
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
    void tasksThatOneAddedRunAtTheSameTime() {
        CyclicBarrier meeting = new CyclicBarrier(4);
        pool.execute(() -> {
            for (int i = 0; i < 3; i++) {
                pool.execute(() -> meet(meeting));
            }
        });
        meet(meeting);
    }

    @Test
    void threadsThatRestedAreWokenAgain() {
        for (int round = 0; round < 2000; round++) {
            CyclicBarrier meeting = new CyclicBarrier(3);
            pool.execute(() -> meet(meeting));
            pool.execute(() -> meet(meeting));
            meet(meeting);
        }
    }

    /** Whoever starts a thread holds the pool's monitor; with it in hand the test decides when a search for one ends. */
    @Test
    void aTaskThatComesWhileAThreadIsSoughtInVainIsRunByOneThatRestsSince() {
        FrugalPool two = new FrugalPool(2, Thread::new);
        startBothThreads(two);
        // One waits and says so, which makes room for a third thread; the other one only works.
        CompletableFuture<String> answer = new CompletableFuture<>();
        CountDownLatch working = new CountDownLatch(1);
        CountDownLatch worked = new CountDownLatch(1);
        AtomicReference<Thread> waiter = new AtomicReference<>();
        two.execute(() -> {
            waiter.set(Thread.currentThread());
            two.execute(() -> {
                working.countDown();
                await(worked);
            });
            result(FutureConverters.asScala(answer));
        });
        await(working);
        CountDownLatch first = new CountDownLatch(1);
        CountDownLatch second = new CountDownLatch(1);
        Thread seeker = new Thread(() -> two.execute(first::countDown));
        synchronized (two) {
            seeker.start();
            await(seeker, Thread.State.BLOCKED);
            answer.complete("there is no room for a third thread any more");
            await(first);
            await(Objects.requireNonNull(waiter.get()), Thread.State.WAITING);
            two.execute(second::countDown);
        }
        await(second);
        worked.countDown();
        two.shutdown();
    }

    /** Returns when they rest. They stay awake until both are there, so that nothing else looks like resting. */
    private static void startBothThreads(FrugalPool two) {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        CountDownLatch both = new CountDownLatch(2);
        AtomicBoolean over = new AtomicBoolean();
        for (int i = 0; i < 2; i++) {
            two.execute(() -> {
                threads.add(Thread.currentThread());
                both.countDown();
                while (!over.get()) {
                    Thread.onSpinWait();
                }
            });
        }
        await(both);
        over.set(true);
        threads.forEach(thread -> await(thread, Thread.State.WAITING));
    }

    private static void await(Thread thread, Thread.State state) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (thread.getState() != state) {
            assertThat(System.nanoTime())
                    .as("%s is %s", thread, thread.getState())
                    .isLessThan(end);
            LockSupport.parkNanos(100_000);
        }
    }

    @Test
    void aThreadThatCannotBeStartedStopsNobodyElse() {
        AtomicBoolean isFull = new AtomicBoolean();
        FrugalPool pressed = new FrugalPool(2, task -> {
            if (isFull.get()) {
                throw new OutOfMemoryError("told to fail");
            }
            return new Thread(task);
        });
        CountDownLatch held = new CountDownLatch(1);
        CountDownLatch begun = new CountDownLatch(1);
        pressed.execute(() -> {
            begun.countDown();
            await(held);
        });
        await(begun);
        isFull.set(true);
        assertThatThrownBy(() -> pressed.execute(() -> {})).isInstanceOf(OutOfMemoryError.class);
        isFull.set(false);
        CountDownLatch later = new CountDownLatch(1);
        pressed.execute(later::countDown);
        await(later);
        held.countDown();
        pressed.shutdown();
    }

    @Test
    void everyTaskRunsOnceHoweverItCame() {
        long seed = TestSeed.get();
        Random random = new Random(seed);
        int outside = 20_000;
        AtomicInteger ran = new AtomicInteger();
        int[] children = random.ints(outside, 0, 4).toArray();
        int expected = outside;
        for (int more : children) {
            expected += more;
        }
        CountDownLatch done = new CountDownLatch(expected);
        for (int more : children) {
            pool.execute(() -> {
                for (int i = 0; i < more; i++) {
                    pool.execute(() -> count(ran, done));
                }
                count(ran, done);
            });
        }
        await(done);
        assertThat(ran).as("seed %d", seed).hasValue(expected);
    }

    private static void count(AtomicInteger ran, CountDownLatch done) {
        ran.incrementAndGet();
        done.countDown();
    }

    @Test
    void tasksMayWaitForWhatTheyAddedHoweverManyDoSo() {
        int waiting = 10;
        CountDownLatch done = new CountDownLatch(waiting);
        for (int i = 0; i < waiting; i++) {
            pool.execute(() -> {
                CompletableFuture<String> answer = new CompletableFuture<>();
                pool.execute(() -> answer.complete("added"));
                String heard = result(FutureConverters.asScala(answer));
                assertThat(heard).isEqualTo("added");
                done.countDown();
            });
        }
        await(done);
        assertThat(uncaught).isEmpty();
    }

    private static <T> T result(Future<T> future) {
        try {
            return Await.result(future, Duration.create(PATIENCE_SECONDS, TimeUnit.SECONDS));
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aTaskThatFailsIsReportedAndItsThreadGoesOn() {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        CountDownLatch after = new CountDownLatch(1);
        pool.execute(() -> {
            threads.add(Thread.currentThread());
            pool.execute(() -> {
                threads.add(Thread.currentThread());
                after.countDown();
            });
            throw new IllegalStateException("told to fail");
        });
        await(after);
        assertThat(threads).hasSize(1);
        assertThat(uncaught).singleElement().isInstanceOf(IllegalStateException.class);
    }

    @Test
    void whatWaitsAtTheEndIsStillRunAndNothingMoreTaken() throws InterruptedException {
        CountDownLatch added = new CountDownLatch(1);
        CountDownLatch held = new CountDownLatch(1);
        AtomicInteger ran = new AtomicInteger();
        pool.execute(() -> {
            for (int i = 0; i < 10; i++) {
                pool.execute(ran::incrementAndGet);
            }
            added.countDown();
            await(held);
        });
        await(added);
        pool.shutdown();
        held.countDown();
        assertThat(pool.awaitTermination(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(ran).hasValue(10);
        assertThatThrownBy(() -> pool.execute(ran::incrementAndGet)).isInstanceOf(RejectedExecutionException.class);
    }

    @Test
    void aPoolThatNeverWorkedEndsAtOnce() {
        pool.shutdown();
        assertThat(pool.isTerminated()).isTrue();
    }
}
