package io.quorate.consensus.raft.sim;

import java.util.function.LongFunction;

/** Runs one seed against the (possibly mutated) Raft core that this class's class loader provides. Returns the violated
 * invariant, or an empty string. */
public final class MutantTrial implements LongFunction<String> {

    /** The number of events during which faults are injected, as in {@link RaftSimulationIT}. */
    static final int FAULT_PHASE_EVENTS = 10_000;

    @Override
    public String apply(long seed) {
        return run(seed, BugInjector.NONE);
    }

    static String run(long seed, BugInjector tampering) {
        return SeededRun.of(seed, FAULT_PHASE_EVENTS, tampering)
                .failure()
                .map(SeededRun.Failure::invariant)
                .orElse("");
    }
}
