package io.quorate.operations.plan.server;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.PromotionRule;
import io.quorate.model.SemiSync;
import io.quorate.model.Topology;
import io.quorate.operations.plan.Replica;
import io.quorate.operations.plan.SemiSyncRule;
import io.quorate.operations.plan.Situation;
import io.quorate.operations.plan.Step;
import io.quorate.operations.plan.Step.SetSemiSync.Side;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The switches of semi-sync that have to be turned before a replica is started. One that cannot be turned is no reason
 * not to replicate: it is told as a risk.
 *
 * @param steps none when all is right
 */
record SemiSyncAtStart(List<Step> steps, List<String> risks) {

    /** The servers whose present state decides; the replica itself is not named. */
    static List<InstanceKey> looksAt(Topology known, InstanceKey key) {
        Optional<Member> member = known.member(key);
        boolean matters = member.flatMap(Member::instance)
                .map(instance -> instance.semiSync().priority() > 0)
                .orElse(false);
        List<InstanceKey> keys = new ArrayList<>();
        if (matters) {
            known.sourceOf(key).map(Member::key).ifPresent(source -> {
                keys.add(source);
                known.replicasOf(source).stream().map(Member::key).forEach(keys::add);
            });
        }
        return keys;
    }

    static SemiSyncAtStart of(Replica replica, Situation situation) {
        SemiSync semiSync = replica.instance().semiSync();
        List<Step> steps = new ArrayList<>();
        List<String> risks = new ArrayList<>();
        boolean hasPriority = semiSync.priority() > 0;
        if (!semiSync.isAvailable()) {
            if (hasPriority) {
                risks.add(replica.key() + " has a semi-sync priority of " + semiSync.priority()
                        + " and no plugin for it: it will not acknowledge");
            }
            return new SemiSyncAtStart(steps, risks);
        }
        if (hasPriority && semiSync.sourceEnabled()) {
            steps.add(new Step.SetSemiSync(replica.key(), Side.SOURCE, false));
        }
        Optional<Boolean> wanted = situation.policy().semiSync() == SemiSyncRule.ALL
                ? wantedOfAll(replica, situation)
                : wantedByBalance(replica, situation, risks);
        wanted.filter(on -> on != semiSync.replicaEnabled())
                .ifPresent(on -> steps.add(new Step.SetSemiSync(replica.key(), Side.REPLICA, on)));
        return new SemiSyncAtStart(steps, risks);
    }

    /** Empty when it is left as it is. */
    private static Optional<Boolean> wantedOfAll(Replica replica, Situation situation) {
        if (replica.instance().semiSync().priority() <= 0) {
            return Optional.empty();
        }
        PromotionRule rule =
                situation.member(replica.key()).map(Member::promotionRule).orElse(PromotionRule.NEUTRAL);
        return Optional.of(rule != PromotionRule.MUST_NOT);
    }

    /** Below a source that does not answer nothing can be balanced; it is started nevertheless. */
    private static Optional<Boolean> wantedByBalance(Replica replica, Situation situation, List<String> risks) {
        Optional<Instance> source = situation.live(replica.source()).value();
        if (source.isEmpty()) {
            risks.add(replica.source() + " is unreachable: cannot check whether " + replica.key()
                    + " should be a semi-sync replica");
            return Optional.empty();
        }
        SemiSync demand = source.get().semiSync();
        SemiSyncBalance balance = SemiSyncBalance.of(situation.replicasOf(replica.source()), replica.key());
        List<SemiSyncBalance.Switch> switches = situation.policy().semiSync() == SemiSyncRule.EXACT
                ? balance.exactly(demand.waitForReplicas())
                : balance.enough(demand.waitForReplicas(), demand.sourceClients());
        return switches.stream()
                .filter(s -> s.key().equals(replica.key()))
                .map(SemiSyncBalance.Switch::on)
                .findFirst();
    }
}
