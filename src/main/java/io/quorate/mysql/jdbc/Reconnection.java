package io.quorate.mysql.jdbc;

import io.quorate.model.ReplicationChannel;
import io.quorate.mysql.ReplicationThreads;
import io.quorate.mysql.ServerGateway;
import io.quorate.mysql.connection.ServerConnection;
import io.quorate.mysql.sql.Deadline;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/**
 * Makes a replica's I/O thread connect to its source, without being stuck if that one hangs.
 *
 * <p>A source that hangs accepts the connection (its kernel does) and then says nothing. The thread waits for it for
 * {@code replica_net_timeout}, a minute, and cannot be stopped meanwhile. So the limit is lowered while the thread
 * connects, and set back before this returns, whatever comes of it. A thread that got through keeps the low limit for
 * its reads, so a forced reconnect starts it once more with the original limit. Without the
 * privilege to lower it, the thread is started with the usual one, and whether it fails is seen by later probes.
 *
 * <p>Source: MySQL manual, {@code replica_net_timeout}: "the number of seconds to wait for more data or a heartbeat
 * signal"; the same value is the limit for connecting.
 */
final class Reconnection {

    private static final String SHORT_WAIT = "SELECT SLEEP(0.05)";

    /** A nearby source accepts or refuses a connection within milliseconds. */
    private static final String QUICK_WAIT = "SELECT SLEEP(0.003)";

    private static final int QUICK_POLLS = 8;
    private static final Duration MARGIN = Duration.ofMillis(500);

    /** A thread that was started knows its limit by then. */
    private static final Duration BEGINS_WITHIN = Duration.ofMillis(250);

    private final RelayLogDrain.StatusSource status;
    private final ReplicationCommands operations;
    private final String channel;
    private final ConnectLimit limit;

    Reconnection(
            RelayLogDrain.StatusSource status, ReplicationCommands operations, String channel, ConnectLimit limit) {
        this.limit = limit;
        this.status = status;
        this.operations = operations;
        this.channel = channel;
    }

    /** Starts both threads, as {@link ServerGateway#startReplicationWarily} says. Whether they get through is not awaited. */
    void begin(ServerConnection line) throws SQLException {
        limit.lower(line, ServerGateway.WARY_CONNECT_SECONDS);
        try {
            operations.start(line, channel, ReplicationThreads.BOTH);
            awaitOutcome(line, Deadline.in(BEGINS_WITHIN));
        } finally {
            limit.restore(line);
        }
    }

    /**
     * Has the thread connect anew, to learn whether the source still answers.
     *
     * @return whether the thread is connected at the end
     */
    boolean attempt(ServerConnection line, Duration wanted) throws SQLException {
        long seconds = Math.max(1, wanted.toSeconds());
        Duration patience = Duration.ofSeconds(seconds).plus(MARGIN);
        boolean isLowered = limit.lower(line, seconds);
        boolean isConnected;
        try {
            isConnected = restart(line, patience);
        } finally {
            limit.restore(line);
        }
        boolean hadLowLimit = isLowered || resetIfLeftLow(line, seconds, patience.plus(MARGIN));
        if (isConnected && hadLowLimit) {
            restart(line, patience);
        }
        return isConnected;
    }

    private boolean restart(ServerConnection line, Duration patience) throws SQLException {
        operations.stop(line, channel, ReplicationThreads.IO);
        operations.start(line, channel, ReplicationThreads.IO);
        return awaitOutcome(line, Deadline.in(patience));
    }

    /** A running node that lowered the limit restores it within the time of one attempt. */
    private static boolean resetIfLeftLow(ServerConnection line, long seconds, Duration patience) throws SQLException {
        Deadline end = Deadline.in(patience);
        while (ConnectLimit.isLoweredByQuorate(line, seconds)) {
            if (end.isOver()) {
                ConnectLimit.reset(line);
                return true;
            }
            line.ask(SHORT_WAIT);
        }
        return false;
    }

    private boolean awaitOutcome(ServerConnection line, Deadline end) throws SQLException {
        for (int polls = 0; ; polls++) {
            Optional<ReplicationChannel> now = status.read(line).channel(channel);
            if (now.isEmpty() || now.get().ioThread().isRunning()) {
                return now.isPresent();
            }
            if (now.get().ioError().isPresent() || end.isOver()) {
                return false;
            }
            line.ask(polls < QUICK_POLLS ? QUICK_WAIT : SHORT_WAIT);
        }
    }
}
