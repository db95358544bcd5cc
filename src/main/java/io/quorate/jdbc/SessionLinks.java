package io.quorate.jdbc;

import io.quorate.client.ServerKey;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The links of one session: at most one to the primary, one to its successor and one to a reader. It opens them when
 * they are needed, and gives them the session's settings. Only {@link #abort} and
 * {@link #isClosed} are thread-safe.
 */
final class SessionLinks {

    private static final Duration SLOW_LOGIN = Duration.ofMillis(500);
    private static final int SEED_TIMEOUT_MILLIS = 5_000;

    /** A server that is shutting down, or in offline mode. */
    private static final Set<Integer> UNAVAILABLE_CODES = Set.of(1053, 3032);

    private final DriverUrl url;
    private final Router router;
    private final Link.Connector connector;
    private final SessionSettings settings;
    private final SessionState state;
    private final Transaction transaction;
    private final Runnable onClose;
    private final AtomicBoolean isReleased = new AtomicBoolean();
    private final Map<Link.Role, Link> links = new ConcurrentHashMap<>();
    private volatile @Nullable Link standby;
    private volatile boolean isClosed;
    private boolean hasConnected;

    SessionLinks(
            DriverUrl url,
            Router router,
            Link.Connector connector,
            SessionSettings settings,
            SessionState state,
            Transaction transaction,
            Runnable onClose) {
        this.url = url;
        this.router = router;
        this.connector = connector;
        this.settings = settings;
        this.state = state;
        this.transaction = transaction;
        this.onClose = onClose;
    }

    /** Whether the session would lose something with its link of this role. */
    boolean isNeeded(Link.Role role) {
        Link link = links.get(role);
        return link != null && state.needs(link);
    }

    boolean mayHideTransaction(Link.Role role) {
        Link link = links.get(role);
        return link != null && link.pins.mayHideTransaction();
    }

    void checkBeforeUse(Link.Role role) {
        Link link = links.get(role);
        if (link != null) {
            link.needsCheck = true;
        }
    }

    boolean hasLostState() {
        return links.values().stream().anyMatch(link -> link.isAborted() && state.needs(link));
    }

    void forEach(Consumer<Link> action) {
        links.values().forEach(action);
    }

    /** The open link with all settings, if there is one. A hold does not matter here. */
    Optional<Link> current(Link.Role role) {
        Link link = links.get(role);
        return link != null && !link.isAborted() && settings.isCurrent(link) ? Optional.of(link) : Optional.empty();
    }

    /** Returns a link that is ready for work, or null if there is none now. The caller must call {@link Router#leave}. */
    @Nullable
    Link tryEnter(Link.Role role, Wait wait) throws SQLException {
        Link link = tryEnter(role, router.passBeside(transaction), wait);
        if (link == null && role == Link.Role.WRITER && !isNeeded(role)) {
            logInToSuccessor(wait);
        }
        return link;
    }

    /** For a call that reads no data, and so may use an open link during a hold. */
    @Nullable
    Link tryEnterBriefly(Link.Role role, Wait wait) throws SQLException {
        requireOpen();
        Link link = current(role).orElse(null);
        if (link == null) {
            return tryEnter(role, Router.Pass.MAY_BE_AWAITED, wait);
        }
        router.retainBriefly(link);
        return link;
    }

    private @Nullable Link tryEnter(Link.Role role, Router.Pass pass, Wait wait) throws SQLException {
        Link other = links.get(role.other());
        if (other != null && state.needs(other)) {
            state.save();
            state.requireValuesOf(other);
            other.pins.requireNoneThatStatementsUse();
        }
        Link link = enterOrReplace(role, pass, wait);
        return link != null && prepare(link, wait) ? link : null;
    }

    /** Uses the wait for the next login. A failed attempt is not repeated before the promotion. */
    private void logInToSuccessor(Wait wait) {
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
            try (var _ = wait.guard(link)) {
                open(link);
            } catch (SQLException e) {
                // The login after the promotion reports the error, if it remains.
            } finally {
                abortUnlessOpen(link);
            }
        }
    }

    private @Nullable Link enterNewLink(Link.Role role, Router.Pass pass) {
        Link link = standby;
        boolean isPromoted =
                role == Link.Role.WRITER && link != null && router.enter(link, /* mayMove= */ false, Router.Pass.NONE);
        if (!isPromoted) {
            link = router.newLink(role, pass);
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
    private @Nullable Link enterOrReplace(Link.Role role, Router.Pass pass, Wait wait) throws SQLException {
        Link old = links.get(role);
        // A working reader needs no primary.
        if (!url.seeds().isEmpty()
                && (role == Link.Role.WRITER || old == null || old.isAborted())
                && router.needsSeed()) {
            searchSeeds(wait);
        }
        if (old != null) {
            if (router.enter(old, /* mayMove= */ !state.needs(old), pass)) {
                return old;
            }
            if (!old.isAborted()) {
                try (var _ = wait.guard(old)) {
                    state.saveBeforeMove(old);
                }
                return null;
            }
            state.requireMovable(old);
            links.remove(role);
            discard(old);
        }
        return enterNewLink(role, pass);
    }

    /** Leaves the link unless it is ready. */
    private boolean prepare(Link link, Wait wait) throws SQLException {
        if (link.isOpen() && !link.needsCheck && settings.isCurrent(link)) {
            return true;
        }
        boolean isReady = false;
        try (var _ = wait.guard(link)) {

            if (!link.isOpen()) {
                open(link);
            }
            if (link.role == Link.Role.READER && link.needsCheck) {
                // Not every wrapped driver sends this, and a replica's read_only does not stop every account.
                state.results.beforeOwnStatement(link);
                link.execute("SET SESSION TRANSACTION READ ONLY");
                link.needsCheck = false;
            }
            if (link.role == Link.Role.WRITER && link.needsCheck && !check(link, wait)) {
                state.saveBeforeMove(link);
                return false;
            }
            if (!settings.isCurrent(link)) {
                settings.applyTo(link);
            }
            isReady = true;
            hasConnected = true;
        } catch (SQLException e) {
            requireOpen();
            if (e instanceof SqlErrors.CannotMove || !isOutage(e, link)) {
                throw hasConnected ? SqlErrors.cannotRestore(link, e) : e;
            }
            router.avoidForValidation(link);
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
        state.results.beforeOwnStatement(link);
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
        } else {
            router.foundWritable();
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
            try (var _ = wait.guard(link)) {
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
            router.unregister(transaction);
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
