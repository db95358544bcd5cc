package io.quorate.recovery.plan.failover;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.ServerSteps;
import io.quorate.operations.plan.Stage;
import io.quorate.operations.plan.Step;
import io.quorate.recovery.plan.Measurement;
import io.quorate.recovery.plan.RecoveryPlan;
import io.quorate.recovery.plan.RecoveryPolicy;
import io.quorate.recovery.plan.ReplicaPosition;
import java.util.ArrayList;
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
     * @param repointedReplicas replicas that are already repointed to the successor; the plan starts those that are
     *     stopped
     */
    public RecoveryPlan plan(
            PrimaryFailure failure, Instance successor, Measurement measurement, List<Instance> repointedReplicas) {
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
        PromotionSteps steps = new PromotionSteps(policy, failure);
        return new RecoveryPlan(
                successor.key(),
                Plan.EMPTY,
                Plan.EMPTY,
                successor.isReadOnly() ? steps.makeWritable(successor.key()) : Plan.EMPTY,
                planToStartRepointedReplicas(successor.key(), repointedReplicas)
                        .then(steps.repoint(successor, repointPlan.moves())),
                policy.promotion().appliesMySqlPromotion() ? steps.fencing() : Plan.EMPTY,
                repointPlan.lostReplicas(),
                List.of(),
                remainingCandidates.candidates().stream()
                        .filter(repointPlan::isAhead)
                        .map(Candidate::key)
                        .toList(),
                Optional.empty(),
                List.of(),
                remainingCandidates.recoveryMethodName());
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

    private Plan planToStartRepointedReplicas(InstanceKey successor, List<Instance> repointedReplicas) {
        List<ServerSteps> serverSteps = new ArrayList<>();
        for (Instance replica : repointedReplicas) {
            replica.channel()
                    .filter(channel -> channel.source().equals(successor)
                            && !channel.ioThread().isRunning())
                    .ifPresent(channel -> serverSteps.add(ServerSteps.of(
                            replica.key(),
                            ServerSteps.FailurePolicy.MARK_LOST,
                            Step.StartReplication.withShortNetTimeout(replica.key(), channel.name()),
                            new Step.AwaitReplicating(
                                    replica.key(),
                                    channel.name(),
                                    policy.lostServers().repointTimeout()))));
        }
        return serverSteps.isEmpty()
                ? Plan.EMPTY
                : Plan.of(new Stage("Start the replicas that were repointed and are still stopped", serverSteps));
    }
}
