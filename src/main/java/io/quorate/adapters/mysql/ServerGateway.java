package io.quorate.adapters.mysql;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerIdentity;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.Optional;

/**
 * Read access to one server over a single connection, which is opened on first use and reopened after a failure.
 *
 * <p>Every call blocks, so use a dispatcher for blocking work. Concurrent calls are serialized, except
 * {@link #close()}, which cancels the running call. A call to an unresponsive server ends within its timeout, plus
 * network latency. Time spent logging in does not count towards the timeout, provided that the server keeps replying.
 *
 * <p>On the leader, every call but a ping first ends the server's stale writer sessions; see {@link WriterSessions}.
 *
 * <p>Channel names are those of {@link io.quorate.model.ReplicationChannel#name()}; empty for the default channel.
 */
public interface ServerGateway extends AutoCloseable {

    /**
     * The value to which {@link ServerWriter#startReplicationWithShortTimeout} lowers {@code replica_net_timeout}. The I/O thread
     * keeps this value as its read timeout, so it must be longer than Quorate's default wait for a stalled primary. If
     * the thread timed out during that wait, it would reconnect with the normal timeout, and could not be stopped
     * while that attempt hangs.
     */
    int SHORT_CONNECT_TIMEOUT_SECONDS = 14;

    /** The value to which {@link ServerWriter#tryConnecting} lowers {@code replica_net_timeout}. */
    int TRIAL_CONNECT_TIMEOUT_SECONDS = 5;

    /** The value to which a forced reconnect lowers {@code replica_net_timeout}. */
    int RECONNECT_TIMEOUT_SECONDS = 1;

    /** The value that {@link ServerWriter#limitSemiSyncStopWait} sets. */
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

    /** Whether a {@link #ping} succeeds. */
    default boolean answersPing(Duration timeout) {
        try {
            ping(timeout);
            return true;
        } catch (ServerException unreachable) {
            return false;
        }
    }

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

    /** The {@link ServerIdentity#id}. An implementation may remember it for as long as the connection lasts. */
    default String readServerId() throws ServerException {
        return ServerIdentity.of(probe()).id();
    }

    /** How long the server has been running. An implementation may answer while the server is too busy for a probe. */
    default Duration uptime() throws ServerException {
        return probe().uptime();
    }

    /**
     * Reads only the channels and the executed GTID set, in one round trip on an established connection. Meant for use
     * between the steps of an operation.
     */
    ReplicationStatus readStatus() throws ServerException;

    /** Whether no session of an earlier leader or of an abandoned call can still change the server. False on a follower. */
    default boolean isSettled() throws ServerException {
        return true;
    }

    /** Kills the sessions of {@link WriteClaim#isolationFence}. Returns true if there was none, so that no such statement can still arrive. */
    boolean endIsolationFences() throws ServerException;

    /** Whether the server's last change of {@code read_only} came from another account. Only MySQL 8.0 and later record that. */
    boolean wasReadOnlySetByAnotherAccount() throws ServerException;

    /** The current end of the server's binary log; empty if binary logging is off. */
    Optional<BinlogCoordinates> readBinlogEnd() throws ServerException;

    /**
     * Throws if the channel's I/O thread could not log in again after a stop. That is the case if its account was only
     * passed to {@code START REPLICA}, and {@code ReplicationCredentialsQuery} returns no account.
     */
    default void requireRestartable(String channel) throws ServerException {}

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

    BinaryLogs binaryLogs();

    TransactionHistory history();

    ChannelSettings channelSettings();

    /** {@code ReplicationUser} and {@code ReplicationPassword}; empty if not set. */
    default Optional<ReplicationCredentials> configuredReplicationAccount() {
        return Optional.empty();
    }

    /** Whether the server's stored passwords prove that it would refuse the account. False if they cannot be read. */
    default boolean refuses(ReplicationCredentials account) throws ServerException {
        return false;
    }

    Clients clients();

    Cloning cloning();

    Rewinding rewinding();

    default Schemas schemas() {
        return Schemas.NONE;
    }

    ServerLifecycle lifecycle();

    /** Closes the connection; the next call reconnects. Never throws, and blocks only briefly. */
    @Override
    void close();
}
