package io.quorate.control.act.reconcile.plan;

import io.quorate.model.Acknowledgers;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.model.health.AcknowledgerChoice;
import io.quorate.model.health.SemiSyncCluster;
import java.time.Duration;
import java.util.Optional;

/**
 * Lets a replica acknowledge while the leader cannot reach the primary, whose commits may be waiting for it. The replica is a
 * recorded acknowledger that has restarted, or the record has too few servers. {@link DurabilityRules} need a probe of the primary.
 */
final class MissingAcknowledgerRule {

    /** A failover of the primary comes first. */
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(15);

    private MissingAcknowledgerRule() {}

    static Optional<ServerRepair> nextRepair(ServerFacts facts) {
        return facts.reachableInstance(facts.key())
                .filter(replica ->
                        replica.semiSync().isAvailable() && !replica.semiSync().replicaActive())
                .flatMap(Instance::channel)
                .filter(channel -> channel.isReplicating()
                        && facts.reachableInstance(channel.source()).isEmpty()
                        && isExpectedBy(channel.source(), facts))
                .map(channel -> new ServerRepair.AfterGracePeriod(
                        channel.source().toString(),
                        GRACE_PERIOD,
                        new ServerRepair.RestoreAcknowledger(facts.key(), channel)));
    }

    private static boolean isExpectedBy(InstanceKey primary, ServerFacts facts) {
        Acknowledgers record =
                facts.state().recordOf(primary).get(Acknowledgers.class).orElse(Acknowledgers.NONE);
        return record.isGuaranteed()
                && !DurabilityRules.isPrimaryInDoubt(facts.state(), primary)
                && facts.topology()
                        .filter(cluster -> facts.policy(cluster).durability().isLossless()
                                && (record.servers().contains(facts.key()) || isNeeded(record, primary, facts, cluster))
                                && DurabilityRules.obstacle(facts.state(), cluster, facts.key(), facts.now())
                                        .isEmpty())
                        .isPresent();
    }

    private static boolean isNeeded(Acknowledgers record, InstanceKey primary, ServerFacts facts, Topology cluster) {
        long acknowledging = cluster.replicasOf(primary).stream()
                .filter(SemiSyncCluster::isAcknowledging)
                .count();
        return acknowledging < record.count()
                && cluster.member(primary)
                        .flatMap(Member::instance)
                        .map(lastSeen ->
                                new AcknowledgerChoice(facts.policy(cluster).durability(), cluster, lastSeen))
                        .flatMap(choice -> cluster.member(facts.key()).filter(choice::isSuitable))
                        .isPresent();
    }
}
