package io.quorate.probing;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ProbeQueueTest {
    private final Deque<Runnable> started = new ArrayDeque<>();
    private long nanos;
    private ProbeSettings.Limits limits = ProbeSettings.Limits.DEFAULT;
    private final ProbeQueue queue = new ProbeQueue(this::settings, started::add, started::add, () -> nanos);

    private ProbeSettings settings() {
        ProbeSettings base = ProbeSettings.DEFAULT;
        return new ProbeSettings(
                base.pollPeriod(), base.minPingPeriod(), base.pingTimeout(), base.probeTimeout(), 300, limits);
    }

    private List<ProbeQueue.Ticket> submit(Priority priority, int count) {
        return Stream.generate(() -> queue.submit(priority, () -> {}))
                .limit(count)
                .toList();
    }

    private int finishAll() {
        int count = 0;
        for (; !started.isEmpty(); count++) {
            started.remove().run();
        }
        return count;
    }

    /** Runs the given number of ticks and returns how many calls ran in the last tick. */
    private int ticks(int count, Duration lag) {
        int calls = 0;
        for (int i = 0; i < count; i++) {
            nanos += ProbeQueue.TICK.toNanos();
            queue.tick(lag);
            calls = finishAll();
        }
        return calls;
    }

    @ParameterizedTest
    @EnumSource(Priority.class)
    void hungCallsDoNotDelayCallsOfAnotherPriority(Priority priority) {
        Stream.of(Priority.values()).filter(other -> other != priority).forEach(other -> submit(other, 1000));
        started.clear();
        submit(priority, 1);
        assertThat(started).hasSize(1);
    }

    @Test
    void aWaitingCallCanGetAHigherPriorityOrBeCancelled() {
        List<ProbeQueue.Ticket> tickets = submit(Priority.ROUTINE, 302);
        queue.raisePriority(tickets.get(0), Priority.REQUESTED);
        assertThat(started).hasSize(300);
        queue.raisePriority(tickets.get(301), Priority.REQUESTED);
        assertThat(started).hasSize(301);
        queue.cancel(tickets.get(300));
        assertThat(finishAll()).isEqualTo(301);
    }

    @Test
    void routineProbesYieldWhileTheNodeLags() {
        ticks(1, Duration.ZERO);
        submit(Priority.ROUTINE, 5000);
        assertThat(ticks(10, Duration.ofMillis(200))).isEqualTo(10);
        submit(Priority.REQUESTED, 500);
        assertThat(finishAll()).isEqualTo(500);
        assertThat(ticks(30, Duration.ZERO)).isGreaterThan(100);
    }

    @Test
    void onlyALastingDelayIsAnOverload() {
        ticks(2, Duration.ofSeconds(30));
        assertThat(queue.isOverloaded()).isFalse();
        ticks(60, Duration.ofSeconds(2));
        assertThat(queue.isOverloaded()).isTrue();
        ticks(60, Duration.ZERO);
        assertThat(queue.isOverloaded()).isFalse();
    }

    @Test
    void lagIncludesAPendingMeasurementTask() {
        LagMeter meter = new LagMeter(started::add, () -> nanos);
        assertThat(meter.measure()).isZero();
        nanos += 700;
        assertThat(meter.measure()).hasNanos(700);
        assertThat(finishAll()).isEqualTo(1);
    }

    @Test
    void unreachableServersHaveTheirOwnLimitAndBackoff() {
        assertThat(settings().backoff(9)).hasSeconds(5);
        limits = new ProbeSettings.Limits(0, 300, 2, 2, Duration.ofSeconds(30), false);
        submit(Priority.DEAD, 5);
        assertThat(started).hasSize(2);
        assertThat(Stream.of(1, 2, 3, 99_999).map(n -> settings().backoff(n).toSeconds()))
                .containsExactly(10L, 20L, 30L, 30L);
    }

    @Test
    void thePingBudgetSlowsOnlyLargeFleets() {
        assertThat(Stream.of(1, 30, 300, 25_000)
                        .map(n -> settings().pingPeriod(n).toMillis()))
                .containsExactly(100L, 100L, 1000L, 2000L);
    }
}
