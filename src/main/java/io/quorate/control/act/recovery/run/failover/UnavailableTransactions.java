package io.quorate.control.act.recovery.run.failover;

import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.control.act.recovery.plan.failover.DeadPrimaryPlanner;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Verdict;
import java.util.List;
import java.util.Optional;

/**
 * Tracks transactions that become unavailable during a failover. A replica had them when the first candidate was
 * chosen, but has since failed or restarted, so a later candidate cannot get them. They no longer show up when the
 * replicas' positions are read again.
 */
final class UnavailableTransactions {

    private final DeadPrimaryPlanner planner;
    private Optional<Measurement> firstMeasurement = Optional.empty();

    UnavailableTransactions(DeadPrimaryPlanner planner) {
        this.planner = planner;
    }

    /** Call each time a candidate is chosen. Only the first measurement is kept. */
    void remember(Measurement measurement) {
        firstMeasurement = firstMeasurement.or(() -> Optional.of(measurement));
    }

    /** Whether the candidate has the unavailable transactions after its catch-up. */
    Verdict check(PrimaryFailure failure, Measurement latestMeasurement, ReplicaPosition candidate) {
        return firstMeasurement
                .filter(earlierMeasurement -> earlierMeasurement.positions().containsKey(candidate.key()))
                .filter(earlierMeasurement ->
                        !droppedReplicas(latestMeasurement).isEmpty())
                .map(earlierMeasurement -> planner.checkComplete(failure, earlierMeasurement, candidate))
                .orElseGet(Verdict::allowed)
                .withReason(shortfall ->
                        candidate.key() + " cannot get the transactions of a replica that failed during the"
                                + " failover: " + shortfall);
    }

    /**
     * A message naming the servers that may still hold these transactions: the replicas of the failed replicas.
     * Empty if there are no such servers.
     */
    List<String> describePossibleHolders(PrimaryFailure failure, Measurement latestMeasurement) {
        List<InstanceKey> holders = droppedReplicas(latestMeasurement).stream()
                .flatMap(replica -> failure.topology().replicasOf(replica).stream())
                .map(Member::key)
                .toList();
        return holders.isEmpty()
                ? List.of()
                : List.of(holders + " may hold transactions that the new primary lacks. Save them from there or from "
                        + failure.failed() + " before rebuilding those servers");
    }

    private List<InstanceKey> droppedReplicas(Measurement latestMeasurement) {
        return firstMeasurement.stream()
                .flatMap(earlierMeasurement -> earlierMeasurement.positions().keySet().stream())
                .filter(key -> latestMeasurement.failures().containsKey(key)
                        || latestMeasurement.excludedCandidates().containsKey(key))
                .toList();
    }
}
