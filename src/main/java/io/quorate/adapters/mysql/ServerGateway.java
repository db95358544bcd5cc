package io.quorate.adapters.mysql;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Access to one server over a single connection, which is opened on first use and reopened after a failure.
 *
 * <p>Every call blocks, so use a dispatcher for blocking work. Concurrent calls are serialized, except
 * {@link #close()}, which cancels the running call. A call to an unresponsive server ends within its timeout, plus
 * network latency. Time spent logging in does not count towards the timeout, provided that the server keeps replying.
 *
 * <p>A changing statement is sent at most once. A server that has restarted since this gateway first reached it is made
 * writable only after a {@link #probe}.
 *
 * <p>Channel names are those of {@link io.quorate.model.ReplicationChannel#name()}; empty for the default channel.
 */
public interface ServerGateway extends AutoCloseable {

    /**
     * The value to which {@link #startReplicationWithShortTimeout} lowers {@code replica_net_timeout}. The I/O thread
     * keeps this value as its read timeout, so it must be longer than Quorate's default wait for a stalled primary. If
     * the thread timed out during that wait, it would reconnect with the normal timeout, and could not be stopped
     * while that attempt hangs.
     */
    int SHORT_CONNECT_TIMEOUT_SECONDS = 14;

    /** The value to which {@link #tryConnecting} lowers {@code replica_net_timeout}. */
    int TRIAL_CONNECT_TIMEOUT_SECONDS = 5;

    /** The value to which a forced reconnect lowers {@code replica_net_timeout}. */
    int RECONNECT_TIMEOUT_SECONDS = 1;

    /** The value that {@link #limitSemiSyncStopWait} sets. */
    Duration SEMI_SYNC_STOP_WAIT = Duration.ofSeconds(1);

    /** The address that this gateway connects to. */
    InstanceKey key();

    /**
     * Checks that the server responds, with one empty round trip.
     *
     * @param timeout applies to each reply, including those of a login; exceeding it throws a {@link ServerException}
     *     of kind {@code TIMEOUT}
     */
    void ping(Duration timeout) throws ServerException;

    /**
     * Calls the listener once if the connection closes before the next call. A closed connection does not prove that
     * the server has failed, so the listener should only trigger a ping.
     *
     * @param listener must not block
     */
    default void onDisconnect(Runnable listener) {}

    /** How long the current call has been waiting for the server's next reply; empty if unknown. Does not block. */
    default Optional<Duration> replyWaitTime() {
        return Optional.empty();
    }

    /**
     * Runs a full probe, in at most three round trips on an established connection. The instance's key is the server's
     * own name, as selected by {@code MySQLHostnameResolveMethod}. Errant GTIDs are not filled in, because they need
     * the source's probe. A failed optional query leaves its values unknown; a failed required query throws.
     */
    Instance probe() throws ServerException;

    /** How long the server has been running. An implementation may answer while the server is too busy for a probe. */
    default Duration uptime() throws ServerException {
        return probe().uptime();
    }

    /**
     * Reads only the channels and the executed GTID set, in one round trip on an established connection. Meant for use
     * between the steps of an operation.
     */
    ReplicationStatus readStatus() throws ServerException;

    /** The current end of the server's binary log; empty if binary logging is off. */
    Optional<BinlogCoordinates> readBinlogEnd() throws ServerException;

    /** Starts both threads of the channel. The SQL thread stops at these coordinates of the source's binary log. */
    void startUntil(String channel, BinlogCoordinates until) throws ServerException;

    /** Stops the given threads of the channel. Stopping a stopped thread is not an error. */
    void stopReplication(String channel, ReplicationThreads threads) throws ServerException;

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
     * @param mayStart asked after each stop of the thread, which can take a minute. If false, the thread stays stopped
     * @return whether the thread has connected
     */
    boolean reconnectReplication(String channel, Duration timeout, BooleanSupplier mayStart) throws ServerException;

    /**
     * Throws if the channel's I/O thread could not log in again after a stop. That is the case if its account was only
     * passed to {@code START REPLICA}, and {@code ReplicationCredentialsQuery} returns no account.
     */
    default void requireRestartable(String channel) throws ServerException {}

    /** Restores {@code replica_net_timeout} if an interrupted call on this gateway left it lowered. */
    default void restoreNetTimeout() throws ServerException {}

    /** Sets {@code replica_net_timeout} to the original value if it still has the lowered one. Both are in seconds. */
    void restoreNetTimeout(long lowered, long original) throws ServerException;

    /**
     * Tests whether this server can log in to the given source. The test uses a temporary channel that receives no
     * events and is removed afterwards.
     *
     * @return why this server could not replicate from that source; empty if it could
     */
    Optional<String> tryConnecting(
            InstanceKey source, ReplicationCredentials credentials, Map<ChannelOption, String> options)
            throws ServerException;

    /** The current {@code replica_net_timeout} in seconds. */
    long netTimeout() throws ServerException;

    /**
     * The age of the channel's I/O error by the server's own clock. Empty if the server does not record the time of the
     * error with sub-second precision.
     */
    Optional<Duration> ioErrorAge(String channel) throws ServerException;

    /**
     * Waits until the channel has applied its relay logs. The SQL thread must be running.
     *
     * @return whether the relay logs were applied within the timeout
     */
    boolean awaitRelayLogsApplied(String channel, Duration timeout) throws ServerException;

    /**
     * Waits until the server has executed every transaction of the set.
     *
     * @return whether the set was executed within the timeout
     */
    boolean awaitExecuted(GtidSet set, Duration timeout) throws ServerException;

    /** Points the stopped channel at another source. Credentials and TLS settings are unchanged. */
    void changeSource(String channel, SourceChange change) throws ServerException;

    /** Runs {@code RESET REPLICA ALL} for the channel, which must be stopped. */
    void resetReplication(String channel) throws ServerException;

    /**
     * Sets the server read-only or makes it writable. {@code withSuperReadOnly} also sets {@code super_read_only}.
     * Making the server writable always clears both variables, {@code super_read_only} first.
     *
     * @param lockWaitTimeout how long setting read-only may wait for other sessions' statements, commits and table
     *     locks before the server aborts the statement; whole seconds, at least one
     */
    void setReadOnly(boolean readOnly, boolean withSuperReadOnly, Duration lockWaitTimeout) throws ServerException;

    /** Uses a lock wait timeout of 30 seconds. */
    default void setReadOnly(boolean readOnly, boolean withSuperReadOnly) throws ServerException {
        setReadOnly(readOnly, withSuperReadOnly, Duration.ofSeconds(30));
    }

    /**
     * Enables or disables the source side of semi-sync. Without the plugin, disabling does nothing and enabling fails.
     */
    void setSemiSyncSource(boolean enabled) throws ServerException;

    /** Enables or disables the replica side of semi-sync. Takes effect when the I/O thread restarts. */
    void setSemiSyncReplica(boolean enabled) throws ServerException;

    /** Installs whichever of the two semi-sync plugins is missing. MariaDB has both built in. */
    void loadSemiSyncPlugins() throws ServerException;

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
    void disableEvents(List<ScheduledEvents.Name> events) throws ServerException;

    /** Runs {@code KILL QUERY}, which keeps the connection open. An idle connection is not an error. */
    void killQuery(long connectionId) throws ServerException;

    BinaryLogs binaryLogs();

    TransactionHistory history();

    ChannelSettings channelSettings();

    Clients clients();

    Cloning cloning();

    ServerLifecycle lifecycle();

    /** Closes the connection; the next call reconnects. Never throws, and blocks only briefly. */
    @Override
    void close();
}
