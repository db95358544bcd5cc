package io.quorate.consensus.journal.mysql;

import io.quorate.consensus.journal.mysql.BackendAddress.Route;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Runs logins in the background, so that a caller can time out without abandoning a handshake. MySQL counts abandoned
 * handshakes towards {@code max_connect_errors} and then blocks the host.
 *
 * <p>After a timeout, the next caller continues to wait for the unfinished login. An additional login starts at once if
 * the host name resolves to new addresses. Additional logins also start periodically, in case a proxy has stalled the
 * first one. Thread-safe.
 */
final class BackendLogins {

    /** Blocks for as long as the server does not reply. */
    interface Handshake {
        BackendConnection run(Route route) throws SQLException;
    }

    private static final Duration RESOLVE_INTERVAL = Duration.ofMillis(500);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(4);

    /**
     * Beyond this many unfinished logins, the retry interval doubles with each further login. This limits their
     * number, because each of them occupies a connection slot once the server responds again.
     */
    private static final int RETRIES_BEFORE_BACKOFF = 6;

    private static final Duration UNCLAIMED_LOGIN_LIFETIME = Duration.ofSeconds(2);

    private record Login(Route route, long startedAt, CompletableFuture<BackendConnection> result) {}

    private final BackendAddress address;
    private final Handshake handshake;
    private final Executor executor;
    private final Duration timeout;

    /** The logins whose result no caller has taken yet, oldest first. Guarded by this. */
    private final List<Login> unclaimedLogins = new ArrayList<>();

    BackendLogins(BackendAddress address, Handshake handshake, Executor executor, Duration timeout) {
        this.address = address;
        this.handshake = handshake;
        this.executor = executor;
        this.timeout = timeout;
    }

    BackendConnection open() throws SQLException {
        long startNanos = System.nanoTime();
        try {
            do {
                Optional<Login> finishedLogin = awaitLogin(address.resolve(timeout), startNanos);
                if (finishedLogin.isPresent()) {
                    return finishedLogin.get().result().join();
                }
            } while (System.nanoTime() - startNanos < timeout.toNanos());
        } catch (CompletionException e) {
            throw e.getCause() instanceof SQLException sql ? sql : new SQLException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SQLException("interrupted while logging in", e);
        }
        throw new SQLException("no reply to the login for " + timeout.toMillis() + " ms", "08S01");
    }

    private synchronized Optional<Login> awaitLogin(Route route, long startNanos) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + Math.min(RESOLVE_INTERVAL.toNanos(), timeout.toNanos());
        while (true) {
            // Ignore failed logins that started before this call, because they do not reflect the server's current
            // state.
            unclaimedLogins.removeIf(
                    login -> login.result().isCompletedExceptionally() && login.startedAt() - startNanos < 0);
            List<Login> candidates = unclaimedLogins.stream()
                    .filter(login -> login.route().hasSameAddresses(route))
                    .toList();
            Optional<Login> finishedLogin =
                    candidates.stream().filter(login -> login.result().isDone()).findFirst();
            long remainingNanos = deadlineNanos - System.nanoTime();
            if (finishedLogin.isPresent() || remainingNanos <= 0) {
                finishedLogin.ifPresent(this::claim);
                return finishedLogin;
            }
            if (isAnotherLoginDue(candidates)) {
                startLogin(route);
            }
            TimeUnit.NANOSECONDS.timedWait(this, remainingNanos);
        }
    }

    private void claim(Login login) {
        unclaimedLogins.remove(login);
        if (!login.result().isCompletedExceptionally()) {
            // Discard the logins that started before this successful one, so that the next caller does not wait for
            // them.
            unclaimedLogins.stream()
                    .filter(other -> other.startedAt() - login.startedAt() < 0)
                    .toList()
                    .forEach(this::discard);
        }
    }

    private static boolean isAnotherLoginDue(List<Login> unfinishedLogins) {
        if (unfinishedLogins.isEmpty()) {
            return true;
        }
        double interval =
                RETRY_INTERVAL.toNanos() * Math.pow(2, Math.max(0, unfinishedLogins.size() - RETRIES_BEFORE_BACKOFF));
        return (double) (System.nanoTime()
                        - unfinishedLogins.get(unfinishedLogins.size() - 1).startedAt())
                > interval;
    }

    private void startLogin(Route route) {
        Login login = new Login(route, System.nanoTime(), new CompletableFuture<>());
        unclaimedLogins.add(login);
        executor.execute(() -> {
            try {
                login.result().complete(handshake.run(route));
            } catch (SQLException | RuntimeException e) {
                login.result().completeExceptionally(e);
            }
            synchronized (this) {
                notifyAll();
            }
            CompletableFuture.delayedExecutor(UNCLAIMED_LOGIN_LIFETIME.toMillis(), TimeUnit.MILLISECONDS, executor)
                    .execute(() -> discard(login));
        });
    }

    private synchronized void discard(Login login) {
        if (unclaimedLogins.remove(login)) {
            var _ = login.result().thenAcceptAsync(BackendLogins::close, executor);
        }
    }

    private static void close(BackendConnection connection) {
        try {
            connection.jdbc().close();
        } catch (SQLException e) {
            connection.socket().abort();
        }
    }
}
