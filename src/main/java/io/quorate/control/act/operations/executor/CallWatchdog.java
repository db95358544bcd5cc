package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Aborts a slow call by closing its connection. While the call runs, a second connection pings the server: a busy
 * server gets the full time limit, and the call to an unreachable server is aborted at once.
 */
final class CallWatchdog implements AutoCloseable {

    private static final Duration PING_TIMEOUT = Duration.ofSeconds(1);

    private final ServerGateway connection;
    private final Supplier<ServerGateway> pingConnection;
    private final Tasks tasks;
    private final Duration pingInterval;
    private final Deadline deadline;
    private final CompletableFuture<Boolean> callEnd = new CompletableFuture<>();

    private CallWatchdog(
            ServerGateway connection,
            Supplier<ServerGateway> pingConnection,
            Tasks tasks,
            Duration pingInterval,
            Duration limit) {
        this.connection = connection;
        this.pingConnection = pingConnection;
        this.tasks = tasks;
        this.pingInterval = pingInterval;
        this.deadline = tasks.deadline(limit);
    }

    /**
     * Watches a call until {@link #close}.
     *
     * @param connection the connection on which the watched call runs
     * @param pingConnection opens a second connection to the same server
     * @param limit after this time the call is aborted even if the server answers pings
     */
    static CallWatchdog start(
            ServerGateway connection,
            Supplier<ServerGateway> pingConnection,
            Tasks tasks,
            Duration pingInterval,
            Duration limit) {
        CallWatchdog watchdog = new CallWatchdog(connection, pingConnection, tasks, pingInterval, limit);
        watchdog.scheduleCheck();
        return watchdog;
    }

    private void scheduleCheck() {
        Duration remainingTime = deadline.remaining();
        tasks.scheduleUnless(
                callEnd, remainingTime.compareTo(pingInterval) < 0 ? remainingTime : pingInterval, this::check);
    }

    /**
     * Closes the connection if the time limit has passed or the server does not answer a ping.
     *
     * <p>Until the time limit, checks continue even after the connection was closed. The watched call may have been
     * waiting behind another call on the shared connection. Closing then aborts only that other call, and the watched
     * call reconnects.
     */
    private void check() {
        boolean hasTimeLeft = !deadline.isExpired();
        boolean mayContinue = hasTimeLeft && answersPing();
        if (!callEnd.isDone() && !mayContinue) {
            connection.close();
        }
        if (!callEnd.isDone() && hasTimeLeft) {
            scheduleCheck();
        }
    }

    private boolean answersPing() {
        try (ServerGateway server = pingConnection.get()) {
            return server.answersPing(PING_TIMEOUT);
        }
    }

    @Override
    public void close() {
        callEnd.complete(true);
    }
}
