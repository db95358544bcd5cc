package io.quorate.adapters.mysql;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.CommitSyncing;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationError;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/**
 * A gateway that can also change its server. It exists only with a {@link WriteClaim}, and sends a change only on a session
 * that {@link WriterSessions} has admitted under that claim.
 *
 * <p>A changing statement is sent at most once. A server that has restarted since this gateway first reached it is made writable
 * only after a {@link #probe}.
 */
public interface ServerWriter extends ServerGateway {

    /** Shorter than the timeout of a step. */
    Duration RELAY_LOG_WAIT = Duration.ofSeconds(20);

    /** Has the session admitted now, which saves the first change a round trip. */
    default void admit() throws ServerException {}

    /** The server's ID of the open session. Does not block. */
    default OptionalLong sessionId() {
        return OptionalLong.empty();
    }

    /** Starts both threads of the channel. The SQL thread stops at these coordinates of the source's binary log. */
    void startUntil(String channel, BinlogCoordinates until) throws ServerException;

    /** Starts both threads of a MariaDB channel. The source sends nothing after this GTID position. */
    void startUntilGtids(String channel, GtidSet until) throws ServerException;

    /** Stops the given threads of the channel. Stopping a stopped thread is not an error. */
    void stopReplication(String channel, ReplicationThreads threads) throws ServerException;

    /**
     * On MariaDB with GTIDs, a start deletes the relay logs if both threads are stopped. A start of only the SQL thread first applies
     * the {@linkplain ReplicationChannel#hasRecoverableRelayLogs recoverable} ones of a server with one source. If that takes longer
     * than {@link #RELAY_LOG_WAIT}, the thread goes on and the channel no longer uses GTIDs.
     */
    void startReplication(String channel, ReplicationThreads threads) throws ServerException;

    /**
     * Starts both threads with {@code replica_net_timeout} lowered from a minute to
     * {@value #SHORT_CONNECT_TIMEOUT_SECONDS} seconds, so that the I/O thread can be stopped again if the source hangs.
     * Uses the normal timeout if Quorate's account may not set the variable.
     */
    void startReplicationWithShortTimeout(String channel) throws ServerException;

    /**
     * Makes the channel's I/O thread reconnect to its source. This is harmless for a healthy source and reveals a hung
     * or dead one.
     *
     * @param timeout how long the source may take to respond; whole seconds, at least one
     * @param mayStart asked after each wait, which can take a minute. If false, the thread is neither stopped nor started again
     * @return whether the thread has connected
     */
    boolean reconnectReplication(String channel, Duration timeout, BooleanSupplier mayStart) throws ServerException;

    /** Restores {@code replica_net_timeout} if an interrupted call on this gateway left it lowered. */
    default void restoreNetTimeout() throws ServerException {}

    /** Sets {@code replica_net_timeout} to the original value if it still has the lowered one. Both are in seconds. */
    void restoreNetTimeout(long lowered, long original) throws ServerException;

    /**
     * Tests whether this server can log in to the given source. The test uses a temporary channel that receives no
     * events and is removed afterwards.
     *
     * @return why this server could not replicate from that source, with the number 0 after a timeout; empty if it could
     */
    Optional<ReplicationError> tryConnecting(
            InstanceKey source, ReplicationCredentials credentials, Map<ChannelOption, String> options)
            throws ServerException;

    /** Points the stopped channel at another source. Credentials and TLS settings are unchanged. */
    void changeSource(String channel, SourceChange change) throws ServerException;

    /** Runs {@code RESET REPLICA ALL} for the channel, which must be stopped. */
    void resetReplication(String channel) throws ServerException;

    /**
     * Sets the server read-only. {@code withSuperReadOnly} also sets {@code super_read_only}.
     *
     * @param lockWaitTimeout how long setting read-only may wait for other sessions' statements, commits and table
     *     locks before the server aborts the statement; whole seconds, at least one
     */
    void setReadOnly(boolean withSuperReadOnly, Duration lockWaitTimeout) throws ServerException;

    /** Clears {@code super_read_only} and then {@code read_only}. */
    void makeWritable(WritePermit permit) throws ServerException;

    /** Sets {@code super_read_only} again, or MariaDB's {@code read_only = NO_LOCK_NO_ADMIN}. */
    void restoreSuperReadOnly() throws ServerException;

    /**
     * Enables or disables the source side of semi-sync. Without the plugin, disabling does nothing and enabling fails.
     */
    void setSemiSyncSource(boolean enabled) throws ServerException;

    /** False without the plugin. An implementation may answer while hung commits block a probe. */
    default boolean isSemiSyncSourceEnabled() throws ServerException {
        return probe().semiSync().sourceEnabled();
    }

    /** The transactions that had committed at an earlier moment. */
    interface CommitMark {
        /** Can take seconds. Empty if they are unknown. */
        Optional<GtidSet> read() throws ServerException;
    }

    /** Notes what has committed, without the commits that wait for semi-sync. Gives up quickly if the server hangs. */
    default CommitMark markCommitted() throws ServerException {
        return Optional::empty;
    }

    /** Enables or disables the replica side of semi-sync. Takes effect when the I/O thread restarts. */
    void setSemiSyncReplica(boolean enabled) throws ServerException;

    /** Installs whichever of the two semi-sync plugins is missing. MariaDB has both built in. */
    void loadSemiSyncPlugins(SuperReadOnlyPermit permit) throws ServerException;

    /**
     * Limits to {@link #SEMI_SYNC_STOP_WAIT} how long a semi-sync replica waits for a hung source when its I/O thread
     * stops. Only MariaDB has such a wait: it connects to the source to end its binlog dump thread.
     */
    default void limitSemiSyncStopWait() throws ServerException {}

    /** Sets how the source side of semi-sync waits; does not enable it. */
    void configureSemiSync(SemiSyncSettings settings) throws ServerException;

    /**
     * Enables these events on a writable server and starts the event scheduler. If the scheduler was off, all other
     * enabled events are disabled first, so that starting the scheduler does not make them run.
     */
    void enableEvents(List<ScheduledEvents.Name> events) throws ServerException;

    /**
     * Sets these events to {@code DISABLE ON REPLICA}. {@code super_read_only} is cleared for the duration of the
     * change; {@code read_only} stays set.
     */
    void disableEvents(List<ScheduledEvents.Name> events, SuperReadOnlyPermit permit) throws ServerException;

    /** Runs {@code KILL QUERY}, which keeps the connection open. An idle connection is not an error. */
    void killQuery(long connectionId) throws ServerException;

    /** If commits then wait for the disk, also makes all earlier ones durable. */
    void setSyncing(CommitSyncing syncing) throws ServerException;

    @Override
    BinaryLogs.Writer binaryLogs();

    @Override
    TransactionHistory.Writer history();

    @Override
    ChannelSettings.Writer channelSettings();

    @Override
    Clients.Writer clients();

    @Override
    Cloning.Writer cloning();

    @Override
    Rewinding.Writer rewinding();

    @Override
    ServerLifecycle.Writer lifecycle();
}
