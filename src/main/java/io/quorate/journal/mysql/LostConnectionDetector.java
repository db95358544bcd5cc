package io.quorate.journal.mysql;

import io.quorate.concurrent.PeriodicTask;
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
 * Closes connections that the network has lost, long before the read timeout. When a connection has waited for two
 * seconds, a second connection looks it up in the server's process list. A statement that is still running there is
 * allowed the whole read timeout. If none is running, no reply will come, and the connection is closed at both ends.
 * Thread-safe.
 */
final class LostConnectionDetector {

    interface Opener {
        BackendConnection open() throws SQLException;
    }

    private static final Logger LOG = LoggerFactory.getLogger(LostConnectionDetector.class);
    private static final Duration SUSPECT_AFTER = Duration.ofSeconds(2);
    private static final Duration RECENT = Duration.ofSeconds(10);
    private static final String CONNECTION_EXCEPTION_CLASS = "08";

    /** How long to wait for a reply that the server may have sent just before the check. */
    private static final Duration IN_TRANSIT = Duration.ofMillis(500);

    private static final ScheduledExecutorService TIMER = PeriodicTask.onOwnThread("backend-watch");

    private static final class Entry {
        final BackendConnection connection;
        final AtomicBoolean isBeingChecked = new AtomicBoolean();
        final long openedAt = System.nanoTime();
        volatile boolean isWatched;

        // For the timer's thread only.
        long checkedAt = openedAt;
        OptionalLong lastWait = OptionalLong.empty();

        Entry(BackendConnection connection) {
            this.connection = connection;
        }
    }

    private final Opener opener;
    private final Executor threads;
    private final Duration timeout;

    /** A closed connection is kept until the next login, because its server thread may still need to be killed. */
    private final Map<Connection, Entry> entries = new ConcurrentHashMap<>();

    private volatile OptionalLong lostAt = OptionalLong.empty();

    /** Runs only while a connection is open. Guarded by this. */
    private @Nullable Future<?> ticks;

    /**
     * Creates a detector.
     *
     * @param timeout the socket timeout. The detector also applies it to writes, for which the driver has no timeout
     */
    LostConnectionDetector(Opener opener, Executor threads, Duration timeout) {
        this.opener = opener;
        this.threads = threads;
        this.timeout = timeout;
    }

    synchronized void add(BackendConnection connection) {
        entries.put(connection.jdbc(), new Entry(connection));
        if (ticks == null) {
            ticks = TIMER.scheduleWithFixedDelay(this::tick, 1, 1, TimeUnit.SECONDS);
        }
    }

    /**
     * Turns the detection on or off for a connection. Turn it on only while closing the connection costs less than
     * waiting for TCP to recover.
     */
    void setWatched(Connection connection, boolean isWatched) {
        Entry entry = entries.get(connection);
        if (entry != null) {
            entry.isWatched = isWatched;
        }
    }

    /** Uses a new connection to kill the server threads of closed connections. */
    void killClosed(Connection fresh) {
        for (Entry entry : List.copyOf(entries.values())) {
            BackendConnection old = entry.connection;
            if (old.socket().isClosed() && needsAnotherAttempt(old, fresh)) {
                entries.remove(old.jdbc(), entry);
            }
        }
    }

    /** Kills the connection's server thread if it is idle. Returns false if the attempt must be repeated later. */
    private static boolean needsAnotherAttempt(BackendConnection old, Connection fresh) {
        try {
            return old.thread().isEmpty() || old.thread().get().killIfIdle(fresh) != ServerThread.State.WORKING;
        } catch (SQLException e) {
            LOG.debug("Failed to end an old connection on the backend", e);
            return !String.valueOf(e.getSQLState()).startsWith(CONNECTION_EXCEPTION_CLASS);
        }
    }

    private synchronized void tick() {
        long now = System.nanoTime();
        boolean isAnyOpen = false;
        for (Entry entry : entries.values()) {
            BackendSocket socket = entry.connection.socket();
            isAnyOpen |= !socket.isClosed();
            socket.waitingSince().ifPresent(since -> onWaiting(entry, since, now));
        }
        if (!isAnyOpen && ticks != null) {
            ticks.cancel(false);
            ticks = null;
        }
    }

    private void onWaiting(Entry entry, long since, long now) {
        // Abort only a wait that two ticks have seen. The first tick after a pause of this process may run before the
        // waiting thread has read its reply.
        boolean wasSeenBefore = entry.lastWait.equals(OptionalLong.of(since));
        entry.lastWait = OptionalLong.of(since);
        if (wasSeenBefore && now - since > timeout.plus(SUSPECT_AFTER).toNanos()) {
            entry.connection.socket().abort();
        } else if (entry.isWatched
                && entry.connection.thread().isPresent()
                && now - entry.checkedAt >= SUSPECT_AFTER.toNanos()
                && (now - since >= SUSPECT_AFTER.toNanos() || wasOpenAtRecentLoss(entry, now))
                && entry.isBeingChecked.compareAndSet(false, true)) {
            entry.checkedAt = now;
            threads.execute(() -> check(entry, since));
        }
    }

    /**
     * Whether this connection was open when another one was recently lost. If so, it is checked without the usual
     * delay: connections are usually lost together, and one thread may use several of them in turn.
     */
    private boolean wasOpenAtRecentLoss(Entry entry, long now) {
        return lostAt.stream().anyMatch(at -> at - entry.openedAt > 0 && now - at < RECENT.toNanos());
    }

    private void check(Entry entry, long since) {
        BackendSocket socket = entry.connection.socket();
        try {
            BackendConnection second = opener.open();
            try (Connection jdbc = second.jdbc()) {
                jdbc.setNetworkTimeout(Runnable::run, Math.toIntExact(SUSPECT_AFTER.toMillis()));
                if (entry.connection.thread().orElseThrow().state(jdbc) == ServerThread.State.WORKING) {
                    return;
                }
                Thread.sleep(IN_TRANSIT.toMillis());
                if (socket.waitingSince().equals(OptionalLong.of(since))) {
                    LOG.info("A connection to the backend gets no reply, but a new one works; closing the old one");
                    lostAt = OptionalLong.of(System.nanoTime());
                    socket.abort();
                    killClosed(jdbc);
                }
            }
        } catch (SQLException e) {
            LOG.debug("A second connection to the backend failed; the first one keeps waiting", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            entry.isBeingChecked.set(false);
        }
    }
}
