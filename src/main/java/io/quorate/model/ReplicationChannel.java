package io.quorate.model;

import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import java.time.Duration;
import java.util.Optional;

/**
 * One row of {@code SHOW REPLICA STATUS} ({@code SHOW ALL SLAVES STATUS} on MariaDB).
 *
 * @param name empty for the default channel
 * @param source the source, with its host resolved as configured; may be detached
 * @param sourceUuid the source's server UUID; empty on MariaDB and before the first connection
 * @param user the replication account; empty if the topology account may not see it
 * @param readCoordinates the I/O thread's position in the source's binary log
 * @param executedCoordinates the SQL thread's position in the source's binary log
 * @param relayCoordinates the SQL thread's position in the relay log
 * @param retrievedGtids the GTIDs received into the relay logs; on MariaDB {@code Gtid_IO_Pos}, which implies all
 *     earlier transactions; empty without GTIDs
 * @param gtidMode whether the channel positions itself by GTID or by binlog coordinates; not {@code gtid_mode}
 * @param lag the lag that the server reports for this channel
 * @param configuredDelay zero if replication is not delayed
 * @param isFiltered whether any replicate-do or replicate-ignore rule is set
 * @param security the options to preserve when the replica is repointed
 * @param ioState {@code Replica_IO_State}; empty if the thread is stopped
 * @param sqlState {@code Replica_SQL_Running_State}; empty if the thread is stopped
 */
public record ReplicationChannel(
        String name,
        InstanceKey source,
        String sourceUuid,
        String user,
        ThreadState ioThread,
        ThreadState sqlThread,
        ReplicationError ioError,
        ReplicationError sqlError,
        BinlogCoordinates readCoordinates,
        BinlogCoordinates executedCoordinates,
        BinlogCoordinates relayCoordinates,
        Optional<GtidSet> retrievedGtids,
        Positioning gtidMode,
        ReplicationLag lag,
        Duration configuredDelay,
        boolean isFiltered,
        ChannelSecurity security,
        String ioState,
        String sqlState) {

    /** Creates a channel with an empty {@code ioState} and {@code sqlState}. */
    public ReplicationChannel(
            String name,
            InstanceKey source,
            String sourceUuid,
            String user,
            ThreadState ioThread,
            ThreadState sqlThread,
            ReplicationError ioError,
            ReplicationError sqlError,
            BinlogCoordinates readCoordinates,
            BinlogCoordinates executedCoordinates,
            BinlogCoordinates relayCoordinates,
            Optional<GtidSet> retrievedGtids,
            Positioning gtidMode,
            ReplicationLag lag,
            Duration configuredDelay,
            boolean isFiltered,
            ChannelSecurity security) {
        this(
                name,
                source,
                sourceUuid,
                user,
                ioThread,
                sqlThread,
                ioError,
                sqlError,
                readCoordinates,
                executedCoordinates,
                relayCoordinates,
                retrievedGtids,
                gtidMode,
                lag,
                configuredDelay,
                isFiltered,
                security,
                "",
                "");
    }

    /** How a channel determines its position in the source's binary log. */
    public enum Positioning {
        FILE_AND_POSITION,
        /** {@code SOURCE_AUTO_POSITION = 1}. */
        ORACLE_GTID,
        /** {@code MASTER_USE_GTID = slave_pos} or {@code current_pos}. */
        MARIADB_GTID
    }

    /**
     * Whether starting a stopped I/O thread would discard the relay logs. With GTIDs, MariaDB does that when a replication
     * thread starts while both threads are stopped.
     */
    public boolean wouldPurgeRelayLogs() {
        return gtidMode == Positioning.MARIADB_GTID && !sqlThread.isRunning();
    }

    /**
     * Whether this stopped MariaDB channel has relay logs that Quorate applies before it starts only the SQL thread. It applies them
     * by coordinates. A change of the channel deletes the relay logs and makes the coordinates equal, but keeps {@code Gtid_IO_Pos}.
     */
    public boolean hasRecoverableRelayLogs(GtidSet executed) {
        return wouldPurgeRelayLogs()
                && ioThread == ThreadState.STOPPED
                && !isSqlThreadUpToDate()
                && (!sqlError.isPresent() || sqlError.isLockConflict())
                && retrievedGtids.orElse(null) instanceof MariaDbGtidSet retrieved
                && !executed.contains(retrieved);
    }

    public boolean isReplicating() {
        return ioThread.isRunning() && sqlThread.isRunning();
    }

    /** Whether the I/O thread is stopped and neither thread has an error. The SQL thread may still be running. */
    public boolean isStoppedByOperator() {
        return ioThread == ThreadState.STOPPED && !ioError.isPresent() && !sqlError.isPresent();
    }

    /** Whether the SQL thread was stopped without an error, as backup tools do, while the I/O thread was not. */
    public boolean isOnlySqlThreadStopped() {
        return !sqlThread.isRunning() && !sqlError.isPresent() && ioThread != ThreadState.STOPPED;
    }

    /**
     * Whether the channel is evidence that its source is unreachable: the SQL thread runs, and the I/O thread reports a
     * connection error.
     */
    public boolean isFailingToConnect() {
        return sqlThread.isRunning() && !ioThread.isRunning() && ioError.isLostConnection();
    }

    /** Whether the I/O thread is not connected, because the source has rejected its user or password. */
    public boolean isDenied() {
        return !ioThread.isRunning() && ioError.isAccessDenied();
    }

    /** Whether the SQL thread has applied everything that the I/O thread has read. */
    public boolean isSqlThreadUpToDate() {
        return readCoordinates.equals(executedCoordinates);
    }

    public boolean usesGtid() {
        return gtidMode != Positioning.FILE_AND_POSITION;
    }

    /**
     * Returns a copy whose read coordinates equal its executed coordinates. Use it when the rest of the relay log is an
     * incomplete transaction.
     */
    public ReplicationChannel withRelayLogFullyApplied() {
        return new ReplicationChannel(
                name,
                source,
                sourceUuid,
                user,
                ioThread,
                sqlThread,
                ioError,
                sqlError,
                executedCoordinates,
                executedCoordinates,
                relayCoordinates,
                retrievedGtids,
                gtidMode,
                lag,
                configuredDelay,
                isFiltered,
                security,
                ioState,
                sqlState);
    }

    public ReplicationChannel withSourceAndThreads(
            InstanceKey newSource, ThreadState newIoThread, ThreadState newSqlThread) {
        return new ReplicationChannel(
                name,
                newSource,
                sourceUuid,
                user,
                newIoThread,
                newSqlThread,
                ioError,
                sqlError,
                readCoordinates,
                executedCoordinates,
                relayCoordinates,
                retrievedGtids,
                gtidMode,
                lag,
                configuredDelay,
                isFiltered,
                security,
                ioState,
                sqlState);
    }

    public ReplicationChannel withRetrievedGtids(GtidSet gtids) {
        return new ReplicationChannel(
                name,
                source,
                sourceUuid,
                user,
                ioThread,
                sqlThread,
                ioError,
                sqlError,
                readCoordinates,
                executedCoordinates,
                relayCoordinates,
                Optional.of(gtids),
                gtidMode,
                lag,
                configuredDelay,
                isFiltered,
                security,
                ioState,
                sqlState);
    }

    /** Returns a copy whose I/O thread is reconnecting after the given error. */
    public ReplicationChannel withConnectionError(ReplicationError error) {
        return new ReplicationChannel(
                name,
                source,
                sourceUuid,
                user,
                ThreadState.CONNECTING,
                sqlThread,
                error,
                sqlError,
                readCoordinates,
                executedCoordinates,
                relayCoordinates,
                retrievedGtids,
                gtidMode,
                lag,
                configuredDelay,
                isFiltered,
                security,
                ioState,
                sqlState);
    }
}
