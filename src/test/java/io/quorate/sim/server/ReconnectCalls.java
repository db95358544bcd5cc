package io.quorate.sim.server;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The gateway calls that start an I/O thread with a lowered {@code replica_net_timeout}. They send the same sequence of
 * statements as the JDBC gateway, so that a node can crash between any two statements.
 */
final class ReconnectCalls {

    private static final long DEFAULT_NET_TIMEOUT_SECONDS = 60;
    private static final long LOW_NET_TIMEOUT_SECONDS = 5;
    private static final Duration TIMEOUT_MARGIN = Duration.ofMillis(500);
    private static final Duration THREAD_START_WAIT = Duration.ofMillis(250);

    record LoweredTimeout(long originalSeconds, long loweredSeconds) {

        /** Restores the original value, unless another client has changed the variable since. */
        void undoOn(SimServer server) {
            if (server.netTimeout == loweredSeconds) {
                server.netTimeout = originalSeconds;
            }
        }
    }

    private final Connection connection;
    private @Nullable LoweredTimeout loweredTimeout;

    ReconnectCalls(Connection connection) {
        this.connection = connection;
    }

    void startWithShortTimeout() throws ServerException {
        lowerNetTimeout(ServerGateway.SHORT_CONNECT_TIMEOUT_SECONDS);
        runAndRestoreTimeout(() -> {
            start(ReplicationThreads.BOTH);
            return awaitConnectionOrError(THREAD_START_WAIT);
        });
    }

    boolean reconnect(Duration requestedTimeout, BooleanSupplier mayStart) throws ServerException {
        long seconds = Math.max(1, requestedTimeout.toSeconds());
        Duration timeout = Duration.ofSeconds(seconds).plus(TIMEOUT_MARGIN);
        boolean isTimeoutLowered = lowerNetTimeout(seconds);
        boolean isConnected = runAndRestoreTimeout(() -> restartIoThread(timeout, mayStart));
        boolean hadLowTimeout = isTimeoutLowered || resetTimeoutIfStillLowered(seconds, timeout.plus(TIMEOUT_MARGIN));
        if (isConnected && hadLowTimeout && mayStart.getAsBoolean()) {
            restartIoThread(timeout, mayStart);
        }
        return isConnected;
    }

    /** Runs a takeover's check of the replication login, with a lowered timeout. */
    <T> T runTrialLogin(Connection.CallBody<T> login) throws ServerException {
        lowerNetTimeout(ServerGateway.TRIAL_CONNECT_TIMEOUT_SECONDS);
        return runAndRestoreTimeout(login);
    }

    /** Uses no {@code finally}, because a node that crashes sends nothing more. */
    private <T> T runAndRestoreTimeout(Connection.CallBody<T> steps) throws ServerException {
        T result;
        try {
            result = steps.run();
        } catch (ServerException e) {
            if (connection.isOpen()) {
                restoreTimeout();
            } else if (loweredTimeout != null) {
                connection.gateways.unrestoredTimeouts.put(connection.key, loweredTimeout);
            }
            throw e;
        }
        restoreTimeout();
        return result;
    }

    private boolean restartIoThread(Duration timeout, BooleanSupplier mayStart) throws ServerException {
        stop(ReplicationThreads.IO);
        if (!mayStart.getAsBoolean()) {
            return false;
        }
        start(ReplicationThreads.IO);
        return awaitConnectionOrError(timeout);
    }

    void stop(ReplicationThreads threads) throws ServerException {
        connection.executeBlocking(
                Statement.Kind.STOP_REPLICATION,
                "STOP REPLICA" + threadClause(threads),
                (server, execution) -> server.channel.runWhenIdle(() -> server.channel.stop(threads, execution)));
    }

    void start(ReplicationThreads threads) throws ServerException {
        if (threads == ReplicationThreads.SQL
                && connection
                        .peek(server -> server.channel.hasRecoverableRelayLogs())
                        .orElse(false)) {
            connection.executeBlocking(
                    Statement.Kind.START_REPLICATION,
                    "apply the relay logs without GTIDs",
                    (server, execution) -> server.channel.runWhenIdle(() -> server.channel.applyRelayLogs(execution)));
            return;
        }
        connection.executeOnChannel(
                Statement.Kind.START_REPLICATION,
                "START REPLICA" + threadClause(threads),
                server -> server.channel.start(threads, null));
    }

    private static String threadClause(ReplicationThreads threads) {
        return threads == ReplicationThreads.BOTH ? "" : " " + threads + "_THREAD";
    }

    private boolean awaitConnectionOrError(Duration timeout) throws ServerException {
        connection.await(
                timeout,
                server -> !server.channel.exists()
                        || server.channel.receiver.state().isRunning()
                        || server.channel.receiver.error.isPresent());
        return connection.query(server -> server.channel.receiver.state().isRunning());
    }

    private boolean lowerNetTimeout(long seconds) throws ServerException {
        restoreTimeout();
        long original = connection.query(server -> server.netTimeout);
        if (original <= Math.max(seconds, LOW_NET_TIMEOUT_SECONDS)
                || original == ServerGateway.SHORT_CONNECT_TIMEOUT_SECONDS) {
            return false;
        }
        LoweredTimeout change = new LoweredTimeout(original, seconds);
        loweredTimeout = change;
        setNetTimeout(seconds, change, server -> server.netTimeout = seconds);
        return true;
    }

    boolean isTimeoutLowered() {
        return loweredTimeout != null;
    }

    void restoreTimeout() throws ServerException {
        if (loweredTimeout != null) {
            undo(loweredTimeout);
            loweredTimeout = null;
        }
    }

    void undo(LoweredTimeout change) throws ServerException {
        setNetTimeout(change.originalSeconds(), change, change::undoOn);
        connection.gateways.unrestoredTimeouts.remove(connection.key, change);
    }

    private void setNetTimeout(long seconds, LoweredTimeout change, Connection.Change assignment)
            throws ServerException {
        try {
            connection.execute(
                    Statement.Kind.SET_NET_TIMEOUT, "SET GLOBAL replica_net_timeout = " + seconds, server -> {
                        assignment.runOn(server);
                        server.isNetTimeoutSetByQuorate = true;
                    });
        } catch (ServerException e) {
            connection.gateways.unrestoredTimeouts.put(connection.key, change);
            throw e;
        }
    }

    /** Does nothing on MariaDB, because only MySQL records which account set the variable. */
    private boolean resetTimeoutIfStillLowered(long seconds, Duration timeout) throws ServerException {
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
                    server -> server.netTimeout = DEFAULT_NET_TIMEOUT_SECONDS);
        }
        return !isRestored;
    }
}
