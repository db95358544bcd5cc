package io.quorate.control.diagnose.supervision;

import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Handles servers whose source changed between two probes. Servers are probed independently, so after a manual
 * switchover the topology mixes old and new sources for up to a poll interval. Use only on the supervisors' thread.
 */
final class SourceChanges {

    /** Read-only servers whose last probe shows a source that has since become their replica. */
    private final Set<InstanceKey> serversWithOutdatedSource = new HashSet<>();

    /**
     * Records the observation. If the server's source has changed, returns the other servers of its cluster, which must
     * be probed at once. Returns an empty set if the source is unchanged, or if Quorate itself is moving the server and
     * will probe the cluster afterwards.
     *
     * @param latestObservations the latest observation of each server before {@code observation}
     */
    Set<InstanceKey> recordObservation(
            Observation observation, Map<InstanceKey, Observation> latestObservations, ReplicatedState state) {
        InstanceKey key = observation.key();
        Observation previousObservation = latestObservations.get(key);
        if (!observation.isLastCheckValid()) {
            return Set.of();
        }
        serversWithOutdatedSource.remove(key);
        if (previousObservation == null
                || previousObservation.instance().isEmpty()
                || previousObservation.upstream().equals(observation.upstream())) {
            return Set.of();
        }
        observation
                .upstream()
                .map(latestObservations::get)
                .flatMap(Observation::instance)
                .filter(source -> source.isReadOnly() && source.upstream().equals(Optional.of(key)))
                .filter(source -> observation.instance().orElseThrow().isReadOnly())
                .ifPresent(source -> serversWithOutdatedSource.add(source.key()));
        Set<InstanceKey> relatedServers = new HashSet<>();
        state.clusters().findByNameOrMember(key.toString()).ifPresent(entry -> relatedServers.addAll(entry.members()));
        previousObservation.upstream().ifPresent(relatedServers::add);
        observation.upstream().ifPresent(relatedServers::add);
        relatedServers.removeIf(other -> other.equals(key) || !latestObservations.containsKey(other));
        boolean isChangedByQuorate = state.metadata().maintenances().containsKey(key)
                || state.recoveries().running().stream()
                        .anyMatch(recovery ->
                                relatedServers.contains(recovery.failure().key()));
        return isChangedByQuorate || isFirstProbeAfterLargeOutageRecovery(previousObservation, observation, state)
                ? Set.of()
                : relatedServers;
    }

    /** {@link ChangedServers} has then just asked for the same probes, and the CPU time is needed elsewhere. */
    private static boolean isFirstProbeAfterLargeOutageRecovery(
            Observation previous, Observation latest, ReplicatedState state) {
        Instant previouslySeenAt = previous.lastSeen().orElse(Instant.MAX);
        return latest.lastSeen().filter(state.recoveries()::isLargeOutage).isPresent()
                && previous.upstream().stream()
                        .flatMap(source -> state.recoveries().involving(source).stream())
                        .flatMap(recovery -> recovery.ended().stream())
                        .anyMatch(previouslySeenAt::isBefore);
    }

    /**
     * Whether an unreachable server's last probe still shows a source that has since become its replica. The two
     * servers would wrongly look like co-primaries.
     */
    boolean hasOutdatedSource(Observation observation) {
        return serversWithOutdatedSource.contains(observation.key())
                && !observation.isLastCheckValid()
                && observation.upstream().isPresent();
    }

    /** The observation without its source if that source is outdated; otherwise the observation unchanged. */
    Observation withoutOutdatedSource(Observation observation) {
        return hasOutdatedSource(observation)
                ? observation.withInstance(
                        Promotions.withoutSource(observation.instance().orElseThrow()))
                : observation;
    }
}
