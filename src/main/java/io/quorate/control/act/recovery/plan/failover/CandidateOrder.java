package io.quorate.control.act.recovery.plan.failover;

import io.quorate.model.Member;
import io.quorate.model.ServerLocation;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Gives the candidates their initial order, before eligibility checks and the operator's preferences are applied.
 * Replicas that kept up with the primary count as
 * equally advanced. It is a matter of chance which of them received the very last transactions, so ranking them by
 * those transactions would keep the readiness report from predicting the successor. The remaining replicas follow,
 * ordered by how much they received.
 */
final class CandidateOrder {

    /** A backlog below this number of transactions is applied or copied quickly, and does not affect the order. */
    static final long LARGE_BACKLOG = 1_000;

    private CandidateOrder() {}

    static List<Candidate> sort(CandidateSet candidateSet, PrimaryFailure failure) {
        Member primary = failure.failedMember();
        Optional<ReplicationProgress> primaryProgress =
                LastWrites.of(primary.observation()).flatMap(lastWrites -> lastWrites.unpurgedGtids(primary));
        Comparator<Candidate> order = Comparator.comparingLong(c -> amountBehind(c, candidateSet, primaryProgress));
        if (candidateSet.areComparedByCoordinates()) {
            order = order.thenComparing(c -> c.channel().readCoordinates(), Comparator.reverseOrder())
                    .thenComparing(c -> c.channel().executedCoordinates(), Comparator.reverseOrder());
        }
        return candidateSet.candidates().stream()
                .sorted(order.thenComparing(Candidate::wasStoppedByOperator)
                        .thenComparing(stableOrder(primary.location())))
                .toList();
    }

    private static long amountBehind(
            Candidate replica, CandidateSet candidateSet, Optional<ReplicationProgress> primaryProgress) {
        long missingAmount = candidateSet.missingAmount(replica);
        boolean hasKeptUp = !replica.wasStoppedByOperator()
                && missingAmount < LARGE_BACKLOG
                && replica.progressWithoutErrant()
                        .flatMap(progress -> primaryProgress.map(progress::covers))
                        .orElse(false);
        return hasKeptUp ? 0 : missingAmount;
    }

    /**
     * The part of the order that ignores received transactions, which change between probes while the primary is alive.
     */
    static Comparator<Candidate> stableOrder(ServerLocation failedLocation) {
        return Comparator.<Candidate, Boolean>comparing(c -> c.unappliedTransactionCount() >= LARGE_BACKLOG)
                .thenComparing(c -> !c.instance().binaryLog().canBeIntermediateSource())
                .thenComparingInt(c -> c.instance().version().major())
                .thenComparingInt(c -> c.instance().version().minor())
                .thenComparingInt(c -> c.instance().binaryLog().formatRank())
                .thenComparing(c -> !c.member().location().dataCenter().equals(failedLocation.dataCenter()))
                .thenComparing(Candidate::hasErrantTransactions)
                .thenComparing(Candidate::promotionRule)
                .thenComparing(Candidate::key);
    }
}
