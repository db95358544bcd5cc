package io.quorate.sim.mutation;

import io.quorate.mutation.Patch;
import io.quorate.sim.Invariant;
import java.util.List;

/**
 * A deliberate bug that the simulation must detect.
 *
 * @param invariant the invariant that the bug must violate
 * @param seed the seed that last caught the bug, which is tried first
 */
record Mutant(String bug, Invariant invariant, long seed, List<Patch> patches) {

    Mutant(String bug, Invariant invariant, long seed, Patch... patches) {
        this(bug, invariant, seed, List.of(patches));
    }

    @Override
    public String toString() {
        return bug;
    }
}
