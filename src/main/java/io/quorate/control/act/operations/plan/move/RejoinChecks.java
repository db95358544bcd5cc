package io.quorate.control.act.operations.plan.move;

import io.quorate.base.text.ShellWord;
import io.quorate.control.act.operations.plan.MissingTransactions;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.PurgedGtidCheck;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.move.Rejoin.RejoinServers;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.util.Optional;

/** Compares the transactions of a rejoining server with those of its new source. */
public final class RejoinChecks {

    private RejoinChecks() {}

    public static Optional<Refusal> checkNoReusedGtids(RejoinServers pair, PlanContext planContext) {
        return ReusedGtidCheck.check(pair.rejoiningServer(), pair.successor(), planContext);
    }

    public static Optional<Refusal> checkNotAhead(RejoinServers pair) {
        return isStoppedWithWaitingCommits(pair) ? Optional.empty() : checkNoErrantTransactions(pair);
    }

    public static Optional<Refusal> checkNoErrantTransactions(RejoinServers pair) {
        Optional<GtidSet> successorExecuted = pair.successor().executedGtids();
        Optional<GtidSet> serverExecuted = pair.rejoiningServer().executedGtids();
        if (successorExecuted.isEmpty() || serverExecuted.isEmpty()) {
            return Optional.of(Refusal.of(
                    RefusalCode.NO_GTID,
                    "the executed GTID sets of " + pair.rejoiningServer().key() + " and "
                            + pair.successor().key() + " are unknown"));
        }
        GtidSet missing = UnreplicatedTransactions.of(serverExecuted.get(), successorExecuted.get());
        if (missing.isEmpty()) {
            return Optional.empty();
        }
        InstanceKey key = pair.rejoiningServer().key();
        String errant = missing.toLine();
        Instance successor = pair.successor();
        if (areWaitingCommits(missing, successor)) {
            return Optional.of(new Refusal(
                    RefusalCode.TOPOLOGY_CHANGED,
                    key + " has commits that still wait for semi-sync replicas on " + successor.key() + ": " + errant,
                    "try again once these commits have completed"));
        }
        String remedy = "keep it read-only, and save them: quorate-client export-transactions " + ShellWord.of(key)
                + " prints them as SQL; apply the ones you need to the primary. Then "
                + rebuildAdvice(pair.rejoiningServer(), successor);
        if (pair.positioning() == Positioning.MARIADB_GTID) {
            return Optional.of(new Refusal(
                    RefusalCode.ERRANT_TRANSACTIONS,
                    key + " has executed up to " + errant + ", and the binary log of "
                            + pair.successor().key() + " does not show that it has these transactions too",
                    remedy));
        }
        return Optional.of(new Refusal(
                RefusalCode.ERRANT_TRANSACTIONS,
                key + " has transactions that " + pair.successor().key() + " never had: " + errant,
                remedy));
    }

    /** MySQL sends a commit to the replicas before it adds the commit to {@code gtid_executed}. */
    private static boolean areWaitingCommits(GtidSet missing, Instance successor) {
        return successor.semiSync().waitingCommits() > 0
                && UnreplicatedTransactions.writtenBy(missing, successor.serverUuid(), successor.serverId())
                        .contains(missing);
    }

    /**
     * Whether the server is ahead only by the successor's waiting commits, and can get no further transactions. It must
     * not wait for those commits, because they may need its own acknowledgement.
     */
    public static boolean isStoppedWithWaitingCommits(RejoinServers pair) {
        Instance server = pair.rejoiningServer();
        return server.isReadOnly()
                && server.channel()
                        .filter(channel -> !channel.sqlThread().isRunning())
                        .isPresent()
                && server.executedGtids()
                        .flatMap(own -> pair.successor()
                                .executedGtids()
                                .map(executed -> UnreplicatedTransactions.of(own, executed)))
                        .filter(missing -> !missing.isEmpty() && areWaitingCommits(missing, pair.successor()))
                        .isPresent();
    }

    /**
     * Refuses if the relay logs of a delayed, stopped or broken replica hold transactions that the successor lacks.
     * Changing the source would discard the relay logs, which may be the only copy.
     */
    static Optional<Refusal> checkNoRelayLogLoss(RejoinServers pair) {
        String remedy = "save them with mysqlbinlog, then discard the relay logs with RESET REPLICA";
        ReplicationChannel channel = pair.rejoiningServer()
                .channel()
                .filter(found -> !found.configuredDelay().isZero()
                        || found.sqlError().isPresent()
                        || (!found.sqlThread().isRunning() && !found.isSqlThreadUpToDate()))
                .orElse(null);
        if (channel == null) {
            return Optional.empty();
        }
        if (channel.retrievedGtids().isEmpty()
                && RelayLogLossCheck.hasUnappliedEvents(channel)
                && !channel.source().equals(pair.successor().key())) {
            return Optional.of(new Refusal(
                    RefusalCode.ERRANT_TRANSACTIONS,
                    "the relay logs of " + pair.rejoiningServer().key()
                            + " hold unapplied events whose GTIDs are unknown",
                    remedy));
        }
        return channel.retrievedGtids()
                .flatMap(received -> pair.successor()
                        .executedGtids()
                        .map(successorExecuted -> UnreplicatedTransactions.of(received, successorExecuted)))
                .filter(missing -> !missing.isEmpty() && !areWaitingCommits(missing, pair.successor()))
                .map(missing -> new Refusal(
                        RefusalCode.ERRANT_TRANSACTIONS,
                        "the relay logs of " + pair.rejoiningServer().key() + " hold transactions that "
                                + pair.successor().key() + " lacks: " + missing.toLine(),
                        remedy));
    }

    static Optional<Refusal> checkNoGap(RejoinServers pair) {
        Instance rejoiningServer = pair.rejoiningServer();
        return pair.successor()
                .executedGtids()
                .map(successorExecuted -> MissingTransactions.skipped(rejoiningServer, successorExecuted))
                .filter(gap -> !gap.isEmpty())
                .map(gap -> new Refusal(
                        RefusalCode.CANNOT_REPLICATE,
                        rejoiningServer.key() + " has skipped transactions of "
                                + pair.successor().key() + ", and its GTID position is past them: " + gap.toLine(),
                        "restore it from a backup, with a server_id that the cluster has never used"));
    }

    static Optional<Refusal> checkNotPurged(RejoinServers pair) {
        Instance server = pair.rejoiningServer();
        return PurgedGtidCheck.checkKnown(server, pair.successor())
                .or(() -> PurgedGtidCheck.mayCatchUp(server.key(), server.executedGtids(), pair.successor())
                        .objection()
                        .map(reason ->
                                new Refusal(RefusalCode.PURGED, reason, rebuildAdvice(server, pair.successor()))));
    }

    public static String rebuildAdvice(Instance server, Instance successor) {
        return "replace all its data"
                + (server.version().hasClonePlugin() ? ": " : " from a recent backup, or with a CopyProcesses hook: ")
                + "quorate-client rebuild " + ShellWord.of(server.key()) + " " + ShellWord.of(successor.key())
                + " --erase";
    }
}
