package io.quorate.control.act.recovery.plan.failover;

import io.quorate.control.act.recovery.plan.CommitRisk;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.model.Instance;
import io.quorate.model.LostCommits.Certainty;
import io.quorate.model.Member;
import java.util.List;
import java.util.Optional;

/**
 * Judges the failover of a lossless cluster whose primary may have committed without a replica. That happens under
 * {@code onTooFewReplicas=continue}, before semi-sync is set up, and after the primary has restarted writable. Only the
 * primary itself can then tell which commits exist.
 */
public final class SuspendedGuarantee {

    private SuspendedGuarantee() {}

    /** False for co-primaries and replication groups, to which the durability policy does not apply. */
    public static boolean appliesTo(PrimaryFailure failure, RecoveryPolicy policy) {
        Member primary = failure.failedMember();
        return policy.durability().isLossless()
                && failure.otherCoPrimary().isEmpty()
                && !primary.isCoPrimary()
                && primary.instance().flatMap(Instance::group).isEmpty()
                && AcknowledgerQuorum.of(failure, policy)
                        .filter(AcknowledgerQuorum::isConfirmedByLastProbe)
                        .isEmpty();
    }

    /**
     * Empty if the successor gets every commit.
     *
     * @param knownLosses describes the transactions that Quorate has seen and the successor does not get
     * @param isForecast whether the failover has yet to stop the writes of a reachable primary and read its last commit
     */
    static Optional<CommitRisk> risk(
            PrimaryFailure failure, CandidateSet candidateSet, List<String> knownLosses, boolean isForecast) {
        String cause = "lossless semi-sync was not in force on " + failure.failed();
        if (!knownLosses.isEmpty()) {
            return Optional.of(new CommitRisk(Certainty.KNOWN, cause + ", and " + String.join("; ", knownLosses)));
        }
        boolean isLastCommitKnown = failure.finalWrites()
                .filter(LastWrites::isFinal)
                .flatMap(writes -> writes.progress(failure.failedMember(), candidateSet))
                .isPresent();
        return isLastCommitKnown || (isForecast && failure.failedMember().isLastCheckValid())
                ? Optional.empty()
                : Optional.of(new CommitRisk(Certainty.POSSIBLE, cause + ", so its last commits may exist only there"));
    }
}
