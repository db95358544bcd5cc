package io.quorate.consensus.journal.mysql;

import io.quorate.base.concurrent.PeriodicTask;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects connections that a network fault has silently broken, and closes them long before the read timeout. When a
 * connection has waited two seconds for a reply, the detector opens another connection and checks the server's process
 * list. If the statement is still running, it may take the whole read timeout. If it is not running, no reply will
 * come, so the connection is closed at both ends.
 * Thread-safe.
 */
final class LostConnectionDetector {

    interface Opener {
        BackendConnection open() throws SQLException;
    }

    private static final Logger LOG = LoggerFactory.getLogger(LostConnectionDetector.class);
    private static final Duration CHECK_DELAY = Duration.ofSeconds(2);
    private static final Duration RECENT_LOSS_WINDOW = Duration.ofSeconds(10);
    private static final String CONNECTION_ERROR_SQL_STATE_PREFIX = "08";

    /** How long to wait for a reply that the server may have sent just before the check. */
    private static final Duration REPLY_GRACE_PERIOD = Duration.ofMillis(500);

    private static final ScheduledExecutorService TIMER = PeriodicTask.newDaemonScheduler("backend-watch");

    private static final class TrackedConnection {
        final BackendConnection connection;
        final AtomicBoolean isBeingChecked = new AtomicBoolean();
        final long openedAt = System.nanoTime();
        volatile boolean isDetectionEnabled;

        // For the timer's thread only.
        long checkedAt = openedAt;
        OptionalLong lastWaitStartedAt = OptionalLong.empty();

        TrackedConnection(BackendConnection connection) {
            this.connection = connection;
        }
    }

    private final Opener opener;
    private final Executor executor;
    private final Duration timeout;

    /** A closed connection is kept until the next login, because its server thread may still need to be killed. */
    private final Map<Connection, TrackedConnection> trackedConnections = new ConcurrentHashMap<>();

    private volatile OptionalLong lastLossAt = OptionalLong.empty();

    /** Runs only while a connection is open. Guarded by this. */
    private @Nullable Future<?> tickTask;

    /**
     * Creates a detector.
     *
     * @param timeout the socket timeout. The detector also applies it to writes, for which the driver has no timeout
     */
    LostConnectionDetector(Opener opener, Executor executor, Duration timeout) {
        this.opener = opener;
        this.executor = executor;
        this.timeout = timeout;
    }

    synchronized void add(BackendConnection connection) {
        trackedConnections.put(connection.jdbc(), new TrackedConnection(connection));
        if (tickTask == null) {
            tickTask = TIMER.scheduleWithFixedDelay(this::tick, 1, 1, TimeUnit.SECONDS);
        }
    }

    /**
     * Turns the detection on or off for a connection. Turn it on only during periods in which it is cheaper to
     * reconnect than to wait for TCP to recover.
     */
    void setDetectionEnabled(Connection connection, boolean isDetectionEnabled) {
        TrackedConnection trackedConnection = trackedConnections.get(connection);
        if (trackedConnection != null) {
            trackedConnection.isDetectionEnabled = isDetectionEnabled;
        }
    }

    /**
     * Uses a new connection to kill the server threads of closed connections. A connection that logged out is spared: it
     * holds no locks, and MySQL Router hands its server thread to the next client.
     */
    void killThreadsOfClosedConnections(Connection newConnection) {
        for (TrackedConnection trackedConnection : List.copyOf(trackedConnections.values())) {
            BackendConnection oldConnection = trackedConnection.connection;
            if (oldConnection.socket().isClosed() && tryKillThread(oldConnection, newConnection)) {
                trackedConnections.remove(oldConnection.jdbc(), trackedConnection);
            }
        }
    }

    /** Kills the connection's server thread if it is idle. Returns false if the attempt must be repeated later. */
    private static boolean tryKillThread(BackendConnection oldConnection, Connection newConnection) {
        try {
            return oldConnection.socket().hasLoggedOut()
                    || oldConnection.thread().isEmpty()
                    || oldConnection.thread().get().killIfIdle(newConnection) != ServerThread.State.WORKING;
        } catch (SQLException e) {
            LOG.debug("Failed to kill the server thread of a closed backend connection", e);
            return !String.valueOf(e.getSQLState()).startsWith(CONNECTION_ERROR_SQL_STATE_PREFIX);
        }
    }

    private synchronized void tick() {
        long now = System.nanoTime();
        boolean isAnyOpen = false;
        for (TrackedConnection trackedConnection : trackedConnections.values()) {
            BackendSocket socket = trackedConnection.connection.socket();
            isAnyOpen |= !socket.isClosed();
            socket.waitingSince().ifPresent(waitStartedAt -> onWaiting(trackedConnection, waitStartedAt, now));
        }
        if (!isAnyOpen && tickTask != null) {
            tickTask.cancel(false);
            tickTask = null;
        }
    }

    private void onWaiting(TrackedConnection trackedConnection, long waitStartedAt, long now) {
        // Abort only if the previous tick saw the same wait. After this process was paused, the first tick may run
        // before the waiting thread has read its reply.
        boolean wasSeenBefore = trackedConnection.lastWaitStartedAt.equals(OptionalLong.of(waitStartedAt));
        trackedConnection.lastWaitStartedAt = OptionalLong.of(waitStartedAt);
        if (wasSeenBefore && now - waitStartedAt > timeout.plus(CHECK_DELAY).toNanos()) {
            trackedConnection.connection.socket().abort();
        } else if (trackedConnection.isDetectionEnabled
                && trackedConnection.connection.thread().isPresent()
                && now - trackedConnection.checkedAt >= CHECK_DELAY.toNanos()
                && (now - waitStartedAt >= CHECK_DELAY.toNanos() || wasOpenAtRecentLoss(trackedConnection, now))
                && trackedConnection.isBeingChecked.compareAndSet(false, true)) {
            trackedConnection.checkedAt = now;
            executor.execute(() -> check(trackedConnection, waitStartedAt));
        }
    }

    /**
     * Whether this connection was open when another one was recently lost. If so, it is checked without the usual
     * delay: connections are usually lost together, and one thread may use several of them in turn.
     */
    private boolean wasOpenAtRecentLoss(TrackedConnection trackedConnection, long now) {
        return lastLossAt.stream()
                .anyMatch(lossTime ->
                        lossTime - trackedConnection.openedAt > 0 && now - lossTime < RECENT_LOSS_WINDOW.toNanos());
    }

    private void check(TrackedConnection trackedConnection, long waitStartedAt) {
        BackendSocket socket = trackedConnection.connection.socket();
        try {
            BackendConnection checkConnection = opener.open();
            try (Connection jdbc = checkConnection.jdbc()) {
                jdbc.setNetworkTimeout(Runnable::run, Math.toIntExact(CHECK_DELAY.toMillis()));
                if (trackedConnection.connection.thread().orElseThrow().state(jdbc) == ServerThread.State.WORKING) {
                    return;
                }
                Thread.sleep(REPLY_GRACE_PERIOD.toMillis());
                if (socket.waitingSince().equals(OptionalLong.of(waitStartedAt))) {
                    LOG.info("A connection to the backend gets no reply, but a new one works; closing the old one");
                    lastLossAt = OptionalLong.of(System.nanoTime());
                    socket.abort();
                    killThreadsOfClosedConnections(jdbc);
                }
            }
        } catch (SQLException e) {
            LOG.debug("A second connection to the backend failed; the first one keeps waiting", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            trackedConnection.isBeingChecked.set(false);
        }
    }
}
