package io.quorate.control.act.recovery.plan.failover;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Blockage;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.PromotionRule;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.model.ReplicationGap;
import io.quorate.model.SettingRule;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtid;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.model.health.ServerVerdict;
import io.quorate.model.health.Use;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A reachable replica of the failed primary, and what it has received.
 *
 * @param instance the replica's state at its last probe
 * @param channel the channel from the failed primary, as most recently read from the replica
 * @param wasStoppedByOperator whether an operator had stopped the replica before the failure; it is then repointed but
 *     not started
 * @param executed the executed GTID set; empty without GTIDs
 * @param errant executed transactions that the primary never had
 * @param binlogCoordinatesSource the server whose binary log the replica reads, if replicas are compared by binlog
 *     coordinates; empty if they are compared by GTID
 * @param blockage a condition, such as a backup's lock, that would delay the replica's promotion
 * @param verdict judges the replica by the other fields, which are newer than its last probe
 * @param gap transactions that the replica lacks and cannot get by continuing to replicate
 */
record Candidate(
        Member member,
        Instance instance,
        ReplicationChannel channel,
        boolean wasStoppedByOperator,
        Optional<GtidSet> executed,
        Optional<GtidSet> errant,
        Optional<InstanceKey> binlogCoordinatesSource,
        Optional<Blockage> blockage,
        ServerVerdict verdict,
        Optional<ReplicationGap> gap) {

    Candidate {
        verdict = verdict.withMeasured(new ServerVerdict.Measured(channel, errant, blockage, gap));
    }

    InstanceKey key() {
        return member.key();
    }

    PromotionRule promotionRule() {
        return member.promotionRule();
    }

    /** Whether the replica may lack rows of transactions that are in its GTID set. */
    boolean isFiltered() {
        return verdict.reasons(Use.CATCH_UP).stream()
                .anyMatch(reason -> reason.condition().isFilter());
    }

    /** A copy that is compared by its coordinates in the given server's binary log. */
    Candidate comparedByCoordinates(InstanceKey owner) {
        return withoutGtids(Optional.of(owner));
    }

    private Candidate withoutGtids(Optional<InstanceKey> coordinatesSource) {
        return new Candidate(
                member,
                instance,
                channel,
                wasStoppedByOperator,
                Optional.empty(),
                Optional.empty(),
                coordinatesSource,
                blockage,
                verdict,
                gap);
    }

    Candidate withGap(Optional<ReplicationGap> newGap) {
        return new Candidate(
                member,
                instance,
                channel,
                wasStoppedByOperator,
                executed,
                errant,
                binlogCoordinatesSource,
                blockage,
                verdict,
                newGap);
    }

    /** Whether the replica lacks transactions that no catch-up can supply. */
    boolean hasPermanentGap() {
        return gap.filter(ReplicationGap::isPermanent).isPresent();
    }

    /** A copy without GTID sets or binlog coordinates, so that its progress counts as unknown. */
    Candidate withoutGtids() {
        return withoutGtids(Optional.empty());
    }

    /** Transactions that are executed, or are in relay logs that can still be applied; empty if unknown. */
    Optional<ReplicationProgress> receivedProgress() {
        return receivedGtids()
                .<ReplicationProgress>map(ReplicationProgress.Transactions::new)
                .or(this::binlogPosition);
    }

    private Optional<ReplicationProgress> binlogPosition() {
        BinlogCoordinates readCoordinates = channel.readCoordinates();
        return binlogCoordinatesSource
                .filter(owner -> !readCoordinates.isEmpty())
                .map(owner -> new ReplicationProgress.BinlogPosition(owner, readCoordinates));
    }

    /** As {@link #receivedProgress()}; empty without GTIDs. */
    Optional<GtidSet> receivedGtids() {
        return executed.map(
                executedGtids -> relayLogGtids().map(executedGtids::union).orElse(executedGtids));
    }

    /**
     * The GTIDs in the relay logs. Empty if MariaDB would discard them when its SQL thread, which was stopped
     * without an error, starts again. If the SQL thread stopped with an
     * error, the GTIDs count as received, on both MariaDB and MySQL, although other replicas cannot copy those
     * transactions.
     */
    private Optional<GtidSet> relayLogGtids() {
        return discardsRelayLogsOnStart() ? Optional.empty() : channel.retrievedGtids();
    }

    private boolean discardsRelayLogsOnStart() {
        boolean isRecoverable =
                executed.filter(channel::hasRecoverableRelayLogs).isPresent();
        return channel.wouldPurgeRelayLogs() && !channel.sqlError().isPresent() && !isRecoverable;
    }

    /** The transactions that the replica has received and can no longer apply; empty if there are none. */
    Optional<ReplicationProgress> stoppedRelayLogProgress() {
        return channel.retrievedGtids()
                .filter(retrieved -> discardsRelayLogsOnStart() && !channel.isSqlThreadUpToDate())
                .filter(retrieved ->
                        executed.filter(applied -> !applied.contains(retrieved)).isPresent())
                .map(ReplicationProgress.Transactions::new);
    }

    /** As {@link #progressWithoutErrant()}, with the relay logs that the replica can no longer apply. */
    Optional<ReplicationProgress> storedProgress() {
        return progressWithoutErrant()
                .map(progress -> stoppedRelayLogProgress().map(progress::union).orElse(progress));
    }

    /**
     * Whether restarting the I/O thread would discard unapplied relay logs. That happens on MariaDB with GTIDs when the
     * SQL thread has stopped with an error, or both threads have stopped.
     */
    boolean losesRelayLogsIfRestarted() {
        return channel.sqlError().isPresent()
                ? channel.wouldPurgeRelayLogs() && !areRelayLogsApplied()
                : !channel.isOnlySqlThreadStopped() && stoppedRelayLogProgress().isPresent();
    }

    /** As {@link #receivedProgress()}, without errant transactions. */
    Optional<ReplicationProgress> progressWithoutErrant() {
        return receivedGtidsWithoutErrant()
                .<ReplicationProgress>map(ReplicationProgress.Transactions::new)
                .or(this::binlogPosition);
    }

    /** As {@link #progressWithoutErrant()}; empty without GTIDs. */
    Optional<GtidSet> receivedGtidsWithoutErrant() {
        return receivedGtids().map(this::withoutErrantGtids);
    }

    /**
     * Whether the replica's relay logs stay unapplied during a failover, because the replica is delayed or its SQL
     * thread has failed. Other replicas then cannot copy those transactions.
     */
    boolean leavesRelayLogsUnapplied() {
        return isDelayed() || channel.sqlError().isPresent();
    }

    /**
     * The failed primary's transactions that other replicas can copy from this replica's binary log; empty without
     * GTIDs.
     */
    Optional<GtidSet> copyableGtids() {
        return (leavesRelayLogsUnapplied() ? executed : receivedGtids()).map(this::withoutErrantGtids);
    }

    /** As {@link #copyableGtids()}, by GTID or by binlog coordinates. */
    Optional<ReplicationProgress> copyableProgress() {
        return copyableGtids()
                .<ReplicationProgress>map(ReplicationProgress.Transactions::new)
                .or(() -> binlogPosition().filter(position -> areRelayLogsApplied() || !leavesRelayLogsUnapplied()));
    }

    /**
     * Removes the errant transactions from the set. If nothing would remain of a MariaDB position, the position is
     * returned unchanged: the errant GTIDs have replaced those of the primary, so the replica's real progress is
     * unknown.
     */
    private GtidSet withoutErrantGtids(GtidSet gtids) {
        if (!hasErrantTransactions()) {
            return gtids;
        }
        if (gtids instanceof MariaDbGtidSet mariaDbGtids && errant.get() instanceof MariaDbGtidSet errantGtids) {
            GtidSet remainingGtids = mariaDbGtids.withoutServers(
                    errantGtids.lastGtids().stream().map(MariaDbGtid::server).collect(Collectors.toSet()));
            return remainingGtids.isEmpty() ? gtids : remainingGtids;
        }
        return gtids.subtract(errant.get());
    }

    boolean hasErrantTransactions() {
        return errant.isPresent() && !errant.get().isEmpty();
    }

    /** With {@code gtid_strict_mode}, MariaDB rejects the primary's next transaction in a domain that ends in an errant one. */
    boolean rejectsTransactionsOf(Candidate donor) {
        return errant.orElse(null) instanceof MariaDbGtidSet errantGtids
                && instance.settings()
                        .value(SettingRule.GTID_STRICT_MODE.variable())
                        .filter(SettingRule.GTID_STRICT_MODE::accepts)
                        .isPresent()
                && receivedGtidsWithoutErrant()
                                .flatMap(own -> donor.copyableGtids().map(copyable -> copyable.subtract(own)))
                                .orElse(null)
                        instanceof MariaDbGtidSet missing
                && executed.orElse(null) instanceof MariaDbGtidSet position
                && errantGtids.lastGtids().stream()
                        .anyMatch(gtid -> missing.domainIds().contains(gtid.domain())
                                && position.last(gtid.domain()).equals(Optional.of(gtid)));
    }

    /** Whether {@link #progressWithoutErrant()} is free of errant transactions. */
    boolean isProgressFreeOfErrantGtids() {
        return !hasErrantTransactions()
                || receivedGtids()
                        .filter(gtids -> gtids instanceof OracleGtidSet
                                || !withoutErrantGtids(gtids).equals(gtids))
                        .isPresent();
    }

    /** The kind of GTID with which the replica can be repointed; empty if it cannot use GTIDs. */
    Optional<Positioning> gtidPositioning() {
        if (executed.isEmpty()) {
            return Optional.empty();
        }
        if (instance.version().isMariaDb()) {
            return Optional.of(Positioning.MARIADB_GTID);
        }
        boolean canAutoPosition = channel.gtidMode() == Positioning.ORACLE_GTID
                || instance.gtid().mode().equals("ON");
        return canAutoPosition ? Optional.of(Positioning.ORACLE_GTID) : Optional.empty();
    }

    /** Whether the replica has executed everything it received, as far as its status shows. */
    boolean areRelayLogsApplied() {
        return executed.flatMap(executedGtids -> receivedGtids().map(executedGtids::contains))
                .filter(applied -> channel.retrievedGtids().isPresent())
                .orElseGet(channel::isSqlThreadUpToDate);
    }

    /** Whether the replica will apply its relay logs if given time. */
    boolean canApplyRelayLogs() {
        return !wasStoppedByOperator && !isDelayed() && !channel.sqlError().isPresent();
    }

    /** The number of unapplied transactions in the relay logs; 0 if unknown. */
    long unappliedTransactionCount() {
        return executed.flatMap(
                        executedGtids -> relayLogGtids().map(relayGtids -> relayGtids.countNotIn(executedGtids)))
                .orElse(0L);
    }

    boolean isDelayed() {
        return !channel.configuredDelay().isZero();
    }
}
