package io.quorate.control.act.recovery.plan.failover;

import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.model.PromotionRule;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.health.Condition;
import io.quorate.model.health.Use;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The replicas ("donors") from which a candidate copies missing transactions before its promotion. The candidate
 * replicates from the most advanced replica until it has all that replica's transactions, then from the next donor if
 * that donor has further transactions.
 *
 * <p>Orchestrator instead promotes the most advanced replica and then lets the better candidate take over. That moves
 * the clients twice, needs a second promotion that can fail, and works only if the better candidate already replicates
 * from the replica that was promoted first. The cost of catching up first is that no server takes writes until the
 * candidate has caught up. A candidate that cannot catch up in time is excluded, and the plan is made again.
 *
 * @param donors in order of use; empty if the candidate lacks nothing that can be copied
 * @param reachedProgress the candidate's progress after the catch-up; empty if unknown
 * @param unobtainableAmount how much other replicas received that the candidate cannot get, in the unit of
 *     {@link ReplicationProgress#amountBeyond}
 */
record CatchUp(List<Candidate> donors, Optional<ReplicationProgress> reachedProgress, long unobtainableAmount) {

    /** For a candidate whose progress is unknown. */
    static final CatchUp NONE = new CatchUp(List.of(), Optional.empty(), 0);

    CatchUp {
        donors = List.copyOf(donors);
    }

    static CatchUp of(Candidate candidate, CandidateSet candidateSet, RecoveryPolicy policy) {
        boolean isComparable = candidate.gtidPositioning().isPresent()
                || candidate.binlogCoordinatesSource().isPresent();
        if (!isComparable || candidate.receivedProgress().isEmpty()) {
            return NONE;
        }
        ReplicationProgress reachedProgress = candidate.receivedProgress().get();
        List<Candidate> donors = new ArrayList<>();
        Optional<Candidate> nextDonor = nextDonor(candidate, reachedProgress, candidateSet, policy);
        while (nextDonor.isPresent() && !donors.contains(nextDonor.get())) {
            donors.add(nextDonor.get());
            reachedProgress =
                    reachedProgress.union(nextDonor.get().copyableProgress().orElseThrow());
            nextDonor = nextDonor(candidate, reachedProgress, candidateSet, policy);
        }
        ReplicationProgress finalProgress = reachedProgress;
        long unobtainableAmount = candidateSet
                .combinedProgress()
                .map(combinedProgress -> missingAmount(finalProgress, combinedProgress))
                .orElse(0L);
        return new CatchUp(donors, Optional.of(reachedProgress), unobtainableAmount);
    }

    /**
     * The replica that can supply most of the missing transactions. Only a replica that adds at least one transaction
     * is returned, so the caller's loop ends.
     */
    private static Optional<Candidate> nextDonor(
            Candidate candidate,
            ReplicationProgress reachedProgress,
            CandidateSet candidateSet,
            RecoveryPolicy policy) {
        // A candidate with a permanent gap cannot catch up: its wait would never end, or would end without the missing
        // transactions.
        if (candidate.hasPermanentGap()) {
            return Optional.empty();
        }
        return candidateSet.candidates().stream()
                .filter(donor -> !candidateSet.isIncomparable(donor))
                .filter(donor ->
                        obtainableAmount(donor, reachedProgress) > 0 && canBeDonorFor(donor, candidate, policy))
                // A donor with a data error would pass on a transaction that it has skipped as an empty one.
                .max(Comparator.comparing((Candidate donor) -> !donor.verdict().has(Condition.DATA_ERROR))
                        .thenComparingLong(donor -> obtainableAmount(donor, reachedProgress))
                        .thenComparing(donor -> !donor.isFiltered())
                        .thenComparing(donor ->
                                donor.areRelayLogsApplied() || donor.blockage().isEmpty())
                        .thenComparing(donor -> !donor.hasErrantTransactions())
                        .thenComparing(Candidate::unappliedTransactionCount, Comparator.reverseOrder())
                        .thenComparing(Candidate::key, Comparator.reverseOrder()));
    }

    private static long obtainableAmount(Candidate donor, ReplicationProgress reachedProgress) {
        return donor.copyableProgress()
                .map(progress -> missingAmount(reachedProgress, progress))
                .orElse(0L);
    }

    /** How much of {@code target} is missing from {@code reachedProgress}; at least 1 if they cannot be compared. */
    private static long missingAmount(ReplicationProgress reachedProgress, ReplicationProgress target) {
        return reachedProgress.covers(target) ? 0 : Math.max(1, target.amountBeyond(reachedProgress));
    }

    /** Whether the candidate can copy complete transactions from the donor's binary log. */
    static boolean canBeDonorFor(Candidate donor, Candidate candidate, RecoveryPolicy policy) {
        // A filtered donor would pass on GTIDs without their rows.
        boolean toleratesFilters = policy.constraints().lastResort().allowsFilteredReplicas() && candidate.isFiltered();
        return donor.verdict().obstacles(Use.CATCH_UP).stream()
                        .allMatch(
                                reason -> toleratesFilters && reason.condition().isFilter())
                && (!donor.hasErrantTransactions() || mayCopyErrantTransactions(donor, policy))
                && isCompatible(donor, candidate, policy)
                && !candidate.rejectsTransactionsOf(donor)
                && PositioningMethod.forCatchUp(candidate, donor, policy).isPresent();
    }

    /** A delay rules out a lasting source, but the transactions that the donor has applied can be copied at once. */
    private static boolean isCompatible(Candidate donor, Candidate candidate, RecoveryPolicy policy) {
        return policy.compatibility().check(candidate.instance(), donor.instance()).stream()
                .allMatch(reason -> reason.detail().cause() == Cause.DELAYED_SOURCE
                        && donor.copyableGtids().isPresent());
    }

    /**
     * Whether a donor with errant transactions may be used. The catch-up copies the errant transactions too, just as
     * promoting the donor would spread them. A replica that must never be promoted may hold different data on purpose.
     * Such a replica is used only if it has semi-sync enabled, because it may then hold acknowledged commits.
     */
    private static boolean mayCopyErrantTransactions(Candidate donor, RecoveryPolicy policy) {
        boolean isExcluded = donor.promotionRule() == PromotionRule.MUST_NOT
                || policy.constraints().ignoredHosts().stream()
                        .anyMatch(host -> host.mayBeFoundIn(donor.key().toString()));
        return !policy.constraints().lastResort().isPromotionPrevented()
                && (!isExcluded || donor.instance().semiSync().mayAcknowledge())
                && !hasAmbiguousPosition(donor);
    }

    /**
     * Whether a MariaDB donor has an errant GTID whose sequence number is at least that of the last GTID to copy.
     * {@code MASTER_GTID_WAIT} compares only sequence numbers, so that errant transaction would end the candidate's
     * wait too early.
     */
    private static boolean hasAmbiguousPosition(Candidate donor) {
        return donor.errant().orElse(null) instanceof MariaDbGtidSet errant
                && donor.copyableGtids().orElse(null) instanceof MariaDbGtidSet copyableGtids
                && errant.lastGtids().stream()
                        .anyMatch(errantGtid -> copyableGtids
                                .last(errantGtid.domain())
                                .filter(lastGtid -> lastGtid.sequence() <= errantGtid.sequence())
                                .isPresent());
    }

    /** Whether the candidate will have everything that the other replica received. */
    boolean covers(Candidate other) {
        return other.progressWithoutErrant()
                .flatMap(progress -> reachedProgress.map(ownProgress -> ownProgress.covers(progress)))
                .orElse(false);
    }

    /** Whether the candidate will lack transactions that the replica has in relay logs which it can no longer apply. */
    boolean missesStoppedRelayLogsOf(Candidate replica) {
        return replica.stoppedRelayLogProgress()
                .flatMap(progress -> reachedProgress.map(reached -> !reached.covers(progress)))
                .orElse(false);
    }
}
