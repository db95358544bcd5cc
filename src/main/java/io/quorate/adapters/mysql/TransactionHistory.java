package io.quorate.adapters.mysql;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.gtid.Gtid;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import java.util.Optional;

/**
 * Reads and repairs a server's record of executed transactions. Calls block and share the connection, lock and timeout
 * of their {@link ServerGateway}.
 */
public interface TransactionHistory {

    /** MariaDB logs no empty transaction. This statement is logged, needs only {@code RELOAD}, and keeps every cached result. */
    String STATEMENT_WITHOUT_EFFECT = "FLUSH QUERY CACHE";

    /**
     * The transaction that stopped the channel's SQL thread. Empty if the thread is running, was stopped by an
     * operator, or failed outside a transaction, for example on an unreadable relay log.
     */
    Optional<FailingTransaction> failingTransaction(String channel) throws ServerException;

    /** The GTID position at these coordinates of a MariaDB server's binary log; empty if the file was purged. */
    Optional<MariaDbGtidSet> positionAt(BinlogCoordinates coordinates) throws ServerException;

    /** The part that a {@link ServerWriter} adds. */
    interface Writer extends TransactionHistory {

        /**
         * Commits an empty transaction with this GTID, so that the server never executes the real one. Has no effect if the
         * GTID was already executed. Afterwards {@code GTID_NEXT} is {@code AUTOMATIC} again, or the connection is closed.
         */
        void injectEmpty(Gtid gtid) throws ServerException;

        /** Logs {@link #STATEMENT_WITHOUT_EFFECT} in this domain of a MariaDB server. Fails if the server is read-only. */
        void advanceSequence(long domain) throws ServerException;

        /**
         * Makes the channel skip the next event group when it starts. The channel must be stopped (MariaDB: both threads).
         * MySQL up to 8.0.19 refuses this with {@code GTID_MODE = ON} (error 1858).
         */
        void skipNext(String channel) throws ServerException;

        /** Deletes all binary logs and, on MySQL, the executed GTID set. Cannot be undone. */
        void reset() throws ServerException;

        /** Sets {@code gtid_purged} on a MySQL server whose executed GTID set is empty. */
        void setPurged(GtidSet set) throws ServerException;

        /**
         * Sets each domain of MariaDB's {@code gtid_slave_pos} to the later of its present value and
         * {@code gtid_binlog_pos}. Like every change of that variable, this pauses the channels that are running.
         */
        void mergeBinlogPosition() throws ServerException;

        /** Sets these domains of MariaDB's {@code gtid_slave_pos}, and keeps the others. */
        void setReplicaPosition(MariaDbGtidSet position) throws ServerException;

        /**
         * Ensures that a MariaDB server's next transactions get higher sequence numbers than those it has replicated, even
         * if its binary log has been reset since. Does nothing on MySQL.
         */
        void continueSequenceNumbers() throws ServerException;
    }
}
