package io.quorate.adapters.mysql;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.rewind.Irreversible;
import io.quorate.model.rewind.Reversal;
import io.quorate.model.rewind.Reversibility;
import io.quorate.model.rewind.RewindTarget;
import java.util.Optional;

/**
 * Undoes the last transactions of a read-only server whose replication is stopped. Calls block and share the connection, lock
 * and timeout of their {@link ServerGateway}. Every call may be repeated after an interruption.
 */
public interface Rewinding {

    /**
     * Reads the binary logs from the file with the first errant transaction on, and compares the changed rows.
     *
     * @param executed the server's GTID set
     * @param elsewhere the GTID set of its future source, which lacks at least one of those transactions
     * @param hint a position shortly before the first errant transaction, which spares the rest of its file. A wrong one only
     *     costs time
     */
    Reversibility assess(GtidSet executed, GtidSet elsewhere, Optional<BinlogCoordinates> hint) throws ServerException;

    /** The part that a {@link ServerWriter} adds. */
    interface Writer extends Rewinding {

        /**
         * Gives the rows their earlier values in one transaction that is not logged, and flushes it to disk.
         *
         * @return why nothing was changed; empty if the rows now have their earlier values
         * @throws ServerException if either all rows or none may have been changed
         */
        Optional<Irreversible> undo(Reversal reversal, SuperReadOnlyPermit permit) throws ServerException;

        /**
         * Deletes all binary logs and the GTID set that they record. No transaction can commit between the check of that set
         * and its deletion.
         *
         * @throws ServerException also if the server's GTID set is no longer that of the reversal
         */
        void resetBinaryLogs(Reversal reversal) throws ServerException;

        /**
         * Gives the server its GTID set after {@link #resetBinaryLogs}, unless it has that set already.
         *
         * @return false if the server is in any other state, in which case nothing was changed
         */
        boolean restoreGtids(RewindTarget target) throws ServerException;
    }
}
