package io.quorate.control.act.operations.plan.provision;

import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.Verdict;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.model.health.Condition;
import io.quorate.model.health.SemiSyncVerdict;
import io.quorate.model.health.ServerVerdict;
import io.quorate.model.health.Use;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a server may be copied. Its data must be good enough for a promotion, and it must be able to finish
 * the copy. Each reason is a clause about the donor.
 *
 * @param source the recipient's future source. The donor is this server or one of its replicas.
 */
public record DonorRules(Instance recipient, Instance source, PlanContext planContext) {

    /** These describe how a server replicates. The recipient depends on its source in these respects anyway. */
    private static final Set<Condition> TOLERATED_ON_SOURCE = EnumSet.of(
            Condition.MULTI_SOURCE,
            Condition.NO_BINARY_LOG,
            Condition.NO_REPLICA_UPDATES,
            Condition.NOT_REPLICATING,
            Condition.DELAYED,
            Condition.ERRANT_TRANSACTIONS,
            Condition.SKIPS_ERRORS,
            Condition.DATA_ERROR,
            Condition.PURGED_GAP,
            Condition.SOURCE_REUSED_GTIDS);

    static ServerVerdict verdict(Member server, PlanContext planContext) {
        return ServerVerdict.of(server, planContext.topology(), planContext.now())
                .withIgnoredHosts(planContext.policy().isExcludedFromPromotion())
                .withMaxLag(planContext.policy().thresholds().reasonableLag());
    }

    /** Such a replica may hold different data on purpose. */
    static boolean isNeverPromoted(Member server, PlanContext planContext) {
        ServerVerdict verdict = verdict(server, planContext);
        return verdict.has(Condition.MUST_NOT) || verdict.has(Condition.IGNORED_HOST);
    }

    /**
     * Whether the donor can be used at all, even if an operator names it. Tags count on a primary too, whose
     * data an operator may have accepted only because it was the last left.
     */
    public Verdict mayCopy(Member donor) {
        boolean isSource = donor.key().equals(source.key());
        return verdict(donor, planContext).obstacles(Use.COPY).stream()
                .filter(reason -> !isSource || !TOLERATED_ON_SOURCE.contains(reason.condition()))
                .map(reason -> Verdict.refused(reason.text()))
                .findFirst()
                .orElseGet(Verdict::allowed)
                .and(() -> source.executedGtids().isPresent()
                        ? Verdict.allowed()
                        : Verdict.unknown("the GTID set of " + source.key() + " is unknown"))
                .and(() -> isSource ? Verdict.allowed() : hasDataOfSource(donor))
                .and(() -> canFinish(donor));
    }

    private Verdict hasDataOfSource(Member donor) {
        if (!planContext.topology().sourceOf(donor.key()).map(Member::key).equals(Optional.of(source.key()))) {
            return Verdict.refused("it is not replicating from " + source.key());
        }
        Instance replica = donor.instance().orElse(null);
        GtidSet onDonor = replica == null ? null : replica.executedGtids().orElse(null);
        GtidSet onSource = source.executedGtids().orElse(null);
        GtidSet onRecipient = recipient.executedGtids().orElse(null);
        if (replica == null || onDonor == null || onSource == null || onRecipient == null) {
            return Verdict.unknown(
                    "its GTIDs cannot be compared with those of " + source.key() + " and " + recipient.key());
        }
        // This finds the replica's own writes before the periodic comparison with its source does.
        GtidSet own = UnreplicatedTransactions.writtenBy(onDonor, replica.serverUuid(), replica.serverId());
        if (!UnreplicatedTransactions.of(own, onSource).isEmpty()) {
            return Verdict.refused(Condition.ERRANT_TRANSACTIONS.meaning());
        }
        // A former primary would skip the missing transactions, because they carry its own server_id.
        GtidSet unapplied = onSource.subtract(onDonor);
        return UnreplicatedTransactions.of(unapplied, onRecipient).equals(unapplied)
                ? Verdict.allowed()
                : Verdict.refused("it has not yet applied some transactions that " + recipient.key() + " has");
    }

    private Verdict canFinish(Member donor) {
        boolean blocksWrites = planContext.policy().blocksWrites().test(donor.key());
        return SemiSyncVerdict.without(
                                Set.of(recipient.key()), donor, planContext.replicasOf(donor.key()), blocksWrites)
                        .canCommit()
                ? Verdict.allowed()
                : Verdict.refused("a copy waits for its commits, and too few other semi-sync replicas acknowledge them."
                        + " Attach another replica"
                        + (blocksWrites
                                ? ", or let commits continue without one (onTooFewReplicas=continue)"
                                : ", or retry once its commits no longer wait for one"));
    }
}
