package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class SimTasksTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    private final EventLoop loop = new EventLoop(1);
    private final SimTasks driver = loop.environmentTasks();
    private final SimTasks node = loop.newProcess("node");
    private final List<String> events = new ArrayList<>();

    @AfterEach
    void close() {
        loop.close();
    }

    @Test
    void parallelSleepsOverlapInSimulatedTime() {
        List<Integer> hours = driver.await(node.fork(() -> node.inParallel(List.of(3, 1, 2), hour -> {
            node.sleep(Duration.ofHours(hour));
            events.add("hour " + hour);
            return hour;
        })));

        assertThat(hours).containsExactly(3, 1, 2);
        assertThat(events).containsExactly("hour 1", "hour 2", "hour 3");
        assertThat(Duration.ofNanos(loop.now()).toSeconds()).isEqualTo(3 * 3600);
    }

    @Test
    void aLateResultDoesNotWakeATaskWhoseWaitTimedOut() {
        CompletableFuture<String> lateResult = new CompletableFuture<>();
        driver.schedule(SECOND.multipliedBy(2), () -> lateResult.complete("late"));

        assertThat(driver.await(lateResult, SECOND)).isEmpty();
        driver.sleep(SECOND.multipliedBy(5));

        assertThat(Duration.ofNanos(loop.now())).isEqualTo(SECOND.multipliedBy(6));
    }

    @Test
    void theSeedDecidesTheOrderOfProcesses() {
        assertThat(LongStream.range(0, 20)
                        .mapToObj(SimTasksTest::executionOrder)
                        .distinct())
                .hasSize(2);
        assertThat(executionOrder(7)).isEqualTo(executionOrder(7));
    }

    private static List<String> executionOrder(long seed) {
        List<String> executionOrder = new ArrayList<>();
        try (EventLoop seededLoop = new EventLoop(seed)) {
            List.of("a", "b").forEach(name -> seededLoop.newProcess(name).execute(() -> executionOrder.add(name)));
            seededLoop.environmentTasks().sleep(SECOND);
        }
        return executionOrder;
    }

    @Test
    void aCrashUnwindsTasksAndDropsTimers() {
        node.schedule(SECOND.multipliedBy(2), () -> events.add("timer"));
        node.execute(() -> {
            try {
                node.await(new CompletableFuture<>());
                events.add("continued");
            } finally {
                events.add("unwound");
            }
        });
        driver.sleep(SECOND);

        node.crash();
        driver.sleep(SECOND.multipliedBy(5));

        assertThat(events).containsExactly("unwound");
    }

    @Test
    void aPauseDelaysOnlyThePausedProcess() {
        node.execute(() -> events.add("node"));
        driver.schedule(SECOND, () -> events.add("driver"));

        node.pause(SECOND.multipliedBy(2));
        driver.sleep(SECOND.multipliedBy(3));

        assertThat(events).containsExactly("driver", "node");
    }

    @Test
    void reportsADeadlock() {
        assertViolates(
                Invariant.NO_DEADLOCK, () -> driver.await(node.fork(() -> node.await(new CompletableFuture<>()))));
    }

    @Test
    void reportsAnExceptionInAForkedTaskWhoseResultIsNeverRead() {
        var _ = node.fork(() -> Integer.parseInt("x"));

        assertViolates(Invariant.NO_EXCEPTION, () -> driver.sleep(SECOND));
    }

    @Test
    void reportsAnExceptionThatWasCaughtAndLogged() {
        node.execute(() -> LoggerFactory.getLogger("node").warn("{} failed", "work", new IllegalStateException()));

        assertViolates(Invariant.NO_EXCEPTION, () -> driver.sleep(SECOND));
    }

    @Test
    void reportsATimerThatBlocks() {
        node.after(Duration.ZERO, () -> node.sleep(SECOND));

        assertViolates(Invariant.NO_EXCEPTION, () -> driver.sleep(SECOND));
    }

    private static void assertViolates(Invariant invariant, Runnable action) {
        assertThatThrownBy(action::run)
                .isInstanceOfSatisfying(
                        InvariantViolation.class,
                        violation -> assertThat(violation.invariant()).isEqualTo(invariant));
    }
}
