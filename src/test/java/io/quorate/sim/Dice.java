package io.quorate.sim;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/** The random choices of one script. */
record Dice(SplittableRandom random) {

    boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    /** From {@code min} to {@code max}, both included. */
    int between(int min, int max) {
        return random.nextInt(min, max + 1);
    }

    <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    Duration millis(int min, int max) {
        return Duration.ofMillis(between(min, max));
    }

    Dice split() {
        return new Dice(random.split());
    }
}
