package io.quorate.control.act.recovery.plan.failover;

import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import java.util.List;
import java.util.Optional;

/**
 * Checks, just before the promotion, that the successor has executed all expected transactions. A finished catch-up
 * does not prove that: {@code MASTER_GTID_WAIT} compares only sequence numbers, and the candidate may have restarted
 * since.
 */
final class CompletenessCheck {

    private CompletenessCheck() {}

    /**
     * Describes the transactions that the successor received, or could copy from other replicas, but has not executed.
     */
    static Optional<String> describeShortfall(
            CandidateSet stoppedCandidates, ReplicaPosition currentPosition, RecoveryPolicy policy) {
        Candidate successor = stoppedCandidates.candidates().stream()
                .filter(candidate -> candidate.key().equals(currentPosition.key()))
                .findFirst()
                .orElseThrow();
        if (CatchUp.of(successor, stoppedCandidates, policy).reachedProgress().orElse(null)
                instanceof ReplicationProgress.Transactions expected) {
            return describeMissing(expected.set(), currentPosition, stoppedCandidates);
        }
        ReplicationChannel channelBefore = successor.channel();
        ReplicationChannel channelAfter = currentPosition.channel(channelBefore);
        boolean hasMovedBackwards = channelAfter.source().equals(channelBefore.source())
                && channelAfter.executedCoordinates().compareTo(channelBefore.executedCoordinates()) < 0;
        return hasMovedBackwards
                ? Optional.of("its position went back from " + channelBefore.executedCoordinates() + " to "
                        + channelAfter.executedCoordinates())
                : Optional.empty();
    }

    private static Optional<String> describeMissing(
            GtidSet expected, ReplicaPosition currentPosition, CandidateSet stoppedCandidates) {
        GtidSet missing = expected.subtract(currentPosition.executed().orElse(OracleGtidSet.empty()));
        if (missing.isEmpty()) {
            return Optional.empty();
        }
        List<String> receivingReplicas = stoppedCandidates.candidates().stream()
                .filter(replica -> replica.receivedGtids()
                        .filter(received -> received.contains(missing))
                        .isPresent())
                .map(replica -> replica.key().toString())
                .toList();
        return Optional.of("after its catch-up it still lacks " + missing.toLine()
                + (receivingReplicas.isEmpty() ? "" : ", received by " + String.join(", ", receivingReplicas)));
    }
}
