package io.quorate.control.act.recovery.plan.failover;

import io.quorate.control.act.operations.plan.PurgedGtidCheck;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Verdict;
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
        Verdict catchUp = PurgedGtidCheck.mayCatchUp(replica.key(), replica.executed(), newPrimary.instance());
        boolean canCloseGapFromRelayLogs = !catchUp.isAllowed()
                && replica.canApplyRelayLogs()
                && PurgedGtidCheck.mayCatchUp(replica.key(), replica.receivedGtids(), newPrimary.instance())
                        .isAllowed();
        addMoveOrMarkLost(
                replica,
                PositioningMethod.GTID,
                checkNotAhead(replica).and(() -> canCloseGapFromRelayLogs ? Verdict.allowed() : catchUp),
                canCloseGapFromRelayLogs);
    }

    /** Refuses a replica that has transactions which the new primary cannot get. */
    private Verdict checkNotAhead(Candidate replica) {
        ReplicationProgress own = replica.storedProgress().orElse(null);
        ReplicationProgress ofPrimary = newPrimary.progress().orElse(null);
        if (own == null || ofPrimary == null) {
            return Verdict.unknown("its position cannot be compared with that of " + newPrimary.key());
        }
        return own.amountBeyond(ofPrimary) > 0
                ? Verdict.refused("it has " + own.describeAmount(own.amountBeyond(ofPrimary)) + " that "
                        + newPrimary.key() + " cannot get: " + own.describeBeyond(ofPrimary))
                : Verdict.allowed();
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
            addMoveOrMarkLost(replica, PositioningMethod.LOG_END, Verdict.allowed(), true);
        } else {
            Verdict position = checkNotAhead(replica);
            // An unknown position is left to the correlation, which compares the logs and fails if the replica is
            // ahead.
            Verdict mapping = hasPseudoGtid ? Verdict.allowed() : Verdict.refused(describeUnmappedPosition(replica));
            addMoveOrMarkLost(replica, PositioningMethod.PSEUDO_GTID, position.isRefused() ? position : mapping, false);
        }
    }

    private String describeUnmappedPosition(Candidate replica) {
        String position =
                replica.receivedProgress().map(ReplicationProgress::toString).orElse("an unknown position");
        return "it is at " + position + ", which cannot be mapped to the binary log of " + newPrimary.key()
                + " without GTIDs or Pseudo-GTID (AutoPseudoGTID)";
    }

    private void addMoveOrMarkLost(
            Candidate replica, PositioningMethod positioningMethod, Verdict verdict, boolean appliesRelayLogsFirst) {
        verdict.objection()
                .ifPresentOrElse(
                        cause -> lostReplicas.put(replica.key(), cause),
                        () -> moves.add(new Move(replica, positioningMethod, appliesRelayLogsFirst)));
    }
}
