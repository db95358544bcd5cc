package io.quorate.control.act.operations.plan.server;

import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.SemiSyncRule;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.Step.SetSemiSync.Side;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.PromotionRule;
import io.quorate.model.SemiSync;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The semi-sync changes to make before a replica starts. A change that is not possible is reported as a risk and does
 * not prevent the start.
 *
 * @param steps empty if the settings are already correct
 */
record SemiSyncAtStart(List<Step> steps, List<String> risks) {

    /** Returns the replica's source and that source's replicas; empty if the replica has no semi-sync priority. */
    static List<InstanceKey> serversToProbe(Topology knownTopology, InstanceKey key) {
        Optional<Member> member = knownTopology.member(key);
        boolean hasPriority = member.flatMap(Member::instance)
                .map(instance -> instance.semiSync().priority() > 0)
                .orElse(false);
        List<InstanceKey> keys = new ArrayList<>();
        if (hasPriority) {
            knownTopology.sourceOf(key).map(Member::key).ifPresent(source -> {
                keys.add(source);
                knownTopology.replicasOf(source).stream().map(Member::key).forEach(keys::add);
            });
        }
        return keys;
    }

    static SemiSyncAtStart of(Replica replica, PlanContext planContext) {
        SemiSync semiSync = replica.instance().semiSync();
        List<Step> steps = new ArrayList<>();
        List<String> risks = new ArrayList<>();
        if (planContext.member(replica.source()).flatMap(Acknowledgers::of).isPresent()) {
            // The durability policy chooses the acknowledging replicas.
            return new SemiSyncAtStart(steps, risks);
        }
        boolean hasPriority = semiSync.priority() > 0;
        if (!semiSync.isAvailable()) {
            if (hasPriority) {
                risks.add(replica.key() + " has a semi-sync priority of " + semiSync.priority()
                        + " but no semi-sync plugin, so it will not acknowledge transactions");
            }
            return new SemiSyncAtStart(steps, risks);
        }
        if (hasPriority && semiSync.sourceEnabled()) {
            steps.add(new Step.SetSemiSync(replica.key(), Side.SOURCE, false));
        }
        Optional<Boolean> desiredSetting = planContext.policy().semiSync() == SemiSyncRule.ALL
                ? desiredSettingByPriority(replica, planContext)
                : desiredSettingByReplicaCount(replica, planContext, risks);
        desiredSetting
                .filter(shouldEnable -> shouldEnable != semiSync.replicaEnabled())
                .ifPresent(shouldEnable -> steps.add(new Step.SetSemiSync(replica.key(), Side.REPLICA, shouldEnable)));
        return new SemiSyncAtStart(steps, risks);
    }

    /**
     * Returns whether replica-side semi-sync should be on, judging by the replica's priority and promotion rule; empty
     * to leave the setting unchanged.
     */
    private static Optional<Boolean> desiredSettingByPriority(Replica replica, PlanContext planContext) {
        if (replica.instance().semiSync().priority() <= 0) {
            return Optional.empty();
        }
        PromotionRule rule =
                planContext.member(replica.key()).map(Member::promotionRule).orElse(PromotionRule.NEUTRAL);
        return Optional.of(SemiSyncRule.shouldAcknowledge(replica.instance().semiSync(), rule));
    }

    /**
     * Returns whether replica-side semi-sync should be on, judging by how many semi-sync replicas the source needs;
     * empty to leave the setting unchanged. If the source is unreachable, the setting is left unchanged and the replica
     * still starts.
     */
    private static Optional<Boolean> desiredSettingByReplicaCount(
            Replica replica, PlanContext planContext, List<String> risks) {
        Optional<Instance> source =
                planContext.requireReachable(replica.source()).value();
        if (source.isEmpty()) {
            risks.add(replica.source() + " is unreachable: cannot check whether " + replica.key()
                    + " should be a semi-sync replica");
            return Optional.empty();
        }
        List<Member> running = planContext.replicasOf(replica.source()).stream()
                .filter(other -> other.isLastCheckValid()
                        && (other.isReplicating() || other.key().equals(replica.key())))
                .toList();
        return Optional.of(planContext
                .policy()
                .semiSync()
                .choose(running, source.get().semiSync())
                .contains(replica.key()));
    }
}
