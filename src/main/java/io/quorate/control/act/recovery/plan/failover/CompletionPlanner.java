package io.quorate.control.act.recovery.plan.failover;

import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.RecoveryPlan;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.control.act.recovery.plan.SemiSyncRoles;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Annotations;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.health.SemiSyncVerdict;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Plans the rest of a failover that was interrupted after replication had been reset on the successor. No other server
 * may be promoted at that point. The plan makes the successor writable if necessary, and repoints the replicas that
 * still replicate from the dead primary.
 *
 * <p>Pure: the same arguments give the same plan.
 */
public final class CompletionPlanner {

    private final RecoveryPolicy policy;

    public CompletionPlanner(RecoveryPolicy policy) {
        this.policy = policy;
    }

    /**
     * Whether the successor has already been promoted, meaning that it no longer replicates from the dead primary or
     * from any other server of the topology. A co-primary keeps its source, so it counts as promoted once it is
     * writable.
     */
    public static boolean isPromoted(Instance successor, PrimaryFailure failure) {
        if (failure.isOtherCoPrimary(successor.key())) {
            return !successor.isReadOnly();
        }
        return successor
                .channel()
                .map(channel -> !channel.source().equals(failure.failed())
                        && failure.topology().member(channel.source()).isEmpty())
                .orElse(true);
    }

    /**
     * Plans the remaining steps.
     *
     * @param successor the current state of the promoted server
     * @param measurement the positions of the remaining replicas
     * @param repointedReplicas replicas that are already repointed to the successor
     * @param storedRecord the record that the interrupted failover has stored for the successor
     */
    public RecoveryPlan plan(
            PrimaryFailure failure,
            Instance successor,
            Measurement measurement,
            List<Instance> repointedReplicas,
            Optional<Acknowledgers> storedRecord) {
        SortedMap<InstanceKey, String> unreachableReplicas = new TreeMap<>(measurement.failures());
        OrphanedReplicas.unreachable(failure.topology(), failure.failed())
                .forEach(member -> unreachableReplicas.putIfAbsent(member.key(), "it is unreachable"));
        CandidateSet remainingCandidates =
                CandidateSet.of(failure, withoutRepointed(measurement.positions(), successor.key()));
        Optional<ReplicationProgress> successorProgress = remainingCandidates.areComparedByCoordinates()
                ? Optional.empty()
                : successor.gtid().executed().map(ReplicationProgress.Transactions::new);
        RepointPlan repointPlan = new RepointPlan(
                new RepointPlan.NewPrimary(successor, successorProgress, /* canStartAtBinlogEnd= */ false),
                remainingCandidates.candidates(),
                unreachableReplicas,
                policy);
        // A writable successor keeps its settings, so its record must not promise more than it enforces.
        Optional<Acknowledgers> limit = successor.isReadOnly()
                ? storedRecord
                : Optional.of(storedRecord
                        .orElse(Acknowledgers.NONE)
                        .withCountAtMost(SemiSyncVerdict.of(successor).guaranteedCount()));
        Optional<SemiSyncRoles> roles = FailoverRoles.assign(
                        failure,
                        policy,
                        successor,
                        repointPlan.moves(),
                        possibleAcknowledgers(successor.key(), repointedReplicas))
                .map(assigned -> limit.map(assigned::limitedBy).orElse(assigned));
        PromotionSteps steps = new PromotionSteps(policy, failure, roles);
        return new RecoveryPlan(
                successor.key(),
                Plan.EMPTY,
                Plan.EMPTY,
                successor.isReadOnly()
                        ? steps.inheritSemiSync(successor, repointPlan.moves())
                                .then(steps.makeWritable(successor.key()))
                        : Plan.EMPTY,
                steps.repoint(successor, repointPlan.moves()),
                policy.promotion().appliesMySqlPromotion() ? steps.fencing() : Plan.EMPTY,
                repointPlan.lostReplicas(),
                List.of(),
                remainingCandidates.candidates().stream()
                        .filter(repointPlan::isAhead)
                        .map(Candidate::key)
                        .toList(),
                Optional.empty(),
                List.of(),
                remainingCandidates.recoveryMethodName(),
                roles,
                Optional.empty());
    }

    /** The repointed replicas that acknowledge already, or that the failover will start. */
    private static List<Member> possibleAcknowledgers(InstanceKey successor, List<Instance> repointedReplicas) {
        return repointedReplicas.stream()
                .filter(replica -> replica.channel()
                        .filter(channel -> channel.source().equals(successor)
                                && (replica.semiSync().replicaActive()
                                        || !channel.ioThread().isRunning()))
                        .isPresent())
                .map(replica -> Observation.unprobed(replica.key()).succeeded(replica, Instant.EPOCH, Instant.EPOCH))
                .map(observation -> new Member(observation, Annotations.NONE, 1, /* isCoPrimary= */ false))
                .toList();
    }

    /**
     * Removes the replicas that already replicate from the successor. The successor takes writes, so these replicas may
     * hold transactions newer than its last probe, and would wrongly appear to be ahead of it.
     */
    private static Map<InstanceKey, ReplicaPosition> withoutRepointed(
            Map<InstanceKey, ReplicaPosition> positions, InstanceKey successor) {
        Map<InstanceKey, ReplicaPosition> remainingPositions = new TreeMap<>(positions);
        remainingPositions
                .values()
                .removeIf(replicaPosition -> replicaPosition.channels().stream()
                        .anyMatch(channel -> channel.source().equals(successor)));
        return remainingPositions;
    }
}
