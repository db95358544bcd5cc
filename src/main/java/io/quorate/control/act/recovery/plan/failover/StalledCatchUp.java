package io.quorate.control.act.recovery.plan.failover;

import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.RecoveryPlan;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.model.Blockage;
import io.quorate.model.InstanceKey;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether to replace a candidate whose catch-up makes no progress. The candidate is only ranked lower, never
 * ruled out, because it may just be applying a large transaction. Pure.
 *
 * @param plan the plan whose catch-up is running
 */
public record StalledCatchUp(DeadPrimaryPlanner planner, PrimaryFailure failure, RecoveryPlan plan) {

    /**
     * Returns a measurement in which the candidate is marked as stalled, if the planner then chooses a better
     * candidate. Returns empty if the recovery has to keep waiting.
     *
     * @param currentMeasurement the replicas' fresh positions, including any blockage of each replica
     * @param threadState describes the stalled candidate's replication threads
     */
    public Optional<Measurement> measurementForAlternative(Measurement currentMeasurement, String threadState) {
        Map<InstanceKey, String> stalledCandidates = new HashMap<>(currentMeasurement.stalledCandidates());
        stalledCandidates.put(plan.successor(), threadState);
        Measurement withAllStallsMarked = currentMeasurement.withStalledCandidates(stalledCandidates);
        if (acceptableAlternativePlan(withAllStallsMarked).isPresent()) {
            return Optional.of(withAllStallsMarked);
        }
        // Also consider the candidates that stalled earlier, but accept one only if it has caught up in the meantime.
        Measurement withCurrentStallMarked =
                currentMeasurement.withStalledCandidates(Map.of(plan.successor(), threadState));
        return acceptableAlternativePlan(withCurrentStallMarked)
                .filter(alternativePlan -> alternativePlan.firstWaitStep().isEmpty())
                .map(alternativePlan -> withCurrentStallMarked);
    }

    /** The replicas from which the candidate copies transactions. */
    public Set<InstanceKey> donors() {
        return donorsIn(plan);
    }

    private static Set<InstanceKey> donorsIn(RecoveryPlan plan) {
        return plan.catchUp().steps().stream()
                .flatMap(step -> step instanceof Step.ChangeSource change ? Stream.of(change.source()) : Stream.empty())
                .collect(Collectors.toSet());
    }

    private Optional<RecoveryPlan> acceptableAlternativePlan(Measurement measurement) {
        return planner.decide(failure, measurement)
                .fold(Optional::of, refusal -> Optional.<RecoveryPlan>empty())
                .filter(alternativePlan -> !isBlocked(alternativePlan.successor(), measurement))
                .filter(alternativePlan -> plan.replicasAhead().containsAll(alternativePlan.replicasAhead()))
                .filter(alternativePlan -> plan.promotesFilteredReplica() || !alternativePlan.promotesFilteredReplica())
                .filter(alternativePlan -> !waitsForBlockedDonor(alternativePlan, measurement));
    }

    private boolean waitsForBlockedDonor(RecoveryPlan alternativePlan, Measurement measurement) {
        return CandidateSet.of(failure, measurement.positions()).candidates().stream()
                .filter(donor -> !donor.areRelayLogsApplied() && isBlocked(donor.key(), measurement))
                .anyMatch(donor -> donorsIn(alternativePlan).contains(donor.key()));
    }

    private static boolean isBlocked(InstanceKey replica, Measurement measurement) {
        return measurement.stalledCandidates().containsKey(replica)
                || Optional.ofNullable(measurement.positions().get(replica))
                        .flatMap(ReplicaPosition::blockage)
                        .filter(cause -> cause != Blockage.TABLE_LOCK)
                        .isPresent();
    }
}
