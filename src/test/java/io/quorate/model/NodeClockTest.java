package io.quorate.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeClockTest {

    private static final Instant START = Instant.parse("2026-03-01T10:00:00Z");

    private Instant wallClock = START;
    private long nanos = -5_000_000_000L;
    private Duration nextPause = Duration.ZERO;
    private final NodeClock clock = new NodeClock(this::readWallClock, () -> nanos);

    private Instant readWallClock() {
        advance(nextPause);
        nextPause = Duration.ZERO;
        return wallClock;
    }

    private void advance(Duration time) {
        wallClock = wallClock.plus(time);
        nanos += time.toNanos();
    }

    @ParameterizedTest
    @ValueSource(ints = {-2, 2})
    void aWallClockStepChangesTheOffsetButNotElapsedTime(int hours) {
        advance(Duration.ofSeconds(3));
        wallClock = wallClock.plus(Duration.ofHours(hours));
        advance(Duration.ofSeconds(4));

        assertThat(clock.instant()).isEqualTo(START.plusSeconds(7));
        assertThat(clock.wallClockOffset()).isEqualTo(Duration.ofHours(hours));

        wallClock = wallClock.minus(Duration.ofHours(hours)).plusMillis(30);
        assertThat(clock.wallClockOffset()).isZero();
    }

    @Test
    void ignoresSmallWallClockStepsUntilTheyAddUpToASecond() {
        wallClock = wallClock.plusMillis(600);
        assertThat(clock.wallClockOffset()).isZero();
        wallClock = wallClock.plusMillis(600);
        assertThat(clock.wallClockOffset()).isEqualTo(Duration.ofMillis(1200));
        wallClock = wallClock.plusMillis(600);
        assertThat(clock.wallClockOffset()).isEqualTo(Duration.ofMillis(1200));
    }

    @Test
    void aThreadPauseIsNotTreatedAsAWallClockStep() {
        nextPause = Duration.ofSeconds(20);

        assertThat(clock.wallClockOffset()).isZero();
        assertThat(clock.instant()).isEqualTo(START.plusSeconds(20));
    }

    @Test
    void shiftMovesTheNodeClockButNotTheDisplayedTime() {
        clock.shift(Duration.ofHours(-3));

        assertThat(clock.instant()).isEqualTo(START.minus(Duration.ofHours(3)));
        assertThat(clock.instant().plus(clock.wallClockOffset())).isEqualTo(START);
    }
}
