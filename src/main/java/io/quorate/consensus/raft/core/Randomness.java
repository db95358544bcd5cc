package io.quorate.consensus.raft.core;

/** A seeded pseudorandom sequence: SplitMix64 (Steele, Lea and Flood 2014). */
final class Randomness {

    private static final long GOLDEN_GAMMA = 0x9E3779B97F4A7C15L;

    private Randomness() {}

    /** The generator's next state. */
    static long nextState(long state) {
        return state + GOLDEN_GAMMA;
    }

    /** The pseudorandom number for a generator state. */
    static long nextLong(long state) {
        long z = (state ^ (state >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }

    /** A number from 0 (inclusive) to the bound (exclusive). */
    static long nextLongBelow(long bound, long state) {
        return Long.remainderUnsigned(nextLong(state), bound);
    }
}
