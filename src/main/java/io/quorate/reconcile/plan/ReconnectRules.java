package io.quorate.reconcile.plan;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LoweredTimeout;
import io.quorate.model.Observation;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.Optional;

/** Cleans up after a process that stopped a replica's I/O thread or lowered its {@code replica_net_timeout}, and then died. */
final class ReconnectRules {

    /**
     * How old the tag must be before the timeout is restored. The delay lets a step that is still running restore the
     * value and remove the tag itself.
     */
    private static final Duration RESTORE_AFTER = Duration.ofSeconds(3);

    private ReconnectRules() {}

    /**
     * Finishes a forced reconnect whose tag another process left behind. A server that has been promoted since has no
     * channel, and keeps the tag until it replicates again.
     */
    static Optional<ServerRepair> finishInherited(ServerFacts facts) {
        return ReconnectIntent.of(facts.state(), facts.key())
                .filter(intent -> !facts.activity().isReconnecting(facts.key()))
                .filter(intent -> changeableCluster(facts).isPresent())
                .flatMap(intent -> facts.probe().flatMap(seen -> channelOf(seen, intent.source())))
                .map(channel -> new ServerRepair.FinishReconnect(facts.key(), channel));
    }

    /**
     * The replica's channel from the given source. If the replica has another source by now, returns its main channel,
     * because the timeout must still be restored and the tag removed.
     */
    private static Optional<ReplicationChannel> channelOf(Observation seen, InstanceKey source) {
        return seen.whole().stream()
                .flatMap(replica -> replica.channels().stream())
                .filter(channel -> channel.source().equals(source))
                .findFirst()
                .or(() -> seen.instance().flatMap(Instance::channel));
    }

    static Optional<ServerRepair> restoreNetTimeout(ServerFacts facts) {
        return facts.tag(LoweredTimeout.TAG)
                .flatMap(LoweredTimeout::parse)
                .filter(seconds ->
                        !facts.now().isBefore(facts.tagSince(LoweredTimeout.TAG).plus(RESTORE_AFTER)))
                .filter(seconds -> facts.probe().isPresent()
                        && !facts.activity().isMoving(facts.key())
                        && !facts.activity().isReconnecting(facts.key()))
                .flatMap(seconds -> changeableCluster(facts))
                .filter(cluster -> !ServerFacts.isRecoveryRunning(facts.state(), cluster))
                .map(cluster -> new ServerRepair.RestoreNetTimeout(facts.key()));
    }

    private static Optional<Topology> changeableCluster(ServerFacts facts) {
        return facts.topology()
                .filter(cluster -> !facts.isInMaintenance()
                        && !facts.policy(cluster).scope().isObserveOnly());
    }
}
