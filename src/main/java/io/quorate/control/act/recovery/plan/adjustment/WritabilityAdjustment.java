package io.quorate.control.act.recovery.plan.adjustment;

import io.quorate.base.text.Plurals;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.server.SwitchReadOnly;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostTransactions;
import io.quorate.model.Member;
import io.quorate.model.PrimaryRole;
import io.quorate.model.RecordEntry.IsolationFence;
import io.quorate.model.RecordEntry.WritableBeforeRestart;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.model.health.SemiSyncCluster;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Makes a read-only primary writable. Refuses if another primary of the cluster is writable, or if the server has
 * become a replica or has lost transactions. Also restores the semi-sync and event scheduler settings that a primary
 * lost in a restart, even if the server is already writable.
 *
 * @param isSemiSyncRestoredFirst whether the caller enables source-side semi-sync before this plan runs
 */
public record WritabilityAdjustment(InstanceKey key, boolean isSemiSyncRestoredFirst) implements Adjustment {

    public WritabilityAdjustment(InstanceKey key) {
        this(key, /* isSemiSyncRestoredFirst= */ false);
    }

    @Override
    public List<InstanceKey> serversToProbe(Topology knownTopology) {
        return Stream.concat(
                        Stream.of(key),
                        knownTopology.serversBelow(key).stream()
                                .filter(Member::isLastCheckValid)
                                .map(Member::key))
                .toList();
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext
                .requireReachable(key)
                .check(instance -> findRefusal(instance, planContext))
                .plan(instance -> new SwitchReadOnly(key, false).plan(planContext));
    }

    private Optional<Refusal> findRefusal(Instance instance, PlanContext planContext) {
        if (planContext
                .member(key)
                .filter(member -> member.record().has(PendingCopy.class))
                .isPresent()) {
            return refusal(key + " is no primary: a copy to it has not finished");
        }
        Optional<PrimaryRole> roleBeforeRestart = planContext.member(key).flatMap(PrimaryRole::pendingRestore);
        if (!instance.isReadOnly()) {
            if (roleBeforeRestart
                    .filter(previousRole -> !previousRole.isRestoredOn(instance))
                    .isEmpty()) {
                return refusal(key + " is already writable");
            }
            int requiredReplicaCount = roleBeforeRestart
                    .flatMap(previousRole -> previousRole.semiSyncToRestoreOn(instance))
                    .map(SemiSyncSettings::waitForReplicas)
                    .orElse(0);
            if (semiSyncReplicaCount(planContext) < requiredReplicaCount) {
                return refusal("restoring semi-sync would block the commits of " + key + ": it needs "
                        + Plurals.of(requiredReplicaCount, "running semi-sync replica") + " and has "
                        + semiSyncReplicaCount(planContext));
            }
        }
        if (instance.isReadOnly() && roleBeforeRestart.isEmpty() && mayBeFencedInIsolation(planContext)) {
            return refusal(key + " may have been fenced by a node without a quorum, which also suspends semi-sync;"
                    + " the leader restores both settings when it ends that fence");
        }
        if (instance.isReplica()) {
            return refusal(key + " is now a replica of "
                    + instance.channel().map(c -> c.source().toString()).orElse(""));
        }
        // Do not look for lost transactions while commits wait for a semi-sync acknowledgement. Such a commit reaches a
        // replica before it appears in the primary's executed GTIDs, and would look like a lost transaction.
        if (instance.isReadOnly() && instance.semiSync().waitingCommits() == 0) {
            boolean hasEarlierTransactions = hasTransactionsOfEarlierPrimaries(instance, planContext);
            Verdict verdict = Verdict.all(planContext.topology().serversBelow(key).stream()
                    .flatMap(replica -> replica.instance().stream()
                            .map(other -> checkNoLoss(
                                    instance,
                                    other,
                                    hasEarlierTransactions
                                            || !replica.observation()
                                                    .otherChannels()
                                                    .isEmpty()))));
            if (verdict instanceof Verdict.Objection loss) {
                return refusal(loss.reason());
            }
        }
        return planContext.topology().roots().stream()
                .filter(member -> !member.key().equals(key) && isWritable(member))
                .findFirst()
                .flatMap(other -> refusal(other.key() + " is already writable in the same cluster"));
    }

    /** The fence gets its tag only after the partition, so a lossless primary without semi-sync counts too. */
    private boolean mayBeFencedInIsolation(PlanContext planContext) {
        return planContext
                .member(key)
                .filter(primary -> primary.record().has(IsolationFence.class)
                        || (!isSemiSyncRestoredFirst
                                && Acknowledgers.of(primary)
                                        .filter(Acknowledgers::isGuaranteed)
                                        .isPresent()
                                && !SemiSyncCluster.semiSync(primary).sourceEnabled()))
                .isPresent();
    }

    /** A primary receives nothing, so the GTIDs from any time in which it was writable include all of its predecessors'. */
    private boolean hasTransactionsOfEarlierPrimaries(Instance primary, PlanContext planContext) {
        return planContext
                .member(key)
                .flatMap(member -> member.record().get(WritableBeforeRestart.class))
                .flatMap(WritableBeforeRestart::gtids)
                .flatMap(before ->
                        primary.executedGtids().map(executed -> UnreplicatedTransactions.of(before, executed)))
                .filter(GtidSet::isEmpty)
                .isPresent();
    }

    /**
     * Whether a read-only primary that has restarted may take writes, judging by one replica.
     *
     * @param comparesOnlyOwnWrites true if other servers' transactions on the replica are no sign of a loss, as on a multi-source replica
     */
    public static Verdict checkNoLoss(Instance primary, Instance replica, boolean comparesOnlyOwnWrites) {
        boolean hasReplicaGtids = LostTransactions.receivedGtids(replica)
                .filter(gtids -> !gtids.isEmpty())
                .isPresent();
        if (hasReplicaGtids && primary.executedGtids().isEmpty()) {
            return Verdict.unknown(primary.key() + " reports no GTIDs, so it may have lost transactions that "
                    + replica.key() + " received");
        }
        if (hasTransactionsLostByPrimary(replica, primary)) {
            return Verdict.refused(primary.key() + " has lost transactions that it wrote and that " + replica.key()
                    + " received, and would reuse their GTIDs; replace it with force-master-failover");
        }
        return missingTransactionsOfEarlierPrimary(replica, primary)
                .filter(missing -> !comparesOnlyOwnWrites)
                .map(missing -> primary.key() + " lacks transactions of an earlier primary that " + replica.key()
                        + " holds: " + missing.toLine() + ". Replace it with force-master-failover, or run"
                        + " set-writeable if those transactions are errant")
                .map(Verdict::refused)
                .orElseGet(Verdict::allowed);
    }

    /**
     * Whether the replica holds transactions that the primary wrote but no longer has. The analysis checks this too,
     * but it may have used replica probes from before the crash, which do not show the last transactions.
     */
    private static boolean hasTransactionsLostByPrimary(Instance replica, Instance primary) {
        Optional<GtidSet> executed = primary.executedGtids();
        return executed.isPresent()
                && Stream.of(replica.executedGtids(), replica.channel().flatMap(ReplicationChannel::retrievedGtids))
                        .flatMap(Optional::stream)
                        .map(receivedGtids -> transactionsWrittenBy(primary, receivedGtids))
                        .anyMatch(primaryWrites ->
                                !primaryWrites.isEmpty() && !executed.get().contains(primaryWrites));
    }

    /**
     * Returns the transactions of an earlier primary that the replica has and the current primary lacks. This happens
     * if a new primary restarts without its predecessor's last commits. Only server UUIDs or MariaDB domains that
     * appear in the primary's GTID set are compared. Transactions that the replica wrote itself count as errant
     * instead.
     */
    private static Optional<GtidSet> missingTransactionsOfEarlierPrimary(Instance replica, Instance primary) {
        GtidSet executed = primary.executedGtids().orElse(null);
        GtidSet receivedGtids = LostTransactions.receivedGtids(replica).orElse(null);
        GtidSet missing = OracleGtidSet.empty();
        if (executed instanceof OracleGtidSet primaryGtids && receivedGtids instanceof OracleGtidSet replicaGtids) {
            missing = replicaGtids
                    .onlyUuids(Set.copyOf(primaryGtids.sourceUuids()))
                    .subtract(primaryGtids)
                    .subtract(transactionsWrittenBy(replica, replicaGtids));
        } else if (executed instanceof MariaDbGtidSet primaryPosition
                && receivedGtids instanceof MariaDbGtidSet replicaPosition) {
            missing = MariaDbGtidSet.of(replicaPosition.lastGtids().stream()
                    .filter(gtid -> gtid.server() != replica.serverId())
                    .filter(gtid -> primaryPosition
                            .last(gtid.domain())
                            .filter(lastGtid -> lastGtid.sequence() < gtid.sequence())
                            .isPresent())
                    .toList());
        }
        return Optional.of(missing).filter(set -> !set.isEmpty());
    }

    private static GtidSet transactionsWrittenBy(Instance server, GtidSet transactions) {
        return UnreplicatedTransactions.writtenBy(transactions, server.serverUuid(), server.serverId());
    }

    private long semiSyncReplicaCount(PlanContext planContext) {
        return planContext.replicasOf(key).stream()
                .filter(replica -> replica.isLastCheckValid() && replica.isReplicating())
                .flatMap(replica -> replica.instance().stream())
                .filter(replica -> replica.semiSync().replicaEnabled())
                .count();
    }

    private static boolean isWritable(Member member) {
        return member.instance().map(i -> !i.isReadOnly()).orElse(false);
    }

    private static Optional<Refusal> refusal(String reason) {
        return Optional.of(Refusal.of(RefusalCode.WRONG_STATE, reason));
    }
}
