package io.quorate.recovery.plan.failover;

import io.quorate.model.Member;
import io.quorate.model.ServerLocation;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Orders candidates before objections and operator preferences apply. Replicas that kept up with the primary count as
 * equally advanced, because it is a matter of chance which of them received the very last transactions, and the
 * readiness report could not predict the successor otherwise. The remaining replicas follow, ordered by how much they
 * received.
 */
final class CandidateOrder {

    /** Fewer transactions than this are applied or copied quickly, and do not affect the order. */
    static final long LARGE_BACKLOG = 1_000;

    private CandidateOrder() {}

    static List<Candidate> sort(CandidateSet candidateSet, PrimaryFailure failure) {
        Member primary = failure.failedMember();
        Optional<ReplicationProgress> lastProbed =
                LastWrites.of(primary.observation()).flatMap(last -> last.progress(primary, false));
        Comparator<Candidate> order = Comparator.comparingLong(c -> distance(c, candidateSet, lastProbed));
        if (candidateSet.areComparedByCoordinates()) {
            order = order.thenComparing(c -> c.channel().readCoordinates(), Comparator.reverseOrder())
                    .thenComparing(c -> c.channel().executedCoordinates(), Comparator.reverseOrder());
        }
        return candidateSet.all().stream()
                .sorted(order.thenComparing(Candidate::wasStopped).thenComparing(stableOrder(primary.place())))
                .toList();
    }

    private static long distance(
            Candidate replica, CandidateSet candidateSet, Optional<ReplicationProgress> lastProbed) {
        long missing = candidateSet.missing(replica);
        boolean keptUp = !replica.wasStopped()
                && missing < LARGE_BACKLOG
                && replica.progress()
                        .flatMap(progress -> lastProbed.map(progress::covers))
                        .orElse(false);
        return keptUp ? 0 : missing;
    }

    /**
     * The part of the order that ignores received transactions, which change between probes while the primary is alive.
     */
    static Comparator<Candidate> stableOrder(ServerLocation failedLocation) {
        return Comparator.<Candidate, Boolean>comparing(c -> c.backlog() >= LARGE_BACKLOG)
                .thenComparing(c -> !c.instance().binaryLog().canFeedReplicas())
                .thenComparingInt(c -> c.instance().version().major())
                .thenComparingInt(c -> c.instance().version().minor())
                .thenComparingInt(c -> c.instance().binaryLog().formatRank())
                .thenComparing(c -> !c.member().place().dataCenter().equals(failedLocation.dataCenter()))
                .thenComparing(Candidate::hasErrant)
                .thenComparing(Candidate::rule)
                .thenComparing(Candidate::key);
    }
}
