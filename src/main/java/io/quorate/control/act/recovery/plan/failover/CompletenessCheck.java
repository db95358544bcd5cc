package io.quorate.control.act.recovery.plan.failover;

import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Verdict;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import java.util.List;

/**
 * Checks, just before the promotion, that the successor has executed all expected transactions. A finished catch-up
 * does not prove that: {@code MASTER_GTID_WAIT} compares only sequence numbers, and the candidate may have restarted
 * since.
 */
final class CompletenessCheck {

    private CompletenessCheck() {}

    /** Refuses unless the successor has executed the transactions that it received, or could copy from other replicas. */
    static Verdict check(CandidateSet stoppedCandidates, ReplicaPosition currentPosition, RecoveryPolicy policy) {
        Candidate successor = stoppedCandidates.candidates().stream()
                .filter(candidate -> candidate.key().equals(currentPosition.key()))
                .findFirst()
                .orElseThrow();
        if (CatchUp.of(successor, stoppedCandidates, policy).reachedProgress().orElse(null)
                instanceof ReplicationProgress.Transactions expected) {
            return checkExecuted(expected.set(), currentPosition, stoppedCandidates);
        }
        ReplicationChannel channelBefore = successor.channel();
        ReplicationChannel channelAfter = currentPosition.channel(channelBefore);
        boolean hasMovedBackwards = channelAfter.source().equals(channelBefore.source())
                && channelAfter.executedCoordinates().compareTo(channelBefore.executedCoordinates()) < 0;
        return hasMovedBackwards
                ? Verdict.refused("its position went back from " + channelBefore.executedCoordinates() + " to "
                        + channelAfter.executedCoordinates())
                : Verdict.allowed();
    }

    private static Verdict checkExecuted(
            GtidSet expected, ReplicaPosition currentPosition, CandidateSet stoppedCandidates) {
        GtidSet missing = expected.subtract(currentPosition.executed().orElse(OracleGtidSet.empty()));
        if (missing.isEmpty()) {
            return Verdict.allowed();
        }
        List<String> receivingReplicas = stoppedCandidates.candidates().stream()
                .filter(replica -> replica.receivedGtids()
                        .filter(received -> received.contains(missing))
                        .isPresent())
                .map(replica -> replica.key().toString())
                .toList();
        return Verdict.refused("after its catch-up it still lacks " + missing.toLine()
                + (receivingReplicas.isEmpty() ? "" : ", received by " + String.join(", ", receivingReplicas)));
    }
}
