package io.quorate.control.act.operations.plan.provision;

import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.model.health.Condition;
import io.quorate.model.health.SemiSyncVerdict;
import io.quorate.model.health.ServerVerdict;
import io.quorate.model.health.ServerVerdict.Reason;
import io.quorate.model.health.Use;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a server may be copied. Its data must be good enough for a promotion, and it must be able to finish
 * the copy. Each method returns a clause about the donor.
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
     * Why the donor cannot be used, even if an operator names it; empty if it can. Tags count on a primary too, whose
     * data an operator may have accepted only because it was the last left.
     */
    public Optional<String> objection(Member donor) {
        boolean isSource = donor.key().equals(source.key());
        return verdict(donor, planContext).obstacles(Use.COPY).stream()
                .filter(reason -> !isSource || !TOLERATED_ON_SOURCE.contains(reason.condition()))
                .map(Reason::text)
                .findFirst()
                .or(() -> donor.instance().filter(replica -> !isSource).flatMap(this::objectionToReplica))
                .or(() -> obstacleToFinishing(donor));
    }

    private Optional<String> objectionToReplica(Instance replica) {
        if (!planContext.topology().sourceOf(replica.key()).map(Member::key).equals(Optional.of(source.key()))) {
            return Optional.of("it is not replicating from " + source.key());
        }
        if (hasNewErrantTransactions(replica)) {
            return Optional.of(Condition.ERRANT_TRANSACTIONS.meaning());
        }
        return isBehindRecipient(replica)
                ? Optional.of("it has not yet applied some transactions that " + recipient.key() + " has")
                : Optional.empty();
    }

    /** Finds the replica's own writes before the periodic comparison with its source does. */
    private boolean hasNewErrantTransactions(Instance replica) {
        return replica.gtid()
                .executed()
                .map(executed -> UnreplicatedTransactions.writtenBy(executed, replica.serverUuid(), replica.serverId()))
                .flatMap(own -> source.gtid().executed().map(all -> UnreplicatedTransactions.of(own, all)))
                .filter(errant -> !errant.isEmpty())
                .isPresent();
    }

    /** A former primary would skip the missing transactions, because they carry its own {@code server_id}. */
    private boolean isBehindRecipient(Instance replica) {
        Optional<GtidSet> unapplied = source.gtid()
                .executed()
                .flatMap(all -> replica.gtid().executed().map(all::subtract));
        return unapplied
                .flatMap(gtids -> recipient
                        .gtid()
                        .executed()
                        .map(executed ->
                                !UnreplicatedTransactions.of(gtids, executed).equals(gtids)))
                .orElse(false);
    }

    private Optional<String> obstacleToFinishing(Member donor) {
        boolean blocksWrites = planContext.policy().blocksWrites().test(donor.key());
        return SemiSyncVerdict.without(
                                Set.of(recipient.key()), donor, planContext.replicasOf(donor.key()), blocksWrites)
                        .canCommit()
                ? Optional.empty()
                : Optional.of("a copy waits for its commits, and too few other semi-sync replicas acknowledge them."
                        + " Attach another replica"
                        + (blocksWrites
                                ? ", or let commits continue without one (onTooFewReplicas=continue)"
                                : ", or retry once its commits no longer wait for one"));
    }
}
