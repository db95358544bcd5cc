package io.quorate.control.observe.probing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CallSlotsTest {

    private static final Duration POLL = Duration.ofSeconds(5);

    private static InstanceKey key(int number) {
        return new InstanceKey("db" + number, 3306);
    }

    @Test
    void noCallIsLaterThanItsPeriodAndSlotsRepeatAtThatPeriod() {
        Random random = new Random(TestSeed.get());
        for (int i = 0; i < 5_000; i++) {
            Duration period = Duration.ofMillis(random.nextInt(10, 10_000));
            int sources = random.nextInt(31, 5_000);
            Instant now = Instant.ofEpochMilli(random.nextLong(1L << 41));

            Duration delay = CallSlots.delay(key(-1), key(i), period, sources, now);

            assertThat(delay).isPositive().isLessThanOrEqualTo(period);
            assertThat(CallSlots.delay(key(-1), key(i), period, sources, now.plus(delay)))
                    .isEqualTo(period);
            assertThat(CallSlots.delay(key(-2), key(i), period, sources, now))
                    .as("a sibling")
                    .isEqualTo(delay);
            assertThat(CallSlots.delay(key(i), key(i), period, sources, now))
                    .as("the source")
                    .isNotEqualTo(delay);
        }
    }

    @Test
    void aSmallFleetWaitsTheFullPeriod() {
        assertThat(CallSlots.delay(key(1), key(1), POLL, 30, Instant.ofEpochMilli(123)))
                .isEqualTo(POLL);
    }

    @Test
    void numberedHostsAreSpreadEvenly() {
        Map<Duration, Long> perSlot = IntStream.range(0, 2_500)
                .mapToObj(i -> CallSlots.delay(key(i), key(i), POLL, 2_500, Instant.EPOCH))
                .collect(Collectors.groupingBy(delay -> delay, Collectors.counting()));

        assertThat(perSlot.values()).allMatch(count -> count >= 16 && count <= 64);
    }
}
