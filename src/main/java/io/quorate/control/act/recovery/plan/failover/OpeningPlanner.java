package io.quorate.control.act.recovery.plan.failover;

import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.recovery.plan.RecoveryPlan;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.SemiSyncRoles;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Plans how to make a successor writable that an interrupted failover has already disconnected. Pure. */
public record OpeningPlanner(RecoveryPolicy policy) {

    /**
     * The plan moves no replica, because the intent says where each belongs.
     *
     * @param replicas the reachable servers that are to replicate from the successor
     * @param unreachable the servers that have just failed to answer, each with the reason
     */
    public RecoveryPlan plan(
            PrimaryFailure failure,
            Instance successor,
            List<Instance> replicas,
            Map<InstanceKey, String> unreachable,
            Optional<Acknowledgers> storedRecord) {
        Optional<SemiSyncRoles> roles = FailoverRoles.reassign(failure, policy, successor, replicas, storedRecord);
        PromotionSteps steps = new PromotionSteps(policy, failure, roles);
        SortedMap<InstanceKey, String> lost = new TreeMap<>(unreachable);
        OrphanedReplicas.unreachable(failure.topology(), failure.failed()).stream()
                .map(Member::key)
                .filter(key -> !key.equals(successor.key())
                        && replicas.stream().noneMatch(replica -> replica.key().equals(key)))
                .forEach(key -> lost.putIfAbsent(key, "it is unreachable"));
        return new RecoveryPlan(
                failure.failed(),
                successor.key(),
                Plan.EMPTY,
                Plan.EMPTY,
                successor.isReadOnly()
                        ? steps.inheritSemiSync(successor, replicas).then(steps.makeWritable(successor.key()))
                        : Plan.EMPTY,
                Plan.EMPTY,
                new FencingSteps(policy, failure).fence(failure.failed()),
                lost,
                Map.of(),
                Optional.empty(),
                List.of(),
                CandidateSet.of(failure, DeadPrimaryPlanner.latestPositions(failure))
                        .recoveryMethodName(),
                roles,
                Optional.empty());
    }
}
