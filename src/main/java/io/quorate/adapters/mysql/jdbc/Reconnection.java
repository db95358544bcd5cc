package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.connection.ServerConnection;
import io.quorate.adapters.mysql.sql.CallDeadline;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.model.ReplicationChannel;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Makes a replica's I/O thread connect to its source, without getting stuck on a hung source.
 *
 * <p>The kernel of a hung source accepts the connection, but the server never replies. The I/O thread then waits for
 * {@code replica_net_timeout}, by default a minute, and cannot be stopped meanwhile. So the timeout is lowered while
 * the thread connects, and always restored before returning.
 *
 * <p>An I/O thread that has connected keeps using the low timeout for its reads. A forced reconnect therefore restarts
 * the thread a second time, after the original timeout is restored. If Quorate's account may not lower the timeout, the
 * thread starts with the normal value, and a failed source is detected only by later probes.
 *
 * <p>Source: MySQL manual, {@code replica_net_timeout}: "the number of seconds to wait for more data or a heartbeat
 * signal". The server also uses that value as its connect timeout.
 */
final class Reconnection {

    private static final String POLL_SLEEP_SQL = "SELECT SLEEP(0.05)";

    /**
     * The pause between the first polls. It is short because a nearby source accepts or refuses a connection within
     * milliseconds.
     */
    private static final String INITIAL_POLL_SLEEP_SQL = "SELECT SLEEP(0.003)";

    private static final int INITIAL_POLL_COUNT = 8;
    private static final Duration TIMEOUT_MARGIN = Duration.ofMillis(500);

    /**
     * How long to keep the timeout lowered after a start. A new I/O thread reads {@code replica_net_timeout} within
     * this time.
     */
    private static final Duration THREAD_START_WAIT = Duration.ofMillis(250);

    private final RelayLogDrain.StatusSource statusSource;
    private final ReplicationCommands commands;
    private final String channel;
    private final NetTimeoutOverride netTimeout;

    Reconnection(
            RelayLogDrain.StatusSource statusSource,
            ReplicationCommands commands,
            String channel,
            NetTimeoutOverride netTimeout) {
        this.netTimeout = netTimeout;
        this.statusSource = statusSource;
        this.commands = commands;
        this.channel = channel;
    }

    /**
     * Implements {@link ServerWriter#startReplicationWithShortTimeout}. Does not wait until the I/O thread has
     * connected.
     */
    void startWithShortTimeout(Session connection) throws SQLException {
        netTimeout.lower(connection, ServerGateway.SHORT_CONNECT_TIMEOUT_SECONDS);
        try {
            commands.start(connection, channel, ReplicationThreads.BOTH);
            awaitConnected(connection, CallDeadline.in(THREAD_START_WAIT));
        } finally {
            netTimeout.restore(connection);
        }
    }

    /**
     * Reconnects the I/O thread to learn whether the source still responds.
     *
     * @return whether the thread has connected
     */
    boolean attempt(ServerConnection connection, Duration requestedTimeout, BooleanSupplier mayStart)
            throws SQLException {
        long seconds = Math.max(1, requestedTimeout.toSeconds());
        Duration timeout = Duration.ofSeconds(seconds).plus(TIMEOUT_MARGIN);
        boolean isLowered = netTimeout.lower(connection, seconds);
        boolean isConnected;
        try {
            isConnected = restart(connection, timeout, mayStart);
        } finally {
            netTimeout.restore(connection);
        }
        boolean hadLowTimeout = isLowered || resetLeftoverTimeout(connection, seconds, timeout.plus(TIMEOUT_MARGIN));
        if (isConnected && hadLowTimeout && mayStart.getAsBoolean()) {
            restart(connection, timeout, mayStart);
        }
        return isConnected;
    }

    private boolean restart(ServerConnection connection, Duration timeout, BooleanSupplier mayStart)
            throws SQLException {
        commands.stop(connection, channel, ReplicationThreads.IO);
        if (!mayStart.getAsBoolean()) {
            return false;
        }
        commands.start(connection, channel, ReplicationThreads.IO);
        return awaitConnected(connection, CallDeadline.in(timeout));
    }

    /**
     * Resets a timeout that a crashed node left lowered. Waits for the duration of one reconnect attempt first: if a
     * running node lowered the timeout, that node restores it within this time.
     */
    private static boolean resetLeftoverTimeout(ServerConnection connection, long seconds, Duration timeout)
            throws SQLException {
        CallDeadline deadline = CallDeadline.in(timeout);
        while (NetTimeoutOverride.isLoweredByQuorate(connection, seconds)) {
            if (deadline.isExpired()) {
                NetTimeoutOverride.reset(connection);
                return true;
            }
            connection.query(POLL_SLEEP_SQL);
        }
        return false;
    }

    private boolean awaitConnected(Session connection, CallDeadline deadline) throws SQLException {
        for (int polls = 0; ; polls++) {
            Optional<ReplicationChannel> channelState =
                    statusSource.read(connection).channel(channel);
            if (channelState.isEmpty() || channelState.get().ioThread().isRunning()) {
                return channelState.isPresent();
            }
            if (channelState.get().ioError().isPresent() || deadline.isExpired()) {
                return false;
            }
            connection.query(polls < INITIAL_POLL_COUNT ? INITIAL_POLL_SLEEP_SQL : POLL_SLEEP_SQL);
        }
    }
}
