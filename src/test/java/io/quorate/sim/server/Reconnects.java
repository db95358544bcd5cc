package io.quorate.sim.server;

import io.quorate.mysql.ReplicationThreads;
import io.quorate.mysql.ServerGateway;
import io.quorate.mysql.sql.ServerException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The gateway calls that start an I/O thread with a lowered {@code replica_net_timeout}. They send the same sequence of
 * statements as the JDBC gateway, so that a node can crash between any two.
 */
final class Reconnects {

    private static final long DEFAULT_SECONDS = 60;
    private static final long LOW_SECONDS = 5;
    private static final Duration MARGIN = Duration.ofMillis(500);
    private static final Duration THREAD_START_WAIT = Duration.ofMillis(250);

    record Lowered(long from, long to) {

        /** Restores the original value, unless another client has changed the variable since. */
        void undoOn(SimServer server) {
            if (server.netTimeout == to) {
                server.netTimeout = from;
            }
        }
    }

    private final Connection connection;
    private @Nullable Lowered lowered;

    Reconnects(Connection connection) {
        this.connection = connection;
    }

    void startWithShortTimeout() throws ServerException {
        lower(ServerGateway.SHORT_CONNECT_TIMEOUT_SECONDS);
        thenRestore(() -> {
            start(ReplicationThreads.BOTH);
            return awaitOutcome(THREAD_START_WAIT);
        });
    }

    boolean reconnect(Duration wanted) throws ServerException {
        long seconds = Math.max(1, wanted.toSeconds());
        Duration timeout = Duration.ofSeconds(seconds).plus(MARGIN);
        boolean isLowered = lower(seconds);
        boolean isConnected = thenRestore(() -> restart(timeout));
        boolean hadLowTimeout = isLowered || resetIfLeftLow(seconds, timeout.plus(MARGIN));
        if (isConnected && hadLowTimeout) {
            restart(timeout);
        }
        return isConnected;
    }

    /** Runs the trial login of a takeover. */
    <T> T trial(Connection.Body<T> login) throws ServerException {
        lower(ServerGateway.TRIAL_CONNECT_TIMEOUT_SECONDS);
        return thenRestore(login);
    }

    /** Uses no {@code finally}, because a node that crashes sends nothing more. */
    private <T> T thenRestore(Connection.Body<T> steps) throws ServerException {
        T result;
        try {
            result = steps.run();
        } catch (ServerException e) {
            if (connection.isOpen()) {
                restore();
            } else if (lowered != null) {
                connection.gateways.unrestored.put(connection.key, lowered);
            }
            throw e;
        }
        restore();
        return result;
    }

    private boolean restart(Duration timeout) throws ServerException {
        stop(ReplicationThreads.IO);
        start(ReplicationThreads.IO);
        return awaitOutcome(timeout);
    }

    void stop(ReplicationThreads threads) throws ServerException {
        connection.executeSlowly(
                Statement.Kind.STOP_REPLICATION,
                "STOP REPLICA" + suffix(threads),
                (server, execution) -> server.channel.whenIdle(() -> server.channel.stop(threads, execution)));
    }

    void start(ReplicationThreads threads) throws ServerException {
        connection.executeOnChannel(
                Statement.Kind.START_REPLICATION,
                "START REPLICA" + suffix(threads),
                server -> server.channel.start(threads, null));
    }

    private static String suffix(ReplicationThreads threads) {
        return threads == ReplicationThreads.BOTH ? "" : " " + threads + "_THREAD";
    }

    private boolean awaitOutcome(Duration timeout) throws ServerException {
        connection.await(
                timeout,
                server -> !server.channel.exists()
                        || server.channel.receiver.state().isRunning()
                        || server.channel.receiver.error.isPresent());
        return connection.query(server -> server.channel.receiver.state().isRunning());
    }

    private boolean lower(long seconds) throws ServerException {
        restore();
        long original = connection.query(server -> server.netTimeout);
        if (original <= Math.max(seconds, LOW_SECONDS) || original == ServerGateway.SHORT_CONNECT_TIMEOUT_SECONDS) {
            return false;
        }
        Lowered change = new Lowered(original, seconds);
        lowered = change;
        assign(seconds, change, server -> server.netTimeout = seconds);
        return true;
    }

    boolean isLowered() {
        return lowered != null;
    }

    void restore() throws ServerException {
        if (lowered != null) {
            undo(lowered);
            lowered = null;
        }
    }

    void undo(Lowered change) throws ServerException {
        assign(change.from(), change, change::undoOn);
        connection.gateways.unrestored.remove(connection.key, change);
    }

    private void assign(long seconds, Lowered change, Connection.Change assignment) throws ServerException {
        try {
            connection.execute(
                    Statement.Kind.SET_NET_TIMEOUT, "SET GLOBAL replica_net_timeout = " + seconds, server -> {
                        assignment.on(server);
                        server.isNetTimeoutSetByQuorate = true;
                    });
        } catch (ServerException e) {
            connection.gateways.unrestored.put(connection.key, change);
            throw e;
        }
    }

    /** Only MySQL records which account set the variable. */
    private boolean resetIfLeftLow(long seconds, Duration timeout) throws ServerException {
        boolean isRestored = connection.await(
                timeout,
                server -> server.isMariaDb()
                        || !server.isNetTimeoutSetByQuorate
                        || (server.netTimeout != seconds
                                && server.netTimeout != ServerGateway.SHORT_CONNECT_TIMEOUT_SECONDS));
        if (!isRestored) {
            connection.execute(
                    Statement.Kind.SET_NET_TIMEOUT,
                    "SET GLOBAL replica_net_timeout = DEFAULT",
                    server -> server.netTimeout = DEFAULT_SECONDS);
        }
        return !isRestored;
    }
}
