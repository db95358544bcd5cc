package io.quorate.consensus.statemachine;

import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.ServerStatus.Event;
import io.quorate.model.ServerStatus.Flag;
import io.quorate.model.ServerStatus.State;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/**
 * The {@link ServerStatus} of each server that has one, and the allowed transitions. A failover updates the statuses
 * through log entries that it commits anyway: its intent to promote, the publication of the new primary, and its
 * result. Fencing therefore needs no extra commit.
 */
public record ServerStatuses(SortedMap<InstanceKey, ServerStatus> byKey) {

    public static final ServerStatuses EMPTY = new ServerStatuses(TreePMap.empty());

    public ServerStatuses {
        byKey = indexed(byKey);
    }

    private static IndexedMap<InstanceKey, ServerStatus> indexed(SortedMap<InstanceKey, ServerStatus> map) {
        return IndexedMap.of(map, status -> List.of(status.primary()));
    }

    /** The statuses whose {@link ServerStatus#primary()} is this server. */
    public Stream<ServerStatus> findByPrimary(InstanceKey primary) {
        return indexed(byKey).find(primary);
    }

    /** The replicas that the failover of this primary has not brought below the successor, and that have not rejoined since. */
    public List<InstanceKey> replicasLeftWith(InstanceKey failedPrimary) {
        return byKey.values().stream()
                .filter(status -> status.isUnresolved()
                        && status.failed().equals(failedPrimary)
                        && !status.key().equals(failedPrimary))
                .map(ServerStatus::key)
                .toList();
    }

    public Optional<ServerStatus> of(InstanceKey key) {
        return Optional.ofNullable(byKey.get(key));
    }

    public Collection<ServerStatus> all() {
        return byKey.values();
    }

    /** The status of the server, if it is fenced. */
    public Optional<ServerStatus> fenceOf(InstanceKey key) {
        return of(key).filter(ServerStatus::isFenced);
    }

    public boolean isFenced(InstanceKey key) {
        return fenceOf(key).isPresent();
    }

    /**
     * Updates the statuses when a recovery is about to promote the candidate. The candidate's status is removed, so
     * that it is not fenced, and a failed primary becomes {@code REPLACING}.
     */
    ServerStatuses withPromotionStarted(RecoveryRecord recovery, InstanceKey candidate) {
        if (!recovery.kind().replacesPrimary()) {
            return this;
        }
        return fencesOldPrimary(recovery) && !isFenced(recovery.failure().key())
                ? withoutStatus(candidate).withStatus(statusOfFailedPrimary(recovery, candidate, State.REPLACING))
                : withoutStatus(candidate);
    }

    /** Updates the statuses when a recovery has published its candidate as the primary. */
    ServerStatuses withSuccessorPublished(RecoveryRecord recovery) {
        return of(recovery.failure().key())
                .filter(status -> fencesOldPrimary(recovery) && isBeingReplacedByCandidate(status))
                .map(status -> withPromotionCompleted(recovery, status.primary()))
                .orElse(this);
    }

    /**
     * Updates the statuses when a recovery has ended. After a rollback, the old primary stays in
     * {@link State#REPLACING} until the leader has probed both it and the candidate.
     */
    ServerStatuses withRecoveryEnded(RecoveryRecord recovery) {
        Optional<InstanceKey> successor = recovery.successor();
        if (!recovery.kind().replacesPrimary() || successor.isEmpty()) {
            return this;
        }
        ServerStatuses updatedStatuses = withPromotionCompleted(recovery, successor.get());
        for (InstanceKey lostReplica : recovery.result().orElseThrow().lostReplicas()) {
            if (!updatedStatuses.isFenced(lostReplica)
                    && updatedStatuses.statusSetBy(recovery.uid(), lostReplica).isEmpty()) {
                updatedStatuses = updatedStatuses.withStatus(
                        ServerStatus.initial(recovery, lostReplica, successor.get(), State.LOST, timeOf(recovery)));
            }
        }
        return updatedStatuses;
    }

    private ServerStatuses withPromotionCompleted(RecoveryRecord recovery, InstanceKey successor) {
        InstanceKey failedServer = recovery.failure().key();
        boolean isReplacementRecorded = statusSetBy(recovery.uid(), failedServer)
                .filter(status -> status.state() != State.REPLACING)
                .isPresent();
        State state = fencesOldPrimary(recovery) ? State.FENCE_PENDING : State.LOST;
        return (isReplacementRecorded ? this : withStatus(statusOfFailedPrimary(recovery, successor, state)))
                .withoutStatus(successor)
                .withPrimaryChanged(failedServer, successor);
    }

    private ServerStatus statusOfFailedPrimary(RecoveryRecord recovery, InstanceKey primary, State state) {
        InstanceKey failedServer = recovery.failure().key();
        boolean isInOfflineMode = of(failedServer)
                .filter(status -> status.isUnresolved() && status.has(Flag.OFFLINE_MODE))
                .isPresent();
        return ServerStatus.initial(recovery, failedServer, primary, state, timeOf(recovery))
                .with(Flag.OFFLINE_MODE, isInOfflineMode);
    }

    /**
     * Updates the statuses after the primary has changed from {@code from} to {@code to}.
     *
     * <p>An earlier, unfinished failover may still list {@code from} as its candidate. Because {@code from} did become
     * the primary, that promotion succeeded, so the failed primary of that failover becomes {@code FENCE_PENDING}.
     */
    ServerStatuses withPrimaryChanged(InstanceKey from, InstanceKey to) {
        ServerStatuses updatedStatuses = this;
        for (ServerStatus status : findByPrimary(from).toList()) {
            if (!isFenced(to)) {
                boolean wasReplaced =
                        isBeingReplacedByCandidate(status) && !status.key().equals(to);
                updatedStatuses = updatedStatuses.withStatus(status.withPrimary(to)
                        .with(wasReplaced ? State.FENCE_PENDING : status.state(), status.since()));
            }
        }
        return updatedStatuses;
    }

    /**
     * Applies an event. Empty if the event is outdated: a later recovery has set the status, or the status is already
     * {@code REJOINED} or {@code RELEASED}.
     *
     * @param recovery the recovery with this uid; empty once it has been purged
     */
    Optional<ServerStatuses> withEvent(
            String uid, Optional<RecoveryRecord> recovery, InstanceKey key, Event event, Instant at) {
        return statusSetBy(uid, key)
                .or(() -> recovery.flatMap(existingRecovery -> initialStatus(existingRecovery, key, event, at)))
                .filter(ServerStatus::isUnresolved)
                .filter(status -> !status.isFenced() || (event != Event.LOST && event != Event.REPOINT_PENDING))
                .map(status -> withStatus(applyEvent(status, event, at).with(Flag.MIGRATED, false)));
    }

    private Optional<ServerStatus> initialStatus(RecoveryRecord recovery, InstanceKey key, Event event, Instant at) {
        if (of(key).filter(status -> status.recoveryId() > recovery.id() || status.isFenced())
                .isPresent()) {
            return Optional.empty();
        }
        InstanceKey failedServer = recovery.failure().key();
        InstanceKey primary = statusSetBy(recovery.uid(), failedServer)
                .filter(status -> status.state() != State.REPLACING)
                .map(ServerStatus::primary)
                .orElse(failedServer);
        return switch (event) {
            case FENCE ->
                Optional.of(ServerStatus.initial(recovery, key, primary, State.FENCE_PENDING, at))
                        .filter(status -> recovery.isRunning());
            case OFFLINE_MODE ->
                Optional.of(ServerStatus.initial(
                        recovery,
                        key,
                        of(key).filter(ServerStatuses::isBeingReplacedByCandidate)
                                .map(ServerStatus::primary)
                                .orElse(key),
                        State.REPLACING,
                        at));
            case REPOINT_PENDING -> Optional.of(ServerStatus.initial(recovery, key, primary, State.LOST, at));
            // After a rollback, the status of the old primary still names the candidate.
            case LOST ->
                Optional.of(ServerStatus.initial(
                        recovery,
                        key,
                        primary.equals(key) && recovery.successor().isEmpty() ? failedServer : primary,
                        State.LOST,
                        at));
            case FENCED, REJOIN_REFUSED, REJOINED, RELEASED -> Optional.empty();
        };
    }

    private static ServerStatus applyEvent(ServerStatus status, Event event, Instant at) {
        return switch (event) {
            case FENCE -> status.with(State.FENCE_PENDING, at);
            case FENCED -> status.with(State.FENCED, at);
            case OFFLINE_MODE -> status.with(Flag.OFFLINE_MODE, true);
            case REPOINT_PENDING -> status.with(State.REPOINT_PENDING, at);
            case LOST -> status.with(State.LOST, at);
            case REJOIN_REFUSED -> status.with(Flag.REJOIN_REFUSED, true);
            case REJOINED -> status.with(State.REJOINED, at).with(Flag.OFFLINE_MODE, false);
            case RELEASED -> status.with(State.RELEASED, at);
        };
    }

    /**
     * Drops the statuses that last changed before {@code cutoff}. A status is kept if its server is still monitored and
     * the status is neither {@code REJOINED} nor {@code RELEASED}.
     */
    ServerStatuses withoutOlderThan(Instant cutoff, Set<InstanceKey> monitoredServers) {
        ServerStatuses updatedStatuses = this;
        for (ServerStatus status : all()) {
            if (status.since().isBefore(cutoff)
                    && !(status.isUnresolved() && monitoredServers.contains(status.key()))) {
                updatedStatuses = updatedStatuses.withoutStatus(status.key());
            }
        }
        return updatedStatuses;
    }

    /** Whether the recovery still has a replica to repoint. Its record must be kept until that is done. */
    boolean hasReplicaToRepoint(String uid) {
        return all().stream()
                .anyMatch(status -> status.state() == State.REPOINT_PENDING
                        && status.recoveryUid().equals(uid));
    }

    Optional<ServerStatus> statusSetBy(String uid, InstanceKey key) {
        return of(key).filter(status -> status.recoveryUid().equals(uid));
    }

    ServerStatuses withStatus(ServerStatus status) {
        return new ServerStatuses(indexed(byKey).plus(status.key(), status));
    }

    ServerStatuses withoutStatus(InstanceKey key) {
        return new ServerStatuses(indexed(byKey).minus(key));
    }

    private static boolean isBeingReplacedByCandidate(ServerStatus status) {
        return status.state() == State.REPLACING && !status.primary().equals(status.key());
    }

    /**
     * Whether the recovery fences the primary that it replaces. A planned takeover does not: it demotes the old primary
     * to a replica.
     */
    private static boolean fencesOldPrimary(RecoveryRecord recovery) {
        return recovery.kind() == RecoveryKind.PRIMARY || recovery.kind() == RecoveryKind.CO_PRIMARY;
    }

    private static Instant timeOf(RecoveryRecord recovery) {
        return recovery.ended().orElse(recovery.startedAt());
    }
}
