package io.quorate.consensus.statemachine;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.PendingUndo;
import io.quorate.model.RecordEntry.ReplacedSource;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ServerRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topology;
import io.quorate.model.intent.ClusterIntent;
import io.quorate.model.intent.ServerIntent;
import io.quorate.model.intent.ServerIntent.Role;
import io.quorate.model.intent.ServerIntent.Threads;
import io.quorate.model.intent.WritesIntent;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Derives a {@link ClusterIntent} from recovery records, statuses and tags, which is all that a log format before 7
 * stores. They also cover a replica that a recovery could not read, and in every format they hold the {@link WritesIntent}.
 */
public final class DerivedIntents {

    private DerivedIntents() {}

    /** The stored or derived intent that has an entry for the server. */
    public static Optional<ClusterIntent> changing(ReplicatedState state, ServerStatuses statuses, InstanceKey key) {
        ServerRecord record = state.recordOf(key);
        RecoveryHistory history = state.recoveries();
        return state.clusterIntents()
                .changing(key)
                .or(() -> record.get(PendingUndo.class)
                        .flatMap(undo -> ofResetCandidate(history, key, undo))
                        .or(() -> statuses.of(key)
                                .filter(ServerStatus::isRepointPending)
                                .flatMap(status -> ofPendingRepoint(history, status)))
                        .or(() -> record.get(ReplacedSource.class)
                                .map(ReplacedSource::source)
                                .map(source -> ofAttachedTarget(history, key, source)))
                        .map(entry -> ClusterIntent.empty(entry.wantedSource().orElse(key), entry.recoveryUid())
                                .with(key, entry)));
    }

    /** Empty unless a recovery has set the server read-only as its primary. It knows only the recoveries that have ended. */
    public static Optional<WritesIntent> writesOf(ReplicatedState state, ServerStatuses statuses, InstanceKey key) {
        RecoveryHistory history = state.recoveries();
        return state.recordOf(key)
                .get(PendingUndo.class)
                .filter(tag -> history.byUidOrNumber(Long.toString(tag.recoveryId()))
                        .map(recovery -> recovery.failure().key().equals(key))
                        .orElse(true))
                .map(tag -> WritesIntent.of(
                        key,
                        tag,
                        history.endedAttemptsSince(key, tag.recoveryId()),
                        statuses.findByPrimary(key),
                        state.intentOf(key)));
    }

    /** The intent of an interrupted recovery, before any promotion. */
    public static ClusterIntent of(RecoveryRecord recovery, InstanceKey primary, Topology topology) {
        ClusterIntent intent = ClusterIntent.empty(primary, recovery.uid());
        RecoveryRecord.RecoveryIntent recorded = recovery.intent().orElse(null);
        if (recorded == null) {
            return intent;
        }
        List<InstanceKey> interimSources =
                recovery.isPlanned() ? recorded.successor().stream().toList() : recorded.stoppedReplicas();
        for (InstanceKey key : recovery.isPlanned() ? recovery.failure().replicas() : recorded.stoppedReplicas()) {
            intent = intent.with(key, replicaOf(recovery, key).withInterimSources(interimSources));
        }
        InstanceKey candidate = recorded.successor().orElse(null);
        if (candidate == null) {
            return intent;
        }
        // MariaDB always has GTIDs, but its replicas may still use binlog coordinates.
        Optional<ServerIntent.Channel> channel = topology.member(candidate)
                .flatMap(Member::channel)
                .or(() -> topology.members().stream()
                        .flatMap(member -> member.channel().stream())
                        .min(Comparator.comparing(ReplicationChannel::usesGtid)))
                .map(ServerIntent.Channel::of);
        intent = intent.with(
                candidate,
                candidateOf(recovery, candidate)
                        .withInterimSources(interimSources)
                        .withChannel(channel));
        return recovery.isPlanned()
                ? intent.with(
                        primary,
                        ServerIntent.derived(recovery.uid(), recovery.kind(), Optional.empty(), Threads.BOTH)
                                .withRole(Role.PRIMARY)
                                .withChannel(channel))
                : intent;
    }

    private static ServerIntent replicaOf(RecoveryRecord recovery, InstanceKey key) {
        boolean wasRunning = recovery.intent()
                .filter(intent -> intent.stoppedReplicas().contains(key))
                .isPresent();
        return ServerIntent.derived(
                recovery.uid(),
                recovery.kind(),
                Optional.of(recovery.failure().key()),
                wasRunning ? Threads.BOTH : Threads.NONE);
    }

    private static ServerIntent candidateOf(RecoveryRecord recovery, InstanceKey key) {
        return replicaOf(recovery, key).withRole(Role.CANDIDATE).withThreads(Threads.BOTH);
    }

    private static Optional<ServerIntent> ofResetCandidate(RecoveryHistory history, InstanceKey key, PendingUndo undo) {
        return history.byUidOrNumber(Long.toString(undo.recoveryId()))
                .filter(failover -> !failover.failure().key().equals(key))
                .map(failover -> {
                    InstanceKey primary = history
                            .endedAttemptsSince(failover.failure().key(), failover.id())
                            .stream()
                            .flatMap(attempt -> attempt.successor().stream())
                            .findFirst()
                            .orElse(failover.failure().key());
                    return candidateOf(failover, key)
                            .withInterimSources(failover.failure().replicas())
                            .withWantedSource(Optional.of(primary).filter(source -> !source.equals(key)));
                });
    }

    private static Optional<ServerIntent> ofPendingRepoint(RecoveryHistory history, ServerStatus status) {
        return history.recovery(status.recoveryUid()).map(recovery -> {
            InstanceKey source =
                    (recovery.kind().replacesPrimary() && !status.primary().equals(status.failed()))
                                    || recovery.isPlanned()
                            ? status.primary()
                            : recovery.successor().orElse(status.failed());
            return replicaOf(recovery, status.key())
                    .withInterimSources(recovery.failure().replicas())
                    .withWantedSource(Optional.of(source));
        });
    }

    /** A target that has been replaced since may rightly have its old source again. */
    private static ServerIntent ofAttachedTarget(RecoveryHistory history, InstanceKey key, InstanceKey oldPrimary) {
        Optional<RecoveryRecord> last = history.involving(key).stream()
                .filter(recovery -> recovery.kind().replacesPrimary()
                        && recovery.successor().isPresent())
                .reduce((earlier, later) -> later);
        boolean wasReplaced = last.flatMap(RecoveryRecord::successor)
                .filter(successor -> !successor.equals(key))
                .isPresent();
        return ServerIntent.derived(
                        last.map(RecoveryRecord::uid).orElse(""),
                        RecoveryKind.TAKEOVER,
                        Optional.of(oldPrimary).filter(source -> !wasReplaced),
                        Threads.NONE)
                .withRole(Role.CANDIDATE)
                .withWantedSource(Optional.empty());
    }
}
