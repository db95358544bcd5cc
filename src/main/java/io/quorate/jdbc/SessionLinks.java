package io.quorate.jdbc;

import io.quorate.client.ServerKey;
import java.io.IOException;
import java.net.SocketException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The links of one session: at most one to the primary and one to a reader. It opens them when they are needed, waits
 * while the route allows none, and gives them the session's settings. Only {@link #abort} and {@link #isClosed} are
 * thread-safe.
 */
final class SessionLinks {

    private static final Duration FIRST_PAUSE = Duration.ofMillis(20);
    private static final Duration MAX_PAUSE = Duration.ofMillis(500);

    /** A server that is shutting down, or in offline mode. */
    private static final Set<Integer> UNAVAILABLE_CODES = Set.of(1053, 3032);

    private final DriverUrl url;
    private final Router router;
    private final Link.Connector connector;
    private final SessionSettings settings;
    private final Runnable onClose;
    private final AtomicBoolean isReleased = new AtomicBoolean();
    private final Map<Link.Role, Link> links = new ConcurrentHashMap<>();

    /** The link that has state which cannot move, and that state. */
    private @Nullable Link pinned;

    private String pinnedState = "";
    private long ownStatements;
    private volatile boolean isClosed;

    SessionLinks(DriverUrl url, Router router, Link.Connector connector, SessionSettings settings, Runnable onClose) {
        this.onClose = onClose;
        this.url = url;
        this.router = router;
        this.connector = connector;
        this.settings = settings;
    }

    /** The time that one call may spend waiting, over all its attempts. */
    final class Wait {
        private final Duration limit;
        private final long start = router.now();
        private long seenVersion = router.version();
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
                router.pause(seenVersion, Math.min(pause, remaining));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw SqlErrors.noServer("interrupted while waiting for cluster '" + url.alias() + "'", e);
            }
            seenVersion = router.version();
            pause = Math.min(2 * pause, MAX_PAUSE.toNanos());
        }
    }

    Wait newWait(Duration limit) {
        return new Wait(limit);
    }

    /** Reads stay on a primary that has state of the session, such as a temporary table. */
    Link.Role roleFor(boolean isReadOnly) {
        boolean isPinnedToWriter = pinned != null && pinned.role == Link.Role.WRITER;
        return isReadOnly && url.readsFromReplicas() && !isPinnedToWriter ? Link.Role.READER : Link.Role.WRITER;
    }

    /** The open link with all settings, if there is one. A hold does not matter here. */
    Optional<Link> current(Link.Role role) {
        return Optional.ofNullable(links.get(role)).filter(link -> !link.isAborted() && settings.isCurrent(link));
    }

    /** Returns a link that is ready for work. The caller must call {@link Router#leave}. */
    Link enter(Link.Role role, Wait wait) throws SQLException {
        while (true) {
            requireOpen();
            Link link = links.get(role);
            boolean isEntered = link != null && router.enter(link, /* mayMove= */ pinned == null);
            if (pinned != null && (pinned.isAborted() || pinned.role != role)) {
                throw closeBecause(pinnedState);
            }
            boolean isNew = !isEntered && (link == null || link.isAborted());
            if (isNew) {
                link = replace(role, wait);
            }
            if (link != null && (isEntered || isNew)) {
                if (prepare(link, isNew, wait)) {
                    return link;
                }
                if (isNew && role == Link.Role.READER && router.skipReader(link.server)) {
                    continue;
                }
            }
            wait.pause();
        }
    }

    private @Nullable Link replace(Link.Role role, Wait wait) throws SQLException {
        Link old = links.remove(role);
        if (old != null) {
            router.remove(old);
            old.removeOwner();
        }
        if (!url.seeds().isEmpty() && router.needsSeed()) {
            searchSeeds(wait);
        }
        Link link = router.newLink(role).orElse(null);
        if (link != null) {
            links.put(role, link);
        }
        return link;
    }

    /** Leaves the link unless it is ready. */
    private boolean prepare(Link link, boolean isNew, Wait wait) throws SQLException {
        boolean isReady = false;
        boolean isOpen = !isNew;
        try {
            if (isNew) {
                if (isClosed) {
                    router.remove(link);
                    throw SqlErrors.closed("connection");
                }
                link.open(connector);
                isOpen = true;
            }
            isReady = link.role == Link.Role.READER || !router.swapNeedsCheck(link, false) || check(link, wait);
            if (isReady && !settings.isCurrent(link)) {
                isReady = false;
                ownStatements++;
                settings.applyTo(link);
                isReady = true;
            }
            return isReady;
        } catch (SQLException e) {
            if (!(isOpen ? link.isLostBy(e) : link.isAborted() || isUnavailable(e))) {
                throw e;
            }
            wait.note("the connection to " + link.server + " failed", e);
            return false;
        } finally {
            if (!isOpen) {
                link.abort("it could not be opened");
            }
            if (!isReady) {
                router.leave(link);
            }
        }
    }

    /** Returns whether the link's server is writable. If that is not certain, the next work asks again. */
    boolean check(Link link, Wait wait) throws SQLException {
        boolean isWritable = false;
        try {
            ownStatements++;
            isWritable = link.isWritable();
        } finally {
            if (!isWritable) {
                var unused = router.swapNeedsCheck(link, true);
            }
        }
        if (!isWritable) {
            wait.note(link.server + " is read-only", null);
            router.foundReadOnly(link.server);
        }
        return isWritable;
    }

    /** Increases with each statement that the application did not send. */
    long ownStatements() {
        return ownStatements;
    }

    /** Waiting does not help with a wrong password, a missing database or an untrusted certificate. */
    private static boolean isUnavailable(SQLException error) {
        boolean isNetworkError = false;
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            if (cause instanceof java.security.GeneralSecurityException) {
                return false;
            }
            isNetworkError |= cause instanceof SocketException
                    || (cause instanceof IOException && !(cause instanceof SSLException));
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
                requireOpen();
                link.open(connector);
                if (link.isWritable()) {
                    writable.add(seed);
                }
            } catch (SQLException e) {
                if (!isUnavailable(e)) {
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

    void pin(Link link, String state) {
        if (pinned == null) {
            pinned = link;
            pinnedState = state;
        }
    }

    boolean hasLostState() {
        return pinned != null && pinned.isAborted();
    }

    SQLException closeBecause(String state) {
        abort();
        return SqlErrors.cannotMove(state);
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
        for (Link link : links.values()) {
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
        links.values().forEach(Link::close);
    }
}
