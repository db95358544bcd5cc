package io.quorate.app.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.lang.management.MemoryUsage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeapLimiterTest {

    @ParameterizedTest
    @CsvSource({"0, 100, 33", "20, 100, 53", "70, 100, 106", "200, 100, 501", "200, 900, 501", "200, 2000, 301"})
    void collectsALargeHeapLaterWhileItGrowsSlowly(long liveMegabytes, long kilobytesPerSecond, long dueAtMegabytes) {
        HeapLimiter limiter = new HeapLimiter();
        long used = liveMegabytes << 20;

        while (!limiter.isDue(used, liveMegabytes << 20)) {
            used += kilobytesPerSecond << 10;
        }

        assertThat(used >> 20).isCloseTo(dueAtMegabytes, within(1L));
    }

    @Test
    void aBurstInASteadyHeapCausesNoCollection() {
        HeapLimiter limiter = new HeapLimiter();
        long live = 120L << 20;
        for (int second = 0; second < 100; second++) {
            assertThat(limiter.isDue(live + (second < 80 ? 55L << 20 : 85L << 20), live))
                    .isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({"150, 4000, 375", "150, 340, 255", "0, 4000, 0"})
    void waitsForTheExpectedLiveDataButNotUntilTheHeapIsFull(long expected, long max, long limit) {
        assertThat(HeapLimiter.isWorthAPause(new MemoryUsage(0, limit, max, max), expected))
                .isFalse();
        assertThat(HeapLimiter.isWorthAPause(new MemoryUsage(0, limit + 1, max, max), expected))
                .isTrue();
    }
}
