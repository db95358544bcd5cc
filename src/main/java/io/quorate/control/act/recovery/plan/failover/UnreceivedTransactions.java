package io.quorate.control.act.recovery.plan.failover;

import io.quorate.model.RecoveryRecord.Loss;
import java.time.Instant;
import java.util.Optional;

/**
 * Finds transactions that the failed primary executed and no reachable replica received. The primary's transactions
 * are known from its last probe. Unless the primary was read-only by then, later transactions are unknown, so an empty
 * result does not prove that nothing is lost.
 */
final class UnreceivedTransactions {

    private UnreceivedTransactions() {}

    /**
     * The lost transactions; empty if none are known. The candidates' I/O threads must already be stopped, so that the
     * candidates receive nothing more.
     */
    static Optional<Loss> of(PrimaryFailure failure, CandidateSet candidateSet) {
        Optional<ReplicationProgress> received = candidateSet.candidates().stream()
                .flatMap(c -> c.progressWithoutErrant().stream())
                .reduce(ReplicationProgress::union);
        boolean byCoordinates = candidateSet.areComparedByCoordinates();
        return failure.lastWrites()
                .flatMap(lastWrites -> lastWrites
                        .progress(failure.failedMember(), candidateSet)
                        .flatMap(primaryProgress -> received.filter(
                                        replicaProgress -> primaryProgress.amountBeyond(replicaProgress) > 0)
                                .map(replicaProgress ->
                                        loss(primaryProgress, replicaProgress, byCoordinates, lastWrites.readAt()))));
    }

    private static Loss loss(
            ReplicationProgress primaryProgress, ReplicationProgress received, boolean byCoordinates, Instant readAt) {
        return new Loss(
                primaryProgress.describeBeyond(received),
                byCoordinates ? Optional.empty() : Optional.of(primaryProgress.amountBeyond(received)),
                readAt);
    }
}
