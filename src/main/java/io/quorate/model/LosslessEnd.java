package io.quorate.model;

import io.quorate.model.RecordEntry.ReusedGtids;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The record of a failed primary whose commits waited for replicas up to its failure, with the evidence on how those waits ended.
 * A wait can end without a replica, for example in a shutdown, and the client then sees its commit succeed. Only two things prove
 * that this did not happen: a fence has released the commits itself, or probes observed the crash. The component names are stored.
 *
 * @param recoveryUid the failover that replaced the server
 * @param successorsGtids what the successor had at its promotion; empty until the failover has shown that these include
 *     every commit that a replica has acknowledged
 * @param releasedGtids the server's GTID set after a fence, if only fences have ended commits that the successor lacks
 * @param restart what the binary log shows of the first restart after the failure; empty until it has been read
 */
public record LosslessEnd(
        String recoveryUid,
        Failure failure,
        Optional<GtidSet> successorsGtids,
        Optional<GtidSet> releasedGtids,
        Survival survival,
        Optional<Restart> restart) {

    /** The time in which another node must have recorded its own fence, as after the isolation of its data center. */
    private static final Duration RECORDING_TIME = Duration.ofSeconds(10);

    /**
     * @param binlogFile the primary's last known file
     * @param probedAt when its last successful probe began
     * @param replicatedUpTo how far a replica had applied its binary log. Errant transactions can only follow that position
     * @param diedAt when the process closed its connections, to this node and to a semi-sync replica
     */
    public record Failure(
            String binlogFile,
            Instant probedAt,
            Optional<BinlogCoordinates> replicatedUpTo,
            Optional<Instant> diedAt) {}

    /** What probes have shown of the process after its failure. Never returns to an earlier constant. The names are stored. */
    public enum Survival {
        NOT_SEEN,
        RUNNING,
        /** It had completed commits that no replica has, before a fence disconnected its clients. */
        COMMITTED
    }

    /** @param gtids the server's transactions at its start; empty if they are unknown */
    public record Restart(LogEnding ending, Optional<GtidSet> gtids) {

        public static final Restart UNREADABLE = new Restart(LogEnding.UNREADABLE, Optional.empty());
    }

    public LosslessEnd(String recoveryUid, Failure failure) {
        this(recoveryUid, failure, Optional.empty(), Optional.empty(), Survival.NOT_SEEN, Optional.empty());
    }

    public static Optional<LosslessEnd> of(Member formerPrimary) {
        return formerPrimary.annotations().losslessEnd();
    }

    public LosslessEnd withSuccessorsGtids(GtidSet gtids) {
        return new LosslessEnd(recoveryUid, failure, Optional.of(gtids), releasedGtids, survival, restart);
    }

    /**
     * Adds the commits that a fence has released without a client. Adds nothing if another errant transaction had committed before,
     * as after an operator has disabled semi-sync, or after {@code KILL QUERY} on MariaDB.
     */
    public LosslessEnd withRelease(GtidSet committedBefore, GtidSet after) {
        return isAccountedFor(committedBefore) && !isAccountedFor(after)
                ? new LosslessEnd(recoveryUid, failure, successorsGtids, Optional.of(after), survival, restart)
                        .withSurvival(Survival.RUNNING)
                : this;
    }

    public LosslessEnd withSurvival(Survival seen) {
        return seen.compareTo(survival) > 0
                ? new LosslessEnd(recoveryUid, failure, successorsGtids, releasedGtids, seen, restart)
                : this;
    }

    /** The first reading holds. */
    public LosslessEnd withRestart(Restart found) {
        return restart.isPresent()
                ? this
                : new LosslessEnd(recoveryUid, failure, successorsGtids, releasedGtids, survival, Optional.of(found));
    }

    /** Whether the successor has each of these transactions, or a fence has released it. */
    public boolean isAccountedFor(GtidSet transactions) {
        return Stream.of(successorsGtids, releasedGtids)
                .flatMap(Optional::stream)
                .anyMatch(known -> known.contains(transactions));
    }

    /**
     * The evidence for the claim that no client saw these errant transactions of a returned primary succeed.
     *
     * @param primary the cluster's current primary, or one of its replicas
     */
    public static Evidence wereUnacknowledged(Member formerPrimary, GtidSet errant, Instance primary) {
        LosslessEnd end = of(formerPrimary).orElse(null);
        if (end == null) {
            return Evidence.UNKNOWN;
        }
        Evidence waits = end.evidenceFor(errant, formerPrimary.observation());
        return waits == Evidence.PROVEN && (formerPrimary.record().has(ReusedGtids.class) || !end.hasNoLossOn(primary))
                ? Evidence.UNKNOWN
                : waits;
    }

    /** Whether the current primary has every commit that a replica has acknowledged to the failed one. */
    public boolean hasNoLossOn(Instance primary) {
        return successorsGtids
                .flatMap(required -> primary.executedGtids().map(held -> UnreplicatedTransactions.of(required, held)))
                .filter(GtidSet::isEmpty)
                .isPresent();
    }

    /** A restarted server may have taken writes without semi-sync, so only the transactions that it had at its start count. */
    private Evidence evidenceFor(GtidSet errant, Observation returned) {
        if (survival == Survival.COMMITTED) {
            return Evidence.REFUTED;
        }
        boolean wereReleased = includes(releasedGtids, errant);
        if (restart.isEmpty()) {
            return wereReleased && hasKeptRunning(returned) ? Evidence.PROVEN : Evidence.UNKNOWN;
        }
        Optional<GtidSet> atStart = restart.get().gtids();
        LogEnding ending = restart.get().ending();
        if (ending == LogEnding.SHUTDOWN
                && atStart.filter(gtids -> !isAccountedFor(gtids)).isPresent()) {
            return Evidence.REFUTED;
        }
        boolean hasDiedWaiting =
                failure.diedAt().isPresent() && survival == Survival.NOT_SEEN && ending == LogEnding.CRASH;
        return (wereReleased || hasDiedWaiting) && includes(atStart, errant) ? Evidence.PROVEN : Evidence.UNKNOWN;
    }

    /** On MariaDB, a later position does not show that the primary had a transaction that another server wrote. */
    private static boolean includes(Optional<GtidSet> set, GtidSet transactions) {
        return set.filter(gtids -> gtids.getClass() == transactions.getClass()
                        && UnreplicatedTransactions.of(transactions, gtids).isEmpty())
                .isPresent();
    }

    /** Whether the evidence may change within seconds: a restart is yet to be read, or a fence to be recorded. */
    public boolean awaitsEvidence(Observation returned, ServerStatus status) {
        boolean mayBeRecordingFence = status.state() == ServerStatus.State.FENCE_PENDING
                || returned.lastSeen()
                        .filter(status.since().plus(RECORDING_TIME)::isAfter)
                        .isPresent();
        return hasUnreadRestart(returned)
                || (mayBeRecordingFence
                        && survival != Survival.COMMITTED
                        && hasKeptRunning(returned)
                        && hasMoreThan(returned, releasedGtids.or(() -> successorsGtids)));
    }

    /** Whether the server is back from a restart with transactions that its successor lacked, and its binary log is yet to be read. */
    public boolean hasUnreadRestart(Observation returned) {
        return restart.isEmpty()
                && returned.isLastCheckValid()
                && !hasKeptRunning(returned)
                && hasMoreThan(returned, successorsGtids);
    }

    private static boolean hasMoreThan(Observation returned, Optional<GtidSet> known) {
        return known.flatMap(gtids -> returned.instance()
                        .flatMap(Instance::executedGtids)
                        .filter(executed -> !gtids.contains(executed)))
                .isPresent();
    }

    /** Whether a probe that began after the given time has reached the process that had failed. */
    public boolean wasRunningAfter(Instant moment, Observation returned) {
        return returned.lastSeen().filter(moment::isBefore).isPresent() && hasKeptRunning(returned);
    }

    /** Each start begins a new file, but so does a rotation. */
    public boolean hasKeptRunning(Observation returned) {
        return returned.instance()
                .filter(server -> server.binaryLog().coordinates().file().equals(failure.binlogFile())
                        || (returned.lastSeen().isPresent()
                                && !Restarts.mayHaveStartedAfter(returned, failure.probedAt())))
                .isPresent();
    }

    /** Whether this is the next file after the primary's last one, which leaves no room for a second restart. */
    public boolean isFollowedBy(String file) {
        return !file.isEmpty() && fileNumber(file) == fileNumber(failure.binlogFile()) + 1;
    }

    private static long fileNumber(String file) {
        return BinlogCoordinates.binary(file, 0).fileNumber();
    }
}
