package io.quorate.control.act.reconcile.plan;

import io.quorate.consensus.statemachine.Claims;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.RecordEntry.OriginalNetTimeout;
import io.quorate.model.RecordEntry.ReconnectIntent;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.Optional;

/**
 * Cleans up after a Quorate process that stopped a replica's I/O thread or lowered its {@code replica_net_timeout}, and
 * then died.
 */
final class ReconnectRules {

    /**
     * How old the {@link OriginalNetTimeout} tag must be before {@code replica_net_timeout} is restored. The delay
     * gives the step that lowered the timeout, if it is still running, time to restore the value and remove the tag.
     */
    private static final Duration RESTORE_DELAY = Duration.ofSeconds(3);

    private ReconnectRules() {}

    /** Finishes a forced reconnect that another process began, as shown by the replica's {@link ReconnectIntent} tag. */
    static Optional<ServerRepair> finishOrphanedReconnect(ServerFacts facts) {
        ReconnectIntent intent =
                facts.state().recordOf(facts.key()).get(ReconnectIntent.class).orElse(null);
        if (intent == null || facts.activity().isReconnecting(facts.key())) {
            return Optional.empty();
        }
        // A reconnect that confirms a failure begins despite a maintenance, and the failover waits for its end.
        boolean confirmsFailure = Optional.ofNullable(facts.observations().get(intent.source()))
                .flatMap(Observation::failure)
                .isPresent();
        if (clusterIfChangesAllowed(facts, confirmsFailure).isEmpty()) {
            return Optional.empty();
        }
        return facts.latestValidObservation()
                .flatMap(observation -> channelOf(facts, observation, intent.source()))
                .<ServerRepair>map(channel -> new ServerRepair.FinishReconnect(facts.key(), channel))
                .or(() -> restoreNetTimeoutAfterPromotion(facts, intent));
    }

    /** A promoted server has no thread to start. */
    private static Optional<ServerRepair> restoreNetTimeoutAfterPromotion(ServerFacts facts, ReconnectIntent intent) {
        return facts.probedSince(facts.key(), facts.firstSeenAt(ReconnectIntent.class))
                .filter(server -> server.channels().isEmpty()
                        && Claims.recoveryOn(facts.state(), facts.key()).isEmpty()
                        && facts.state().clusterIntents().changing(facts.key()).isEmpty())
                .map(server -> new ServerRepair.RestoreNetTimeout(facts.key(), intent, intent.netTimeoutSeconds()));
    }

    /**
     * The replica's channel from the given source. If the replica has another source by now, returns its main channel,
     * because the timeout must still be restored and the tag removed. A probe that is older than the tag may show a former source.
     */
    private static Optional<ReplicationChannel> channelOf(
            ServerFacts facts, Observation observation, InstanceKey source) {
        return observation.fullInstance().stream()
                .flatMap(replica -> replica.channels().stream())
                .filter(channel -> channel.source().equals(source))
                .findFirst()
                .or(() -> facts.probedSince(facts.key(), facts.firstSeenAt(ReconnectIntent.class))
                        .flatMap(replica -> observation.channel()));
    }

    static Optional<ServerRepair> restoreNetTimeout(ServerFacts facts) {
        return facts.record()
                .get(OriginalNetTimeout.class)
                .filter(original -> !facts.now()
                        .isBefore(facts.firstSeenAt(OriginalNetTimeout.class).plus(RESTORE_DELAY)))
                .filter(original -> facts.latestValidObservation().isPresent()
                        && !facts.activity().isBeingMoved(facts.key())
                        && !facts.activity().isReconnecting(facts.key()))
                .filter(original -> clusterIfChangesAllowed(facts, /* ignoresMaintenance= */ false)
                        .filter(cluster ->
                                Claims.recoveryIn(facts.state(), cluster).isEmpty())
                        .isPresent())
                .map(original -> new ServerRepair.RestoreNetTimeout(facts.key(), original, original.seconds()));
    }

    private static Optional<Topology> clusterIfChangesAllowed(ServerFacts facts, boolean ignoresMaintenance) {
        return facts.topology()
                .filter(cluster -> (ignoresMaintenance || !facts.isInMaintenance())
                        && !facts.policy(cluster).scope().isObserveOnly());
    }
}
