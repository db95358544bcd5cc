package io.quorate.consensus.raft.linearizability;

import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Checks whether a history is linearizable. Keys are checked independently, because a history is linearizable if each
 * register's history is (Herlihy and Wing 1990, theorem 1).
 *
 * <p>The search is exponential in the number of concurrent operations. Use at most about ten clients per key, and
 * switch to a new key after about five operations with an unknown outcome.
 */
public final class LinearizabilityChecker {

    /** Ample for the concurrency that the class comment recommends. A search reaches this limit in a few seconds. */
    private static final long DEFAULT_MAX_STEPS = 20_000_000;

    private final long maxSteps;

    public LinearizabilityChecker() {
        this(DEFAULT_MAX_STEPS);
    }

    /** Limits the steps per key rather than the time, so that the verdict is the same on every machine. */
    public LinearizabilityChecker(long maxSteps) {
        this.maxSteps = maxSteps;
    }

    /** Reports the first key that is not linearizable, or else the first undecided key. */
    public Verdict check(Collection<Operation> history) {
        Map<String, List<Operation>> operationsByKey = history.stream()
                .filter(LinearizabilityChecker::isRelevant)
                .sorted(Comparator.comparingLong(Operation::callTime).thenComparingLong(Operation::id))
                .collect(Collectors.groupingBy(Operation::key, LinkedHashMap::new, Collectors.toList()));
        Optional<Verdict> firstUndecided = Optional.empty();
        for (Map.Entry<String, List<Operation>> register : operationsByKey.entrySet()) {
            Verdict verdict = checkRegister(register.getKey(), register.getValue());
            if (verdict instanceof Verdict.NotLinearizable) {
                return verdict;
            }
            if (verdict instanceof Verdict.Undecided) {
                firstUndecided = firstUndecided.or(() -> Optional.of(verdict));
            }
        }
        return firstUndecided.orElse(new Verdict.Linearizable(history.size()));
    }

    /** Operations that certainly had no effect, and unanswered reads, do not constrain the order. */
    private static boolean isRelevant(Operation operation) {
        return switch (operation.result()) {
            case OK -> true;
            case NO -> false;
            case UNKNOWN -> operation.kind() != Operation.Kind.READ;
        };
    }

    private Verdict checkRegister(String key, List<Operation> operations) {
        WingGongSearch.SearchResult searchResult = new WingGongSearch(operations, maxSteps).run();
        return switch (searchResult) {
            case LINEARIZABLE -> new Verdict.Linearizable(operations.size());
            case STEP_LIMIT_EXCEEDED -> new Verdict.Undecided(key, maxSteps);
            case NOT_LINEARIZABLE -> new Verdict.NotLinearizable(key, shortestFailingPrefix(operations));
        };
    }

    /** Every prefix of a linearizable history is linearizable, so a binary search finds the shortest failing prefix. */
    private List<Operation> shortestFailingPrefix(List<Operation> operations) {
        List<Long> returnTimes = operations.stream()
                .filter(Operation::isAnswered)
                .map(Operation::returnTime)
                .sorted()
                .distinct()
                .toList();
        int low = 0;
        int high = returnTimes.size() - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (new WingGongSearch(prefixUpTo(operations, returnTimes.get(middle)), maxSteps).run()
                    == WingGongSearch.SearchResult.NOT_LINEARIZABLE) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return prefixUpTo(operations, returnTimes.get(high));
    }

    private static List<Operation> prefixUpTo(List<Operation> operations, long endTime) {
        return operations.stream()
                .filter(operation -> operation.callTime() <= endTime)
                .map(operation -> operation.returnTime() <= endTime ? operation : operation.withUnknownOutcome())
                .filter(LinearizabilityChecker::isRelevant)
                .toList();
    }
}
