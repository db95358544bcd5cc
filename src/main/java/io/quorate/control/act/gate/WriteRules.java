package io.quorate.control.act.gate;

import static io.quorate.control.act.gate.WriteRequirements.Proof.READ_ONLY;
import static io.quorate.control.act.gate.WriteRequirements.Proof.READ_ONLY_OR_UNREACHABLE;

import io.quorate.consensus.statemachine.FormerPrimaries;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecordEntry.IsolationFence;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.intent.ClusterRecord;
import io.quorate.model.intent.RequiredGtids;
import io.quorate.model.intent.WritesIntent;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Derives from the cluster's record whether a server may become writable, and what the {@link WriteGate} must see first. */
record WriteRules(ReplicatedState state, InstanceKey server, Readings readings, OwnChanges own) {

    /** For the reconciler. Empty unless the record says that the server's writes are to be restored. */
    Optional<WriteRequirements> outsideRecovery() {
        ClusterRecord cluster = state.clusterRecord(server);
        if (cluster.isFenced(server)) {
            return Optional.empty();
        }
        return cluster.writes()
                .map(writes -> reopening(cluster, writes.writes().since()))
                .or(() -> cluster.ofPrimary()
                        .get(IsolationFence.class)
                        .map(fence -> asRead().withBinlogEnd(fence.binlogEnd())));
    }

    /** Empty unless the record names the server as the recovery's candidate, or as the primary that it has left in place. */
    Optional<WriteRequirements> inRecovery(RecoveryRecord recovery, boolean isForced) {
        ClusterRecord cluster = state.clusterRecord(recovery);
        RecoveryRecord first = state.recoveries().attemptsUpTo(recovery).getFirst();
        if (recovery.intent().flatMap(RecoveryRecord.RecoveryIntent::successor).equals(Optional.of(server))) {
            return Optional.of(promotion(cluster, first));
        }
        if (!server.equals(cluster.primary())) {
            return Optional.empty();
        }
        if (recovery.kind() == RecoveryKind.WRITABILITY) {
            return Optional.of(readOnlyPrimary(cluster, isForced));
        }
        return recovery.kind().replacesPrimary() && !cluster.isPrimaryReplaced() && !cluster.isFenced(server)
                ? Optional.of(rollback(cluster, first))
                : Optional.empty();
    }

    private WriteRequirements asRead() {
        return WriteRequirements.holding(readings.executed().apply(server));
    }

    /** A recovery that completes one that has ended also answers for the candidates which that one has fenced. */
    private WriteRequirements promotion(ClusterRecord cluster, RecoveryRecord first) {
        long firstId = cluster.writes()
                .map(writes -> Math.min(writes.writes().recoveryId(), first.id()))
                .orElse(first.id());
        return asRead().withOtherWriters(cluster.fencedSince(firstId), READ_ONLY_OR_UNREACHABLE)
                .withOtherWriters(
                        readings.isPrimaryDown().getAsBoolean() ? List.of() : List.of(cluster.primary()),
                        READ_ONLY_OR_UNREACHABLE);
    }

    /** A takeover leaves the primary's semi-sync on, but an isolated node that fences the server turns it off. */
    private WriteRequirements rollback(ClusterRecord cluster, RecoveryRecord first) {
        Instant since = cluster.writes().map(writes -> writes.writes().since()).orElse(first.startedAt());
        return reopening(cluster, since)
                .withOtherWriters(cluster.fencedSince(first.id()), READ_ONLY)
                .withSemiSyncIf(first.isPlanned() && cluster.isLossless());
    }

    private WriteRequirements reopening(ClusterRecord cluster, Instant since) {
        return asRead().notRestartedSince(since)
                .withOtherWriters(
                        cluster.writes().map(WritesIntent::possibleWriters).orElse(List.of()), READ_ONLY)
                .withOtherWriters(own.opened(), READ_ONLY);
    }

    /** An operator who forces this recovery gives up the required transactions. */
    private WriteRequirements readOnlyPrimary(ClusterRecord cluster, boolean isForced) {
        Optional<GtidSet> transactions = readings.executed()
                .apply(server)
                .map(executed -> cluster.required()
                        .map(RequiredGtids::set)
                        .filter(required -> !isForced && !executed.contains(required))
                        .orElse(executed));
        return WriteRequirements.holding(transactions)
                .withOtherWriters(cluster.fencedSince(0), READ_ONLY_OR_UNREACHABLE)
                .withOtherWriters(departedMembers(), READ_ONLY)
                .withOtherWriters(formerPrimaries(cluster), READ_ONLY_OR_UNREACHABLE);
    }

    /** If no replica follows the primary, an operator may have promoted a member that has left its topology. */
    private List<InstanceKey> departedMembers() {
        return state.clusters().findByMember(server).stream()
                .filter(_ -> readings.topology().replicasOf(server).stream().noneMatch(Member::isReplicating))
                .flatMap(entry -> entry.members().stream())
                .filter(this::isMonitoredElsewhere)
                .toList();
    }

    /** Clients may still write to a former primary that restarts writable. The reconciler sets it read-only at its next probe. */
    private List<InstanceKey> formerPrimaries(ClusterRecord cluster) {
        Stream<InstanceKey> members = readings.topology().members().stream()
                .filter(member -> FormerPrimaries.isKeptReadOnly(state, member.observation()))
                .map(Member::key);
        // A takeover may have attached such a server after its last probe.
        Stream<InstanceKey> leftBehind = cluster.statuses().stream()
                .filter(status -> status.isLeftBehind() && status.role() != ServerStatus.Role.REPLICA)
                .map(ServerStatus::key)
                .filter(this::isMonitoredElsewhere);
        return Stream.concat(members, leftBehind).toList();
    }

    private boolean isMonitoredElsewhere(InstanceKey key) {
        return readings.topology().member(key).isEmpty()
                && state.fleet().known().contains(key);
    }
}
