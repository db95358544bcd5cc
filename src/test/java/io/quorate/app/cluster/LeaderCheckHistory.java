package io.quorate.app.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The nodes' responses to {@code leader-check}, checked for two simultaneous leaders. A node evaluates the check at
 * some instant between call and return, so two overlapping positive responses prove nothing. But a node that responds
 * positively twice in a row was the leader in between, so no positive check of another node may lie entirely within
 * that interval.
 *
 * <p>This assumes that leadership cannot move away and back between two checks, which are tens of milliseconds apart.
 */
final class LeaderCheckHistory {

    /** One check; a failed request counts as negative. Times are in nanoseconds on a single clock. */
    record Check(int node, long callNanos, long returnNanos, boolean isLeader) {}

    /** Another node claimed leadership between two consecutive positive checks of one node. */
    record Violation(Check first, Check second, Check other) {}

    private final List<List<Check>> checksByNode;

    /** @param checksByNode each node's checks, in call order */
    LeaderCheckHistory(List<List<Check>> checksByNode) {
        this.checksByNode = checksByNode.stream().map(List::copyOf).toList();
    }

    Optional<Violation> firstViolation() {
        for (List<Check> checks : checksByNode) {
            for (int i = 1; i < checks.size(); i++) {
                if (checks.get(i - 1).isLeader && checks.get(i).isLeader) {
                    Optional<Violation> violation = violationBetween(checks.get(i - 1), checks.get(i));
                    if (violation.isPresent()) {
                        return violation;
                    }
                }
            }
        }
        return Optional.empty();
    }

    private Optional<Violation> violationBetween(Check first, Check second) {
        for (List<Check> checks : checksByNode) {
            for (int i = indexOfFirstCheckAfter(checks, first.returnNanos);
                    i < checks.size() && checks.get(i).callNanos <= second.callNanos;
                    i++) {
                Check other = checks.get(i);
                if (other.isLeader && other.node != first.node && other.returnNanos < second.callNanos) {
                    return Optional.of(new Violation(first, second, other));
                }
            }
        }
        return Optional.empty();
    }

    private static int indexOfFirstCheckAfter(List<Check> checks, long instant) {
        int low = 0;
        int high = checks.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (checks.get(middle).callNanos > instant) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    long leaderClaimCount() {
        return checksByNode.stream()
                .flatMap(List::stream)
                .filter(Check::isLeader)
                .count();
    }

    /** The longest time without a positive response from any node, in nanoseconds. */
    long longestLeaderlessNanos() {
        List<Check> positiveChecks = new ArrayList<>();
        checksByNode.forEach(checks -> checks.stream().filter(Check::isLeader).forEach(positiveChecks::add));
        positiveChecks.sort((a, b) -> Long.compare(a.returnNanos, b.returnNanos));
        long longest = 0;
        for (int i = 1; i < positiveChecks.size(); i++) {
            longest = Math.max(longest, positiveChecks.get(i).returnNanos - positiveChecks.get(i - 1).returnNanos);
        }
        return longest;
    }
}
