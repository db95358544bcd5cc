package io.quorate.control.act.recovery.plan.failover;

import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.ReplicaRanking;
import io.quorate.control.act.recovery.plan.LastResort;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Ranks a source's replicas by the rules of a failover. Used to choose a replica for regroup,
 * {@code get-candidate-replica} and the recovery of an intermediate source.
 */
public record FailoverRanking(RecoveryPolicy policy) implements ReplicaRanking {

    /** Creates a ranking from the given operation policy and the default recovery policy. */
    public static FailoverRanking of(OperationPolicy operationPolicy) {
        RecoveryPolicy defaults = RecoveryPolicy.DEFAULT;
        return new FailoverRanking(new RecoveryPolicy(
                defaults.scope(),
                defaults.constraints(),
                defaults.promotion(),
                defaults.lostServers(),
                operationPolicy.compatibility(),
                new RecoveryPolicy.OtherFailures(
                        /* mustPromoteOtherCoPrimary= */ true, /* makesPrimaryWritable= */ false, operationPolicy),
                /* failsOnHookFailure= */ false));
    }

    public FailoverRanking withLastResort(LastResort lastResort) {
        return new FailoverRanking(policy.with(policy.constraints().with(lastResort)));
    }

    @Override
    public Result rank(Topology topology, InstanceKey source) {
        return rank(topology, source, key -> true);
    }

    /** Ranks the direct replicas that match the filter. */
    public Result rank(Topology topology, InstanceKey source, Predicate<InstanceKey> filter) {
        Optional<Member> member = topology.member(source);
        if (member.isEmpty()) {
            return Result.EMPTY;
        }
        Set<InstanceKey> directReplicas = topology.replicasOf(source).stream()
                .map(Member::key)
                .filter(filter)
                .collect(Collectors.toSet());
        PrimaryFailure failure = new PrimaryFailure(ProbeSkew.compensate(topology, source), source, Optional.empty());
        Selection selection = new DeadPrimaryPlanner(policyFor(member.get()))
                .selectionWithoutFreeze(failure, directReplicas::contains);
        Stream<InstanceKey> rankedKeys = selection.ranked().stream().map(Candidate::key);
        if (selection.eligible().isEmpty()) {
            return new Result(rankedKeys.toList(), Optional.empty(), Optional.empty());
        }
        InstanceKey best = selection.winner().candidate().key();
        return new Result(
                Stream.concat(Stream.of(best), rankedKeys).distinct().toList(),
                topology.instance(best),
                topology.instance(selection.mostAdvanced().key()));
    }

    /**
     * Relaxes the policy where the source is not a dead primary. The limits on a new primary's location and lag do not
     * apply below an intermediate source, and unapplied relay logs are normal while the source is alive.
     */
    private RecoveryPolicy policyFor(Member source) {
        RecoveryPolicy.Constraints relaxedConstraints =
                policy.constraints().withRelayLogPolicy(RecoveryPolicy.RelayLogPolicy.WAIT);
        if (source.depth() == 0 || source.isCoPrimary()) {
            return source.isLastCheckValid() ? policy.with(relaxedConstraints) : policy;
        }
        return policy.with(new RecoveryPolicy.Promotion(
                        /* appliesMySqlPromotion= */ false, /* detachesIfNotApplied= */ false))
                .with(relaxedConstraints
                        .withSameDataCenter(false)
                        .withSameRegion(false)
                        .withLagLimit(Optional.empty()));
    }
}
