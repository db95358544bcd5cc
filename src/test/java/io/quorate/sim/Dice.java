package io.quorate.sim;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.ToIntFunction;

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

    <T> T pickWeighted(List<T> choices, ToIntFunction<T> weight) {
        int remaining = random.nextInt(choices.stream().mapToInt(weight).sum());
        for (T choice : choices) {
            remaining -= weight.applyAsInt(choice);
            if (remaining < 0) {
                return choice;
            }
        }
        throw new IllegalStateException("the weights have changed");
    }

    /** A seed for other dice. */
    long seed() {
        return random.nextInt(1_000_000_000);
    }

    Duration millis(int min, int max) {
        return Duration.ofMillis(between(min, max));
    }

    Dice split() {
        return new Dice(random.split());
    }
}
