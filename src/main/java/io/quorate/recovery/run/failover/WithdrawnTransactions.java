package io.quorate.recovery.run.failover;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.recovery.plan.Measurement;
import io.quorate.recovery.plan.ReplicaPosition;
import io.quorate.recovery.plan.failover.DeadPrimaryPlanner;
import io.quorate.recovery.plan.failover.PrimaryFailure;
import java.util.List;
import java.util.Optional;

/**
 * Transactions that a replica had when the first candidate was chosen, and that a later candidate cannot get because that
 * replica has failed or restarted. A later freeze no longer shows them.
 */
final class WithdrawnTransactions {

    private final DeadPrimaryPlanner planner;
    private Optional<Measurement> first = Optional.empty();

    WithdrawnTransactions(DeadPrimaryPlanner planner) {
        this.planner = planner;
    }

    /** Call with the measurement from which each candidate is chosen. */
    void remember(Measurement measurement) {
        first = first.or(() -> Optional.of(measurement));
    }

    /** Describes the withdrawn transactions that the candidate lacks after its catch-up; empty if it has them all. */
    Optional<String> describe(PrimaryFailure failure, Measurement latest, ReplicaPosition candidate) {
        return first.filter(before -> before.positions().containsKey(candidate.key()))
                .filter(before -> !droppedOut(latest).isEmpty())
                .flatMap(before -> planner.shortfall(failure, before, candidate))
                .map(shortfall -> candidate.key() + " cannot get the transactions of a replica that failed during the"
                        + " failover: " + shortfall);
    }

    /**
     * A message naming the servers that may still hold these transactions: the replicas of the failed replicas.
     * Empty if there are no such servers.
     */
    List<String> possibleHolders(PrimaryFailure failure, Measurement latest) {
        List<InstanceKey> holders = droppedOut(latest).stream()
                .flatMap(replica -> failure.topology().replicasOf(replica).stream())
                .map(Member::key)
                .toList();
        return holders.isEmpty()
                ? List.of()
                : List.of(holders + " may hold transactions that the new primary lacks. Save them from there or from "
                        + failure.failed() + " before rebuilding those servers");
    }

    private List<InstanceKey> droppedOut(Measurement latest) {
        return first.stream()
                .flatMap(before -> before.positions().keySet().stream())
                .filter(key ->
                        latest.failures().containsKey(key) || latest.ruledOut().containsKey(key))
                .toList();
    }
}
