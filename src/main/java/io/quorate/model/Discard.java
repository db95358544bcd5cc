package io.quorate.model;

import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtid;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The transactions that one rewind, copy or reset removes from a server. Readers of its binary log may have received them, and
 * would skip new transactions with the same GTIDs. The component names are stored.
 *
 * @param id for a copy or a rewind, the ID of its request
 * @param serverUuid as before the erasure; empty on MariaDB
 * @param gtids on MariaDB, the last discarded GTID of each domain and server ID
 * @param keptGtids the part of the server's GTID set that its source had too
 * @param hasDiverged whether there may be more, under GTIDs that the source uses for other transactions
 * @param possibleHolders other MySQL servers that may have these transactions
 * @param updatedAt when the record got its state
 */
public record Discard(
        String id,
        InstanceKey server,
        long serverId,
        String serverUuid,
        Method method,
        Instant startedAt,
        GtidSet gtids,
        GtidSet keptGtids,
        boolean hasDiverged,
        Optional<Export> export,
        List<InstanceKey> possibleHolders,
        State state,
        Instant updatedAt) {

    /** Each retired GTID costs the primary one commit. */
    public static final int MAX_GTIDS_TO_RETIRE = 100_000;

    public enum Method {
        REWIND,
        CLONE,
        COPY_HOOKS,
        /** Removes the GTIDs and the binary logs, and keeps the rows. */
        RESET
    }

    /** A record passes through the states in this order. */
    public enum State {
        /** Stored before the erasure, which may or may not have happened. */
        PLANNED,
        /** The server has lost the transactions, and would issue their GTIDs again as a primary. */
        DISCARDED,
        /** The server can no longer issue the GTIDs. */
        RETIRED
    }

    /** @param isComplete false if the server had purged some of the transactions from its binary logs */
    public record Export(String node, String file, boolean isComplete) {

        public String describe() {
            return file + " on " + node + (isComplete ? "" : " (incomplete)");
        }
    }

    public Discard {
        possibleHolders = List.copyOf(possibleHolders);
    }

    public Discard with(State next, Instant at) {
        return new Discard(
                id,
                server,
                serverId,
                serverUuid,
                method,
                startedAt,
                gtids,
                keptGtids,
                hasDiverged,
                export,
                possibleHolders,
                next,
                at);
    }

    /**
     * The GTIDs that the server itself has issued. Any other GTID may belong to a server that still has its transaction, and
     * that the cluster could yet replicate from.
     */
    public GtidSet ownGtids() {
        return UnreplicatedTransactions.writtenBy(gtids, serverUuid, serverId);
    }

    /** Whether the server must not become a primary yet. */
    public boolean barsPromotion() {
        return state != State.RETIRED && !ownGtids().isEmpty();
    }

    /** Whether this server issues GTIDs like the discarded ones. */
    public boolean isIssuer(Instance instance) {
        return !UnreplicatedTransactions.writtenBy(ownGtids(), instance.serverUuid(), instance.serverId())
                .isEmpty();
    }

    /**
     * The own GTIDs that are free on a server with this GTID set. MySQL takes the lowest free number of its UUID. MariaDB takes the
     * number after the last one in the domain, whichever server wrote that.
     */
    public GtidSet freeIn(GtidSet executed) {
        return ownGtids()
                .<GtidSet>fold(
                        own -> own.subtract(executed),
                        own -> MariaDbGtidSet.of(own.lastGtids().stream()
                                .filter(gtid -> gtid.sequence() > lastSequence(executed, gtid.domain()))
                                .toList()));
    }

    /** How many commits it takes until no own GTID is free in this set. */
    public long commitsToRetire(GtidSet executed) {
        return freeIn(executed)
                .fold(
                        OracleGtidSet::count,
                        free -> free.lastGtids().stream()
                                .mapToLong(gtid -> Math.min(
                                        gtid.sequence() - lastSequence(executed, gtid.domain()), Integer.MAX_VALUE))
                                .sum());
    }

    /** Zero if the set has no transaction of this MariaDB domain. */
    public static long lastSequence(GtidSet executed, long domain) {
        return executed.fold(
                mySql -> 0L,
                state -> state.last(domain).map(MariaDbGtid::sequence).orElse(0L));
    }
}
