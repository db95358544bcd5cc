package io.quorate.control.diagnose.supervision;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.HousekeepingChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.model.Downtime;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The clean-up that the leader proposes once a minute. A change that would have no effect is not proposed, so that the
 * Raft log of an idle node does not grow.
 *
 * @param forgetAfter servers that have been unreachable for this long are forgotten ({@code UnseenInstanceForgetHours})
 * @param candidateExpiry promotion rules expire unless they are renewed within this time
 *     ({@code CandidateInstanceExpireMinutes})
 * @param historyRetention how long detections, recoveries, steps and audit records are kept ({@code AuditPurgeDays})
 */
public record Housekeeping(Duration forgetAfter, Duration candidateExpiry, Duration historyRetention) {

    /** The minimum downtime of a server that a recovery marked as lost, even if it replicates again sooner. */
    private static final Duration MIN_LOST_DOWNTIME = Duration.ofMinutes(1);

    /** The changes to propose now. */
    List<Change> dueChanges(ReplicatedState state, Map<InstanceKey, Observation> observations, Instant now) {
        List<Change> changes = new ArrayList<>();
        forgetUnreachable(state, observations, now).ifPresent(changes::add);
        removeExpired(state, now).ifPresent(changes::add);
        state.metadata().downtimes().values().stream()
                .filter(downtime -> isReplicatingAgain(downtime, observations, now))
                .map(downtime -> new MetadataChange.EndDowntime(downtime.key()))
                .forEach(changes::add);
        return changes;
    }

    /**
     * The change that forgets servers which have been unreachable for too long. The time counts from the first failed
     * probe and not from the last successful probe, because after this node restarts, the time of the last successful
     * probe comes from a stored record and may be outdated.
     */
    private Optional<Change> forgetUnreachable(
            ReplicatedState state, Map<InstanceKey, Observation> observations, Instant now) {
        List<InstanceKey> unreachableServers = observations.values().stream()
                .filter(o -> !state.serverStatuses().isFenced(o.key()))
                .filter(o -> o.lastSeen()
                        .map(time -> o.failingSince().orElse(time))
                        .map(time -> Duration.between(time, now).compareTo(forgetAfter) > 0)
                        .orElse(false))
                .map(Observation::key)
                .toList();
        return unreachableServers.isEmpty()
                ? Optional.empty()
                : Optional.of(new FleetChange.Forget(unreachableServers, now));
    }

    private Optional<Change> removeExpired(ReplicatedState state, Instant now) {
        Change removal =
                new HousekeepingChange.RemoveExpired(now, now.minus(candidateExpiry), now.minus(historyRetention));
        boolean hasEffect = !removal.applyTo(state).state().equals(state);
        return hasEffect ? Optional.of(removal) : Optional.empty();
    }

    /** Whether a server that was lost in a recovery replicates again. */
    private static boolean isReplicatingAgain(
            Downtime downtime, Map<InstanceKey, Observation> observations, Instant now) {
        Observation observation = observations.get(downtime.key());
        return downtime.isLostInRecovery()
                && downtime.isActiveAt(now)
                && downtime.begins().plus(MIN_LOST_DOWNTIME).isBefore(now)
                && observation != null
                && observation.isLastCheckValid()
                && observation.instance().map(Instance::isReplicating).orElse(false);
    }
}
