package io.quorate.control.observe.probing;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** In these tests, "lag" is the time that a task waits for a thread on this node, not replication lag. */
class ProbeQueueTest {
    private final Deque<Runnable> startedCalls = new ArrayDeque<>();
    private long nowNanos;
    private ProbeSettings.Limits limits = ProbeSettings.Limits.DEFAULT;
    private final ProbeQueue queue =
            new ProbeQueue(this::settings, startedCalls::add, startedCalls::add, () -> nowNanos);

    private ProbeSettings settings() {
        ProbeSettings defaults = ProbeSettings.DEFAULT;
        return new ProbeSettings(
                defaults.pollPeriod(),
                defaults.minPingPeriod(),
                defaults.pingTimeout(),
                defaults.probeTimeout(),
                300,
                limits);
    }

    private List<ProbeQueue.Ticket> submit(Priority priority, int count) {
        return Stream.generate(() -> queue.submit(priority, () -> {}))
                .limit(count)
                .toList();
    }

    private int finishStartedCalls() {
        int count = 0;
        for (; !startedCalls.isEmpty(); count++) {
            startedCalls.remove().run();
        }
        return count;
    }

    /** Runs the given number of ticks and returns how many calls ran in the last tick. */
    private int runTicks(int count, Duration lag) {
        int callsInLastTick = 0;
        for (int i = 0; i < count; i++) {
            nowNanos += ProbeQueue.TICK.toNanos();
            queue.tick(lag);
            callsInLastTick = finishStartedCalls();
        }
        return callsInLastTick;
    }

    @ParameterizedTest
    @EnumSource(Priority.class)
    void hungCallsDoNotDelayCallsOfAnotherPriority(Priority priority) {
        Stream.of(Priority.values()).filter(other -> other != priority).forEach(other -> submit(other, 1000));
        startedCalls.clear();
        submit(priority, 1);
        assertThat(startedCalls).hasSize(1);
    }

    @Test
    void aWaitingCallCanGetAHigherPriorityOrBeCancelled() {
        List<ProbeQueue.Ticket> tickets = submit(Priority.ROUTINE, 302);
        queue.raisePriority(tickets.get(0), Priority.REQUESTED);
        assertThat(startedCalls).hasSize(300);
        queue.raisePriority(tickets.get(301), Priority.REQUESTED);
        assertThat(startedCalls).hasSize(301);
        queue.cancel(tickets.get(300));
        assertThat(finishStartedCalls()).isEqualTo(301);
    }

    @Test
    void routineProbesAreThrottledWhileTheNodeLags() {
        runTicks(1, Duration.ZERO);
        submit(Priority.ROUTINE, 5000);
        assertThat(runTicks(10, Duration.ofMillis(200))).isEqualTo(10);
        submit(Priority.REQUESTED, 500);
        assertThat(finishStartedCalls()).isEqualTo(500);
        assertThat(runTicks(30, Duration.ZERO)).isGreaterThan(100);
    }

    @Test
    void garbageCollectionPausesDoNotThrottleProbes() {
        runTicks(1, Duration.ZERO);
        submit(Priority.ROUTINE, 50_000);
        for (int i = 0; i < 10; i++) {
            runTicks(2, Duration.ofMillis(80));
            runTicks(3, Duration.ZERO);
        }
        assertThat(runTicks(1, Duration.ZERO)).isGreaterThan(100);
    }

    @Test
    void onlySustainedLagCountsAsOverload() {
        runTicks(2, Duration.ofSeconds(30));
        assertThat(queue.isOverloaded()).isFalse();
        runTicks(60, Duration.ofSeconds(2));
        assertThat(queue.isOverloaded()).isTrue();
        runTicks(60, Duration.ZERO);
        assertThat(queue.isOverloaded()).isFalse();
    }

    @Test
    void lagGrowsWhileTheMeasurementTaskIsStillQueued() {
        QueueDelayMeter meter = new QueueDelayMeter(startedCalls::add, () -> nowNanos);
        assertThat(meter.measure()).isZero();
        nowNanos += 700;
        assertThat(meter.measure()).hasNanos(700);
        assertThat(finishStartedCalls()).isEqualTo(1);
    }

    @Test
    void unreachableServersHaveTheirOwnLimitAndBackoff() {
        assertThat(settings().backoff(9)).hasSeconds(5);
        limits = new ProbeSettings.Limits(0, 300, 2, 2, Duration.ofSeconds(30), false);
        submit(Priority.DEAD, 5);
        assertThat(startedCalls).hasSize(2);
        assertThat(Stream.of(1, 2, 3, 99_999)
                        .map(failureCount -> settings().backoff(failureCount).toSeconds()))
                .containsExactly(10L, 20L, 30L, 30L);
    }

    @Test
    void thePingRateLimitLengthensThePingPeriodOnlyInLargeFleets() {
        assertThat(Stream.of(1, 30, 300, 25_000)
                        .map(sourceCount -> settings().pingPeriod(sourceCount).toMillis()))
                .containsExactly(100L, 100L, 1000L, 2000L);
    }

    @Test
    void fewRoutineProbesRunAtOnceWhileTheNodeLags() {
        runTicks(3, Duration.ofMillis(200));
        submit(Priority.ROUTINE, 1000);

        IntStream.range(0, 50).forEach(i -> queue.tick(Duration.ofMillis(200)));
        assertThat(startedCalls).hasSize(40);

        IntStream.range(0, 50).forEach(i -> queue.tick(Duration.ZERO));
        assertThat(startedCalls).hasSize(300);
    }
}
