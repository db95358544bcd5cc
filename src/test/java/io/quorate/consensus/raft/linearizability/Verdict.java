package io.quorate.consensus.raft.linearizability;

import java.util.List;
import java.util.stream.Collectors;

/** The result of a linearizability check. */
public sealed interface Verdict {

    record Linearizable(int operationCount) implements Verdict {}

    /**
     * No sequential order of one key's operations produces the recorded results.
     *
     * @param prefix the shortest failing prefix of the key's history, in call order; operations not answered by its end
     *     have an unknown outcome
     */
    record NotLinearizable(String key, List<Operation> prefix) implements Verdict {
        public NotLinearizable {
            prefix = List.copyOf(prefix);
        }

        @Override
        public String toString() {
            return "not linearizable: key " + key + ", no sequential order produces the results of these "
                    + prefix.size() + " operations:\n"
                    + prefix.stream().map(operation -> "  " + operation).collect(Collectors.joining("\n"));
        }
    }

    /** The search exceeded its step limit, because the test has too many concurrent operations. */
    record Undecided(String key, long steps) implements Verdict {}

    default boolean isLinearizable() {
        return this instanceof Linearizable;
    }
}
