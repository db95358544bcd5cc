package io.quorate.consensus.raft.sim;

import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/** A random stream. Each component has its own, so that a change in one does not alter the others' random choices. */
final class SeededRandom {

    private final SplittableRandom random;

    SeededRandom(long seed, String streamName) {
        // SplittableRandom mixes its seed well, and String.hashCode is the same on every machine.
        this.random = new SplittableRandom(seed * 0x9E3779B97F4A7C15L + streamName.hashCode());
    }

    /** Returns true with the given probability. */
    boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    /** From 0, inclusive, to the bound, exclusive. */
    int nextInt(int bound) {
        return random.nextInt(bound);
    }

    long between(long low, long highInclusive) {
        return low >= highInclusive ? low : random.nextLong(low, highInclusive + 1);
    }

    long nextLong() {
        return random.nextLong();
    }

    double nextDouble(double low, double high) {
        return low + random.nextDouble() * (high - low);
    }

    long exponential(long mean) {
        return (long) (-Math.log(1 - random.nextDouble()) * mean);
    }

    <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Shuffles in place. */
    void shuffle(List<?> list) {
        java.util.Collections.shuffle(list, new Random(random.nextLong()));
    }
}
