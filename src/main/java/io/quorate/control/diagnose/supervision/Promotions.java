package io.quorate.control.diagnose.supervision;

import io.quorate.model.ClusterScope;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ReplicationChannel;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Corrects the observation of a server that was promoted after its last successful probe and is now unreachable.
 * That probe still shows the old source, so the server would count as an intermediate source and would not be failed
 * over as a primary.
 */
final class Promotions {

    private Promotions() {}

    /**
     * Removes the source from the observation if the server has since been promoted. The observation of a reachable
     * server is current, and is returned unchanged.
     *
     * @param recoveries must include every recovery and takeover that promoted the server
     */
    static Observation withoutReplacedSource(Observation observation, List<RecoveryRecord> recoveries) {
        return replacedPrimaryOf(observation, recoveries)
                .flatMap(replacedPrimary ->
                        observation.instance().map(instance -> withoutSource(instance, replacedPrimary)))
                .map(observation::withInstance)
                .orElse(observation);
    }

    /**
     * The primary that this server replaced, if the server is unreachable and was promoted after its last successful
     * probe. The server then has more of that primary's transactions than the probe shows.
     *
     * @param recoveries as for {@link #withoutReplacedSource}
     */
    static Optional<InstanceKey> replacedPrimaryOf(Observation observation, List<RecoveryRecord> recoveries) {
        Optional<Instant> lastSeen = observation.failure().flatMap(failure -> observation.lastSeen());
        Optional<InstanceKey> server = observation.instance().map(Instance::key);
        if (lastSeen.isEmpty() || server.isEmpty()) {
            return Optional.empty();
        }
        return recoveries.stream()
                .filter(recovery -> recovery.kind().replacesPrimary())
                .filter(recovery -> recovery.successor().equals(server))
                .filter(recovery ->
                        recovery.ended().filter(lastSeen.get()::isBefore).isPresent())
                .max(Comparator.comparing(recovery -> recovery.ended().orElseThrow()))
                .map(recovery -> recovery.failure().key());
    }

    /** Whether one of these running recoveries has recorded its intent to promote the server. */
    static boolean isBeingPromoted(InstanceKey server, List<RecoveryRecord> runningRecoveries) {
        return runningRecoveries.stream()
                .filter(recovery -> recovery.kind().replacesPrimary())
                .flatMap(recovery -> recovery.intent().stream())
                .anyMatch(intent -> intent.successor().filter(server::equals).isPresent());
    }

    /**
     * If a promoted server failed before any probe saw it writable, copies the semi-sync source setting from the
     * primary that it replaced. Otherwise the next failover would not enable semi-sync on its successor.
     *
     * @param latestObservations the latest observation of each server
     */
    static Observation withInheritedSemiSync(
            Observation observation,
            List<RecoveryRecord> recoveries,
            Map<InstanceKey, Observation> latestObservations) {
        return replacedPrimaryOf(observation, recoveries)
                .map(latestObservations::get)
                .flatMap(Observation::instance)
                .filter(replacedPrimary -> replacedPrimary.semiSync().sourceEnabled())
                .flatMap(replacedPrimary -> observation.instance())
                .filter(promotedServer ->
                        promotedServer.isReadOnly() && promotedServer.semiSync().isAvailable())
                .map(promotedServer -> observation.withInstance(
                        promotedServer.withSemiSync(promotedServer.semiSync().withSourceEnabled())))
                .orElse(observation);
    }

    /**
     * Removes the channel that the promotion has reset. A multi-source replica loses only the channel from the primary
     * that it replaces.
     */
    private static Instance withoutSource(Instance instance, InstanceKey replacedPrimary) {
        return ClusterScope.isMultiSource(instance)
                ? instance.withChannels(instance.channels().stream()
                        .filter(channel -> !channel.source().equals(replacedPrimary))
                        .toList())
                : withoutSource(instance);
    }

    static Instance withoutSource(Instance instance) {
        List<ReplicationChannel> otherChannels = instance.channels().stream()
                .filter(channel -> !instance.channel().filter(channel::equals).isPresent())
                .toList();
        return instance.withChannels(otherChannels);
    }
}
