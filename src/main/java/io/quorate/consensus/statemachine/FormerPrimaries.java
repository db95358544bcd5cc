package io.quorate.consensus.statemachine;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LastKnownServer;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Restarts;
import io.quorate.model.ServerStatus;
import java.util.Optional;

/**
 * Tells whether a restart has made a former primary writable again. These servers have no fence, because a takeover
 * demoted them or because they have rejoined. The evidence is the server's {@link LastKnownServer} record, so any leader
 * reaches the same answer.
 */
public final class FormerPrimaries {

    private FormerPrimaries() {}

    /** The server's status, if it is a former primary that Quorate left read-only without a fence. */
    public static Optional<ServerStatus> statusOf(ReplicatedState state, InstanceKey key) {
        RecoveryHistory history = state.recoveries();
        return history.statuses()
                .flatMap(statuses -> statuses.of(key)
                        .map(status -> isOfLaterFailover(status) ? statusOfDemotion(history, key) : Optional.of(status))
                        .orElseGet(() ->
                                statusOfDemotion(history, key).filter(status -> mayHaveBeenCandidate(history, status))))
                .filter(status -> status.role() != ServerStatus.Role.REPLICA
                        && (status.state() == ServerStatus.State.LOST || status.state() == ServerStatus.State.REJOINED)
                        && !status.primary().equals(key));
    }

    /** A recovery that cannot repoint a replica overwrites its status. */
    private static boolean isOfLaterFailover(ServerStatus status) {
        return status.role() == ServerStatus.Role.REPLICA
                && status.state() != ServerStatus.State.RELEASED
                && !status.isFenced()
                && !status.primary().equals(status.key());
    }

    /** A failover of the successor deletes the status of its candidate, also if it then promotes no server or another one. */
    private static boolean mayHaveBeenCandidate(RecoveryHistory history, ServerStatus status) {
        return !history.endedAttemptsSince(status.primary(), status.recoveryId())
                        .isEmpty()
                && !isCandidate(history, status.key());
    }

    private static boolean isCandidate(RecoveryHistory history, InstanceKey key) {
        return history.running().stream()
                .anyMatch(recovery -> recovery.intent()
                        .flatMap(RecoveryRecord.RecoveryIntent::successor)
                        .equals(Optional.of(key)));
    }

    /** Empty unless the server's last change of role has replaced it. */
    private static Optional<ServerStatus> statusOfDemotion(RecoveryHistory history, InstanceKey key) {
        return history.involving(key).stream()
                .filter(recovery -> recovery.kind().replacesPrimary()
                        && recovery.successor().isPresent())
                .reduce((earlier, later) -> later)
                .filter(recovery -> recovery.failure().key().equals(key))
                .map(demotion -> ServerStatus.initial(
                        demotion,
                        key,
                        demotion.successor().orElseThrow(),
                        ServerStatus.State.REJOINED,
                        demotion.startedAt()));
    }

    /**
     * False for a server that was already writable before its restart: an operator has put that server to another use.
     * Also false for a server that rejoined and has since been detached from its source.
     */
    public static boolean hasRestartedWritable(ReplicatedState state, Observation observation) {
        ServerStatus status = statusOf(state, observation.key()).orElse(null);
        LastKnownServer recorded = state.fleet().lastKnown().get(observation.key());
        if (status == null
                || recorded == null
                || !observation.isLastCheckValid()
                || observation
                        .instance()
                        .filter(server -> !server.isReadOnly() && server.group().isEmpty())
                        .filter(server -> status.isUnresolved() || server.isReplica())
                        .isEmpty()) {
            return false;
        }
        // A record from before the end of the recovery may still show the server as the primary.
        Optional<RecoveryRecord> laterRecovery = state.recoveries()
                .recovery(status.recoveryUid())
                .filter(recovery ->
                        recovery.ended().map(recorded.seenAt()::isBefore).orElse(true));
        return laterRecovery
                .map(recovery -> Restarts.mayHaveStartedAfter(observation, recovery.startedAt()))
                .orElseGet(() -> recorded.profile().isReadOnly()
                        && Restarts.mayHaveStartedAfter(observation, recorded.seenAt()));
    }

    /** Whether the server's record is still needed as evidence. A candidate needs it if its failover does not promote it. */
    public static boolean needsEarlierRecord(ReplicatedState state, Observation observation) {
        boolean isWritableReplica = observation
                .instance()
                .filter(server -> !server.isReadOnly() && server.isReplica())
                .isPresent();
        return hasRestartedWritable(state, observation)
                || (isWritableReplica
                        && isCandidate(state.recoveries(), observation.key())
                        && statusOfDemotion(state.recoveries(), observation.key())
                                .isPresent());
    }

    /** Whether the server is a former primary that is read-only, or that only a restart has made writable. */
    public static boolean isKeptReadOnly(ReplicatedState state, Observation observation) {
        return statusOf(state, observation.key()).isPresent()
                && (observation.instance().filter(Instance::isReadOnly).isPresent()
                        || hasRestartedWritable(state, observation));
    }
}
