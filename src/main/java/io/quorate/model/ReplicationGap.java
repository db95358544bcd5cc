package io.quorate.model;

import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;

/**
 * Transactions that a replica lacks and that further replication will not deliver. {@link ReplicationGaps} finds them.
 *
 * @param missing the missing transactions; on MariaDB only the last missing GTID of each server ID. Empty if the gap
 *     comes from a record that does not list the transactions.
 */
public record ReplicationGap(Kind kind, GtidSet missing) {

    /** Why the transactions do not arrive. */
    public enum Kind {
        /** The replica has read past the transactions without applying them. */
        SKIPPED,
        /** The transactions carry the replica's own {@code server_id}, so its I/O thread discards them. */
        OWN_SERVER_ID,
        /**
         * The source has purged the transactions. Another server may still have them, and the replica's data is
         * consistent.
         */
        PURGED,
        /**
         * The replica has transactions that the primary lost in a restart, and the primary has reused their GTIDs; see
         * {@link LostTransactions}.
         */
        DIVERGED,
        /** The primary takes writes without a binary log. */
        UNLOGGED,
        /** The replica has restarted during {@link RelaxedSyncing}. */
        UNSYNCED
    }

    /** Whether the replica's data is inconsistent, or will be if replication continues. */
    public boolean isPermanent() {
        return kind != Kind.PURGED;
    }

    /** The cause and the remedy, as a clause about the replica. */
    public String describe() {
        String prefix = "it lacks transactions" + (missing.isEmpty() ? "" : " (" + missing.toLine() + ")");
        return switch (kind) {
            case SKIPPED ->
                prefix
                        + " that replication has skipped; rebuild it, or restore it from a current backup and remove its tag "
                        + IncompleteData.TAG;
            case OWN_SERVER_ID ->
                prefix + " that carry its own server_id, which replication skips; restore it and give it a new"
                        + " server_id before it replicates, then remove its tag " + IncompleteData.TAG;
            case PURGED ->
                prefix + " that its source has purged; point it at a server that still has them, or rebuild it";
            case UNLOGGED ->
                "it lacks the writes that its source takes without a binary log; restart the source, and rebuild the replica";
            case UNSYNCED ->
                "it has restarted while it did not sync its commits, so a power loss may have damaged its data; rebuild"
                        + " it, or remove its tag " + IncompleteData.TAG + " if its host has kept running";
            case DIVERGED ->
                "it has transactions that the primary lost in a restart, and lacks the primary's new ones with the same"
                        + " GTIDs; save any data that you need, and rebuild it from the primary";
        };
    }

    /**
     * Whether the server now provably has the missing transactions. On MariaDB this is checked against
     * {@code gtid_binlog_state}, because the GTID position also advances over skipped transactions.
     */
    public boolean isFilledOn(Instance server) {
        if (missing instanceof MariaDbGtidSet lastMissing) {
            return !lastMissing.isEmpty()
                    && ReplicationGaps.binlogState(server)
                            .filter(state ->
                                    state.notProvablyContained(lastMissing).isEmpty())
                            .isPresent();
        }
        return !missing.isEmpty()
                && server.executedGtids()
                        .filter(executed -> executed.contains(missing))
                        .isPresent();
    }

    /** The missing GTIDs that the server had assigned itself, and so may assign again to its next local write. */
    public GtidSet reusableBy(Instance server) {
        return UnreplicatedTransactions.writtenBy(missing, server.serverUuid(), server.serverId());
    }

    /**
     * Returns a gap of kind {@code DIVERGED}. GTIDs cannot show that a divergence has been repaired, so only an
     * operator can clear this gap.
     */
    public static ReplicationGap diverged() {
        return new ReplicationGap(Kind.DIVERGED, MariaDbGtidSet.empty());
    }

    public static ReplicationGap unsynced() {
        return new ReplicationGap(Kind.UNSYNCED, MariaDbGtidSet.empty());
    }

    /** A gap whose transactions are unknown, so only an operator can clear it. */
    public static ReplicationGap withUnknownTransactions() {
        return new ReplicationGap(Kind.SKIPPED, MariaDbGtidSet.empty());
    }
}
