package io.quorate.consensus.raft.sim;

import java.util.ArrayList;
import java.util.List;

final class Mutants {

    private Mutants() {}

    static List<Mutant> all() {
        List<Mutant> mutants = new ArrayList<>(ShellMutants.ALL);
        mutants.addAll(CoreMutants.ALL);
        return mutants;
    }
}
