package io.quorate.control.act.reconcile.plan;

import io.quorate.model.Acknowledgers;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.util.Optional;

/**
 * Lets a recorded acknowledger acknowledge again after a restart, while the leader cannot reach the primary.
 * {@link DurabilityRules} need a probe of the primary, whose commits may be waiting for this replica.
 */
final class RestartedAcknowledgerRule {

    /** A failover of the primary comes first. */
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(15);

    private RestartedAcknowledgerRule() {}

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
        return ServerFacts.tag(facts.state(), primary, Acknowledgers.TAG)
                        .flatMap(Acknowledgers::parse)
                        .filter(record ->
                                record.isGuaranteed() && record.servers().contains(facts.key()))
                        .isPresent()
                && !DurabilityRules.isPrimaryInDoubt(facts.state(), primary)
                && facts.topology()
                        .filter(cluster -> facts.policy(cluster).durability().isLossless()
                                && DurabilityRules.obstacle(facts.state(), cluster, facts.key(), facts.now())
                                        .isEmpty())
                        .isPresent();
    }
}
