package io.quorate.consensus.raft.sim;

/** An invariant was violated. */
final class SimulationFailure extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final String invariant;

    /**
     * @param invariant the invariant's name; see docs/internals/raft-testing.md
     * @param detail what was observed
     */
    SimulationFailure(String invariant, String detail) {
        super(invariant + ": " + detail);
        this.invariant = invariant;
    }

    SimulationFailure(String invariant, String detail, Throwable cause) {
        super(invariant + ": " + detail, cause);
        this.invariant = invariant;
    }

    String invariant() {
        return invariant;
    }

    static void check(boolean condition, String invariant, java.util.function.Supplier<String> detail) {
        if (!condition) {
            throw new SimulationFailure(invariant, detail.get());
        }
    }
}
