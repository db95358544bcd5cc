package io.quorate.model.intent;

import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryRecord.RecoveryIntent;
import io.quorate.model.ServerStatus;
import io.quorate.model.gtid.GtidSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The intent that a primary is writable again, after a failover or takeover has set it read-only without replacing it. It
 * joins the primary's entry with what the history shows of the attempts.
 *
 * @param attempts the ended failovers and takeovers of the primary since it was set read-only, oldest first
 * @param possibleWriters the candidates that may have been made writable
 * @param olderErrantGtids for a candidate, the errant transactions that it had while it was still a replica
 */
public record WritesIntent(
        InstanceKey primary,
        WritesToRestore writes,
        List<RecoveryRecord> attempts,
        List<InstanceKey> possibleWriters,
        Map<InstanceKey, GtidSet> olderErrantGtids) {

    /**
     * @param statuses the server statuses that name the primary. A recovery's record names only its last candidate, and
     *     the earlier ones are fenced if they may be writable
     */
    public static WritesIntent of(
            InstanceKey primary,
            WritesToRestore writes,
            List<RecoveryRecord> attempts,
            Stream<ServerStatus> statuses,
            Optional<ClusterIntent> cluster) {
        Stream<InstanceKey> lastCandidates = attempts.stream().flatMap(attempt -> candidateOf(attempt).stream());
        Stream<InstanceKey> fencedCandidates = statuses.filter(status ->
                        status.role() == ServerStatus.Role.CANDIDATE && status.recoveryId() >= writes.recoveryId())
                .map(ServerStatus::key);
        Map<InstanceKey, GtidSet> errant = new TreeMap<>();
        cluster.ifPresent(intent -> intent.servers()
                .forEach((key, entry) -> entry.previous()
                        .flatMap(ServerIntent.Previous::errantGtids)
                        .flatMap(GtidSet::tryParse)
                        .ifPresent(gtids -> errant.put(key, gtids))));
        return new WritesIntent(
                primary,
                writes,
                attempts,
                Stream.concat(lastCandidates, fencedCandidates).distinct().toList(),
                errant);
    }

    public WritesIntent withPossibleWriters(Collection<InstanceKey> added) {
        return new WritesIntent(
                primary,
                writes,
                attempts,
                Stream.concat(possibleWriters.stream(), added.stream())
                        .distinct()
                        .toList(),
                olderErrantGtids);
    }

    /** The attempts that had chosen a candidate. */
    public List<RecoveryRecord> promotions() {
        return attempts.stream()
                .filter(attempt -> candidateOf(attempt).isPresent())
                .toList();
    }

    public List<InstanceKey> takeoverTargets() {
        return attempts.stream()
                .filter(RecoveryRecord::isPlanned)
                .flatMap(takeover -> candidateOf(takeover).stream())
                .toList();
    }

    /** Whether a candidate may have become writable before its source was removed, as in a takeover. */
    public boolean mayWriteWithSource() {
        return attempts.stream().anyMatch(attempt -> attempt.kind() != RecoveryKind.PRIMARY);
    }

    /** Includes the former replicas: one that an operator has promoted is no longer in the primary's topology. */
    public List<InstanceKey> servers() {
        Stream<InstanceKey> formerReplicas =
                attempts.stream().flatMap(attempt -> attempt.failure().replicas().stream());
        return Stream.concat(Stream.concat(Stream.of(primary), possibleWriters.stream()), formerReplicas)
                .distinct()
                .toList();
    }

    private static Optional<InstanceKey> candidateOf(RecoveryRecord attempt) {
        return attempt.intent().flatMap(RecoveryIntent::successor);
    }
}
