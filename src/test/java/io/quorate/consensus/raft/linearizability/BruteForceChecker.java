package io.quorate.consensus.raft.linearizability;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks linearizability by trying every order. Usable only for a handful of operations. */
final class BruteForceChecker {

    private BruteForceChecker() {}

    static boolean isLinearizable(List<Operation> history) {
        return isLinearizable(new ArrayList<>(history), Optional.empty());
    }

    private static boolean isLinearizable(List<Operation> remaining, Optional<String> value) {
        if (remaining.stream().noneMatch(Operation::isAnswered)) {
            return true;
        }
        for (Operation candidate : remaining) {
            boolean hasPendingPredecessor = remaining.stream()
                    .anyMatch(other -> other.isAnswered() && other.returnTime() < candidate.callTime());
            Optional<Register.State> stateAfter =
                    hasPendingPredecessor ? Optional.empty() : Register.apply(value, candidate);
            if (stateAfter.isPresent()) {
                List<Operation> otherOperations = new ArrayList<>(remaining);
                otherOperations.remove(candidate);
                if (isLinearizable(otherOperations, stateAfter.get().value())) {
                    return true;
                }
            }
        }
        return false;
    }
}
