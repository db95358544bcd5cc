package io.quorate.control.act.recovery.plan.failover;

import io.quorate.control.act.operations.plan.PurgedGtidCheck;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decides which replicas are repointed to the new primary and by which method. Every other replica of the failed
 * primary is listed as lost, with the reason.
 */
final class RepointPlan {

    /**
     * The server to which the replicas are repointed.
     *
     * @param progress the failed primary's transactions that this server has; empty if unknown
     * @param canStartAtBinlogEnd whether a replica with the same progress can start at the end of this server's binary
     *     log, as of the promotion. True only if this server has executed all of {@code progress}, and its binary log
     *     holds nothing that such a replica lacks
     */
    record NewPrimary(Instance instance, Optional<ReplicationProgress> progress, boolean canStartAtBinlogEnd) {

        InstanceKey key() {
            return instance.key();
        }
    }

    /**
     * One replica to repoint.
     *
     * @param appliesRelayLogsFirst whether the replica must apply its relay logs first, because changing the source
     *     discards them. True if the replica cannot fetch those transactions again, or if it starts at the end of the
     *     new primary's binary log
     */
    record Move(Candidate replica, PositioningMethod positioningMethod, boolean appliesRelayLogsFirst) {}

    private final NewPrimary newPrimary;
    private final RecoveryPolicy policy;
    private final List<Move> moves = new ArrayList<>();
    private final SortedMap<InstanceKey, String> lostReplicas;

    /**
     * Classifies the replicas.
     *
     * @param unmeasuredReplicas replicas whose position could not be read, each with the reason
     */
    RepointPlan(
            NewPrimary newPrimary,
            Collection<Candidate> replicas,
            Map<InstanceKey, String> unmeasuredReplicas,
            RecoveryPolicy policy) {
        this.newPrimary = newPrimary;
        this.policy = policy;
        this.lostReplicas = new TreeMap<>(unmeasuredReplicas);
        replicas.stream()
                .filter(replica -> !replica.key().equals(newPrimary.key()))
                .forEach(this::classifyReplica);
        lostReplicas.remove(newPrimary.key());
    }

    List<Move> moves() {
        return moves;
    }

    SortedMap<InstanceKey, String> lostReplicas() {
        return lostReplicas;
    }

    /** Whether the replica is listed as lost, and has received transactions that the new primary lacks. */
    boolean isAhead(Candidate replica) {
        return lostReplicas.containsKey(replica.key())
                && replica.isProgressFreeOfErrantGtids()
                && describeExtraTransactions(replica).isPresent();
    }

    private void classifyReplica(Candidate replica) {
        List<String> reasons = policy.compatibility().incompatibilities(replica.instance(), newPrimary.instance());
        if (!reasons.isEmpty()) {
            lostReplicas.put(replica.key(), String.join("; ", reasons));
        } else if (replica.binlogCoordinatesSource().isPresent()) {
            addByCoordinates(replica);
        } else {
            addByGtid(replica);
        }
    }

    private void addByGtid(Candidate replica) {
        if (replica.gtidPositioning().isEmpty() || newPrimary.progress().isEmpty()) {
            lostReplicas.put(replica.key(), "it cannot be repointed without GTIDs");
            return;
        }
        Optional<String> extraTransactions = describeExtraTransactions(replica);
        Optional<String> catchUpProblem = reasonCannotCatchUp(replica, replica.executed());
        boolean canCloseGapFromRelayLogs = catchUpProblem.isPresent()
                && replica.canApplyRelayLogs()
                && reasonCannotCatchUp(replica, replica.receivedGtids()).isEmpty();
        addMoveOrMarkLost(
                replica,
                PositioningMethod.GTID,
                extraTransactions.or(() -> canCloseGapFromRelayLogs ? Optional.empty() : catchUpProblem),
                canCloseGapFromRelayLogs);
    }

    /**
     * Why a replica with the given GTIDs cannot catch up from the new primary: the new primary has purged transactions
     * that the replica needs, or the GTIDs are unknown. Empty if the replica can catch up.
     */
    private Optional<String> reasonCannotCatchUp(Candidate replica, Optional<GtidSet> gtids) {
        return gtids.map(gtidSet -> PurgedGtidCheck.check(
                        replica.key(),
                        gtidSet,
                        newPrimary.key(),
                        newPrimary.instance().gtid().purged()))
                .orElseGet(() -> Optional.of("its executed position is unknown"));
    }

    /**
     * Describes what the replica has and the new primary cannot get; empty if there is nothing, or if that is unknown.
     */
    private Optional<String> describeExtraTransactions(Candidate replica) {
        Optional<ReplicationProgress> progress = replica.storedProgress();
        return progress.flatMap(replicaProgress -> newPrimary
                .progress()
                .filter(primaryProgress -> replicaProgress.amountBeyond(primaryProgress) > 0)
                .map(primaryProgress -> "it has "
                        + replicaProgress.describeAmount(replicaProgress.amountBeyond(primaryProgress)) + " that "
                        + newPrimary.key() + " cannot get: " + replicaProgress.describeBeyond(primaryProgress)));
    }

    /**
     * Chooses how to repoint a replica without GTIDs. A replica that received exactly what the new primary has can
     * start at the end of the new primary's binary log, but must first apply its relay logs. Pseudo-GTID works from the
     * executed position and needs no such wait.
     */
    private void addByCoordinates(Candidate replica) {
        boolean hasSameProgress =
                newPrimary.canStartAtBinlogEnd() && replica.receivedProgress().equals(newPrimary.progress());
        boolean hasPseudoGtid = policy.otherFailures()
                .operationPolicy()
                .pseudoGtidSettings()
                .pattern()
                .isConfigured();
        if (replica.instance().isBinlogServer()) {
            lostReplicas.put(
                    replica.key(),
                    "it is a binlog server that holds the binary log of "
                            + replica.channel().source());
        } else if (hasSameProgress
                && (replica.areRelayLogsApplied() || (!hasPseudoGtid && replica.canApplyRelayLogs()))) {
            addMoveOrMarkLost(replica, PositioningMethod.LOG_END, Optional.empty(), true);
        } else {
            addMoveOrMarkLost(
                    replica,
                    PositioningMethod.PSEUDO_GTID,
                    describeExtraTransactions(replica)
                            .or(() -> hasPseudoGtid ? Optional.empty() : describeUnmappedPosition(replica)),
                    false);
        }
    }

    private Optional<String> describeUnmappedPosition(Candidate replica) {
        String position =
                replica.receivedProgress().map(ReplicationProgress::toString).orElse("an unknown position");
        return Optional.of("it is at " + position + ", which cannot be mapped to the binary log of " + newPrimary.key()
                + " without GTIDs or Pseudo-GTID (AutoPseudoGTID)");
    }

    private void addMoveOrMarkLost(
            Candidate replica,
            PositioningMethod positioningMethod,
            Optional<String> reason,
            boolean appliesRelayLogsFirst) {
        reason.ifPresentOrElse(
                cause -> lostReplicas.put(replica.key(), cause),
                () -> moves.add(new Move(replica, positioningMethod, appliesRelayLogsFirst)));
    }
}
