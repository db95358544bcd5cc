package io.quorate.operations.plan.provision;

import io.quorate.model.Acknowledgers;
import io.quorate.model.ApplierSettings;
import io.quorate.model.Blockage;
import io.quorate.model.ClusterScope;
import io.quorate.model.IncompleteData;
import io.quorate.model.Instance;
import io.quorate.model.LostTransactions;
import io.quorate.model.Member;
import io.quorate.model.PrimaryRole;
import io.quorate.model.PromotionRule;
import io.quorate.model.ReplicationGap;
import io.quorate.model.ReplicationGaps;
import io.quorate.model.SemiSync;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.operations.plan.PlanContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a server may be copied. Its data must be good enough for a promotion, and it must be able to finish
 * the copy. Each method returns a clause about the donor.
 *
 * @param source the recipient's future source. The donor is this server or one of its replicas.
 */
public record DonorRules(Instance recipient, Instance source, PlanContext planContext) {

    /** A copy waits for the donor's running commits, so those must not wait for an acknowledgement for longer. */
    private static final Duration MAX_COMMIT_WAIT = Duration.ofMinutes(1);

    /** Such a replica may hold different data on purpose. */
    static boolean isNeverPromoted(Member server, PlanContext planContext) {
        return server.promotionRule() == PromotionRule.MUST_NOT
                || planContext.policy().isExcludedFromPromotion().test(server.key());
    }

    /** Why the donor cannot be used; empty if it can. */
    public Optional<String> objection(Member donor) {
        Instance instance = donor.instance().orElse(null);
        if (instance == null || !donor.isLastCheckValid()) {
            return Optional.of("it is unreachable");
        }
        return missingRows(donor)
                .or(() -> donor.key().equals(source.key()) ? Optional.empty() : objectionToReplica(donor, instance))
                .or(() -> obstacleToFinishing(donor, instance));
    }

    /** The tags count even on a primary, whose data an operator may have accepted only because it was the last left. */
    private Optional<String> missingRows(Member donor) {
        if (donor.annotations().tags().containsKey(PendingCopy.TAG)) {
            return Optional.of("a copy to it is unfinished");
        }
        if (donor.annotations().tags().containsKey(IncompleteData.TAG)) {
            return Optional.of("it has the tag " + IncompleteData.TAG + ", so it may lack rows");
        }
        Member root = donor;
        for (int depth = donor.depth(); depth > 0; depth--) {
            root = planContext.topology().sourceOf(root.key()).orElse(root);
        }
        Member primary = root;
        return ReplicationGaps.of(donor, planContext.topology())
                .filter(ReplicationGap::isPermanent)
                .map(ReplicationGap::describe)
                .or(() -> IncompleteData.describeFilteredRows(donor, primary, planContext.topology()));
    }

    private Optional<String> objectionToReplica(Member member, Instance replica) {
        Optional<Member> itsSource = planContext.topology().sourceOf(replica.key());
        if (!replica.isReplicating() || !itsSource.map(Member::key).equals(Optional.of(source.key()))) {
            return Optional.of("it is not replicating from " + source.key());
        }
        if (!replica.configuredDelay().isZero()) {
            return Optional.of("it has a replication delay");
        }
        if (ClusterScope.isMultiSource(replica)
                || !member.observation().otherChannels().isEmpty()) {
            return Optional.of("it has several sources, and a copy would include their data");
        }
        if (!replica.binaryLog().canBeIntermediateSource()) {
            return Optional.of("it does not write replicated transactions to a binary log");
        }
        if (replica.gtid().hasErrant() || hasNewErrantTransactions(replica)) {
            return Optional.of("it has errant transactions");
        }
        if (planContext
                .member(source.key())
                .filter(LostTransactions::isTaggedWithReusedGtids)
                .isPresent()) {
            return Optional.of(source.key() + " has reused GTIDs, so its replicas may have diverged");
        }
        if (isBehindRecipient(replica)) {
            return Optional.of("it has not yet applied some transactions that " + recipient.key() + " has");
        }
        return ApplierSettings.errorSkippingSetting(replica)
                .map(setting -> "its applier can skip changes (" + setting + ")");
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

    private Optional<String> obstacleToFinishing(Member member, Instance donor) {
        if (acknowledgersWithoutRecipient(donor) < requiredAcknowledgements(member, donor)) {
            return Optional.of("a copy waits for its commits, and too few other semi-sync replicas acknowledge them."
                    + " Attach another replica, or let commits continue without one (onTooFewReplicas=continue)");
        }
        return donor.impairments().heldLock().map(Blockage::describe);
    }

    /**
     * How many replicas the donor's commits wait for without falling back soon. Counts the semi-sync settings that the
     * donor has lost in a restart too, because Quorate is about to restore them.
     */
    private int requiredAcknowledgements(Member member, Instance donor) {
        SemiSync semiSync =
                PrimaryRole.withIntendedSemiSync(member).orElse(donor).semiSync();
        boolean waits = semiSync.sourceEnabled()
                && (semiSync.sourceActive() || !donor.semiSync().sourceEnabled())
                && semiSync.waitsWithoutReplicas()
                && semiSync.sourceTimeout().compareTo(MAX_COMMIT_WAIT) > 0;
        int managedCount = Acknowledgers.of(member)
                .filter(record -> !donor.isReplica()
                        && planContext.policy().blocksWrites().test(donor.key()))
                .map(Acknowledgers::requiredCount)
                .orElse(0);
        return Math.max(managedCount, waits ? semiSync.waitForReplicas() : 0);
    }

    /** A source goes on counting a replica that has left, so known replicas that do not acknowledge are subtracted. */
    private long acknowledgersWithoutRecipient(Instance donor) {
        List<Member> replicas = planContext.replicasOf(donor.key());
        long active = replicas.stream()
                .filter(replica -> replica.isLastCheckValid() && !replica.key().equals(recipient.key()))
                .flatMap(replica -> replica.instance().stream())
                .filter(replica -> replica.semiSync().replicaActive()
                        && replica.channel()
                                .filter(channel -> channel.ioThread().isRunning())
                                .isPresent())
                .count();
        int clients = donor.semiSync().sourceClients();
        return Math.min(clients, active + Math.max(0, clients - replicas.size()));
    }
}
