package io.quorate.jdbc;

import io.quorate.client.ServerKey;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The links of one session: at most one to the primary, one to its successor and one to a reader. It opens them when
 * they are needed, waits while the route allows none, and gives them the session's settings. Only {@link #abort} and
 * {@link #isClosed} are thread-safe.
 */
final class SessionLinks {

    private static final Duration FIRST_PAUSE = Duration.ofMillis(20);
    private static final Duration MAX_PAUSE = Duration.ofMillis(500);
    private static final Duration SLOW_LOGIN = Duration.ofMillis(500);
    private static final int SEED_TIMEOUT_MILLIS = 5_000;

    /** A server that is shutting down, or in offline mode. */
    private static final Set<Integer> UNAVAILABLE_CODES = Set.of(1053, 3032);

    private final DriverUrl url;
    private final Router router;
    private final Link.Connector connector;
    private final SessionSettings settings;
    private final SessionState state;
    private final Runnable onClose;
    private final AtomicBoolean isReleased = new AtomicBoolean();
    private final Map<Link.Role, Link> links = new ConcurrentHashMap<>();
    private volatile @Nullable Link standby;
    private volatile boolean isClosed;

    SessionLinks(
            DriverUrl url,
            Router router,
            Link.Connector connector,
            SessionSettings settings,
            SessionState state,
            Runnable onClose) {
        this.url = url;
        this.router = router;
        this.connector = connector;
        this.settings = settings;
        this.state = state;
        this.onClose = onClose;
    }

    /** The time that one call may spend waiting, over all its attempts. */
    final class Wait {
        private final Duration limit;
        private final long start = router.now();
        private CountDownLatch change = router.nextChange();
        private long pause = FIRST_PAUSE.toNanos();
        private String problem = "";
        private @Nullable SQLException cause;

        Wait(Duration limit) {
            this.limit = limit;
        }

        void note(String newProblem, @Nullable SQLException newCause) {
            problem = "; " + newProblem;
            cause = newCause;
        }

        void pause() throws SQLException {
            long remaining = limit.toNanos() - (router.now() - start);
            if (remaining <= 0) {
                throw SqlErrors.noServer(
                        "cluster '" + url.alias() + "' had no usable server within " + limit.toMillis() + " ms ("
                                + Option.WAIT_MILLISECONDS.key + "): " + router.describeWait() + problem
                                + ". See quorate-client status.",
                        cause);
            }
            try {
                router.pause(change, Math.min(pause, remaining));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw SqlErrors.noServer("interrupted while waiting for cluster '" + url.alias() + "'", e);
            }
            change = router.nextChange();
            pause = Math.min(2 * pause, MAX_PAUSE.toNanos());
        }
    }

    Wait newWait(Duration limit) {
        return new Wait(limit);
    }

    @SuppressWarnings("ReferenceEquality")
    boolean isReader(Connection connection) {
        Link reader = links.get(Link.Role.READER);
        return reader != null && reader.isOpen() && reader.connection() == connection;
    }

    /** The open link with all settings, if there is one. A hold does not matter here. */
    Optional<Link> current(Link.Role role) {
        return Optional.ofNullable(links.get(role)).filter(link -> !link.isAborted() && settings.isCurrent(link));
    }

    /** Returns a link that is ready for work. The caller must call {@link Router#leave}. */
    Link enter(Link.Role role, Wait wait) throws SQLException {
        while (true) {
            requireOpen();
            Link link = enterOrReplace(role, wait);
            if (link != null && prepare(link, wait)) {
                return link;
            }
            if (role == Link.Role.WRITER && !state.isPinned()) {
                logInToSuccessor();
            }
            wait.pause();
        }
    }

    /** Uses the wait for the next login. A failed attempt is not repeated before the promotion. */
    private void logInToSuccessor() {
        Link old = standby;
        if (old != null) {
            if (!old.isAborted() || router.isSuccessor(old.server)) {
                return;
            }
            discard(old);
        }
        Link link = router.newStandby();
        standby = link;
        if (link != null) {
            try {
                open(link);
            } catch (SQLException e) {
                // The login after the promotion reports the error, if it remains.
            } finally {
                abortUnlessOpen(link);
            }
        }
    }

    private @Nullable Link enterNewLink(Link.Role role) {
        Link link = standby;
        boolean isPromoted = role == Link.Role.WRITER && link != null && router.enter(link, /* mayMove= */ false);
        if (!isPromoted) {
            link = router.newLink(role);
        }
        if (link != null) {
            links.put(role, link);
        }
        if (isPromoted) {
            standby = null;
        }
        return link;
    }

    private void discard(Link link) {
        router.remove(link);
        link.removeOwner();
    }

    private static void abortUnlessOpen(Link link) {
        if (!link.isOpen()) {
            link.abort("it could not be opened");
        }
    }

    /** Returns null if the route allows no work now. */
    private @Nullable Link enterOrReplace(Link.Role role, Wait wait) throws SQLException {
        if (!state.isPinnedTo(role)) {
            state.requireMovable();
        }
        Link old = links.get(role);
        // A working reader needs no primary.
        if (!url.seeds().isEmpty()
                && (role == Link.Role.WRITER || old == null || old.isAborted())
                && router.needsSeed()) {
            searchSeeds(wait);
        }
        if (old != null) {
            if (router.enter(old, /* mayMove= */ !state.isPinned())) {
                return old;
            }
            if (!old.isAborted()) {
                return null;
            }
            state.requireMovable();
            links.remove(role);
            discard(old);
        }
        return enterNewLink(role);
    }

    /** Leaves the link unless it is ready. */
    private boolean prepare(Link link, Wait wait) throws SQLException {
        boolean isReady = false;
        try {
            if (!link.isOpen()) {
                open(link);
            }
            if (link.role == Link.Role.WRITER && link.needsCheck && !check(link, wait)) {
                return false;
            }
            if (!settings.isCurrent(link)) {
                state.beforeOwnStatement();
                settings.applyTo(link);
            }
            isReady = true;
        } catch (SQLException e) {
            if (!isOutage(e, link)) {
                throw e;
            }
            if (!link.isOpen() && !link.isAborted()) {
                router.foundUnusable(link);
            }
            wait.note("the connection to " + link.server + " failed", e);
        } finally {
            abortUnlessOpen(link);
            if (!isReady) {
                router.leave(link);
            }
        }
        return isReady;
    }

    /** The link must be in {@link #all}, so that either this method or {@link #abort} sees the other's change. */
    private void open(Link link) throws SQLException {
        if (isClosed) {
            router.remove(link);
            throw SqlErrors.closed("connection");
        }
        long start = router.now();
        try {
            link.open(connector);
        } catch (SQLException e) {
            // MariaDB Connector/J reports a login that timed out like a refused one, without a cause.
            boolean isTimeout = e.getCause() == null
                    && String.valueOf(e.getSQLState()).startsWith("08")
                    && router.now() - start >= SLOW_LOGIN.toNanos();
            throw isTimeout ? new SQLException(e.getMessage(), e.getSQLState(), new IOException(e)) : e;
        }
    }

    /** Returns whether the link's server is writable. If that is not certain, the next work asks again. */
    boolean check(Link link, Wait wait) throws SQLException {
        boolean isWritable = false;
        state.beforeOwnStatement();
        router.beginCheck(link);
        try {
            isWritable = link.isWritable();
        } finally {
            if (!isWritable) {
                link.needsCheck = true;
            }
        }
        if (!isWritable) {
            wait.note(link.server + " is read-only", null);
            router.foundUnusable(link);
        }
        return isWritable;
    }

    private static boolean isOutage(SQLException error, Link link) {
        return link.isOpen() ? link.isLostBy(error) : link.isAborted() || isUnavailable(error);
    }

    /** Waiting does not help with a wrong password, a missing database or an untrusted certificate. */
    private static boolean isUnavailable(SQLException error) {
        boolean isNetworkError = false;
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            if (cause instanceof GeneralSecurityException) {
                return false;
            }
            isNetworkError |= cause instanceof IOException && !(cause instanceof SSLException);
        }
        return isNetworkError || UNAVAILABLE_CODES.contains(error.getErrorCode());
    }

    /** With two writable seeds, either could be a former primary, so neither is used. */
    private void searchSeeds(Wait wait) throws SQLException {
        List<ServerKey> writable = new ArrayList<>();
        SQLException failure = null;
        for (ServerKey seed : url.seeds()) {
            Link link = new Link(seed, Link.Role.SEED);
            links.put(link.role, link);
            try {
                open(link);
                // No route ends a call to a seed that hangs.
                link.connection().setNetworkTimeout(Runnable::run, SEED_TIMEOUT_MILLIS);
                if (link.isWritable()) {
                    writable.add(seed);
                }
            } catch (SQLException e) {
                if (!isOutage(e, link)) {
                    throw e;
                }
                failure = e;
            } finally {
                link.close();
                links.remove(link.role);
            }
        }
        wait.note("exactly one seed must be writable, but these are: " + writable, failure);
        if (writable.size() == 1) {
            router.useSeed(writable.get(0));
        }
    }

    void requireOpen() throws SQLException {
        if (isClosed) {
            throw SqlErrors.closed("connection");
        }
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Ends a call that is running or waiting. */
    void abort() {
        isClosed = true;
        for (Link link : all()) {
            link.abort("the connection was closed");
            router.remove(link);
        }
        router.signalChange();
        if (!isReleased.getAndSet(true)) {
            onClose.run();
        }
    }

    /** Says goodbye to the servers. Call {@link #abort} afterwards; until then, the router can end a close that hangs. */
    void close() {
        isClosed = true;
        all().forEach(Link::close);
    }

    /** Reads the standby first, because a promoted standby is added to the other links before its field is cleared. */
    private List<Link> all() {
        Link link = standby;
        List<Link> all = new ArrayList<>(links.values());
        if (link != null) {
            all.add(link);
        }
        return all;
    }
}
