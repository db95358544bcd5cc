package io.quorate.adapters.mysql.connection;

import io.quorate.adapters.mysql.Accounts;
import io.quorate.adapters.mysql.sql.CallDeadline;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs logins in the background, so that a caller can time out without abandoning a handshake. MySQL counts every
 * abandoned handshake towards {@code max_connect_errors} and then blocks the node's host. The node could then no longer
 * fence the server.
 *
 * <p>After a timeout, the next caller for the same target continues to wait for the unfinished login. Additional
 * logins start at growing intervals, in case a proxy has dropped the unfinished login's connection. If a login finishes
 * when no caller is waiting, its connection is closed shortly afterwards. Thread-safe.
 */
final class Logins {

    private static final Duration FIRST_RETRY_DELAY = Duration.ofSeconds(2);
    private static final int RETRY_FACTOR = 4;
    private static final Duration UNCLAIMED_LIFETIME = Duration.ofSeconds(10);

    /** Bounds the wait for a server that keeps answering, but slowly. */
    private static final Duration MAX_SLOW_SERVER_WAIT = Duration.ofSeconds(10);

    /**
     * Limits the time that a login may spend in this process rather than waiting for the server. The first logins are
     * slow because they load the driver.
     */
    private static final Duration MAX_LOCAL_DELAY = Duration.ofMinutes(2);

    /**
     * A large fleet's first logins come in hundreds, and on a platform thread each they
     * would leave Raft's threads too little CPU time for heartbeats.
     */
    private final Executor executor = Executors.newVirtualThreadPerTaskExecutor();

    /** The logins that no caller is waiting for. Each list is ordered oldest first. */
    private final Map<Target, List<Login>> unclaimedLogins = new HashMap<>();

    private final Duration maxSlowServerWait;
    private final Duration maxLocalDelay;

    Logins() {
        this(MAX_SLOW_SERVER_WAIT, MAX_LOCAL_DELAY);
    }

    Logins(Duration maxSlowServerWait, Duration maxLocalDelay) {
        this.maxSlowServerWait = maxSlowServerWait;
        this.maxLocalDelay = maxLocalDelay;
    }

    /** Logins with equal targets are interchangeable. */
    record Target(InstanceKey key, Set<InetAddress> addresses, Accounts.Account account, boolean isEncrypted) {}

    interface Handshake {
        ServerConnection run() throws SQLException;
    }

    private record Login(
            SocketTransport transport,
            CompletableFuture<ServerConnection> result,
            long startedAt,
            AtomicBoolean wasLeftUnclaimed) {}

    /**
     * @param transport unconnected; {@code handshake} uses it if a new login is needed
     * @param timeout for each reply of the server
     * @param pendingIoListener receives a handle that interrupts the wait
     */
    ServerConnection open(
            Target target,
            SocketTransport transport,
            Handshake handshake,
            Duration timeout,
            Consumer<PendingIo> pendingIoListener)
            throws SQLException, IOException {
        Optional<Login> earlierLogin = claim(target);
        if (earlierLogin.isPresent()) {
            try {
                ServerConnection connection = await(target, earlierLogin.get(), timeout, pendingIoListener);
                pendingIoListener.accept(connection.pendingIo());
                connection.ping(timeout);
                return connection;
            } catch (SQLException e) {
                earlierLogin.get().transport().abort();
                // Start a new login if the earlier connection merely broke, because that says nothing about the
                // server's present state.
                if (SqlErrors.isAccessDenied(e)
                        || SqlErrors.isTooManyConnections(e)
                        || SqlErrors.kind(e, e.getErrorCode()) == ProbeFailure.Kind.TIMEOUT) {
                    throw e;
                }
            }
        }
        TimedSocket socket = connect(transport, pendingIoListener);
        return await(target, start(transport, socket, handshake), timeout, pendingIoListener);
    }

    /**
     * Connects on the caller's thread. Giving up before the connection is established does not count towards {@code
     * max_connect_errors}, and the frequent attempts to reach a dead server end here.
     */
    private static TimedSocket connect(SocketTransport transport, Consumer<PendingIo> pendingIoListener)
            throws IOException {
        AtomicBoolean isCancelled = new AtomicBoolean();
        Runnable cancel = () -> {
            isCancelled.set(true);
            if (!transport.isConnected()) {
                transport.abort();
            }
        };
        pendingIoListener.accept(new PendingIo(cancel, transport::replyWaitTime));
        try {
            return transport.connect();
        } catch (IOException e) {
            transport.abort();
            throw isCancelled.get() || Thread.currentThread().isInterrupted() ? cancellation() : e;
        }
    }

    private static SocketTimeoutException cancellation() {
        return new SocketTimeoutException("the login was cancelled before it finished");
    }

    /**
     * Starts a login. The driver is called only after the server's greeting has arrived, so a dead or hung server ties
     * up neither driver memory nor a thread.
     */
    private Login start(SocketTransport transport, TimedSocket socket, Handshake handshake) {
        Login login = new Login(transport, new CompletableFuture<>(), System.nanoTime(), new AtomicBoolean());
        socket.awaitInput(() -> executor.execute(() -> finish(login, handshake)));
        return login;
    }

    private static void finish(Login login, Handshake handshake) {
        try {
            login.result().complete(handshake.run());
        } catch (SQLException | RuntimeException e) {
            login.transport().abort();
            login.result().completeExceptionally(e);
        }
    }

    private ServerConnection await(Target target, Login login, Duration timeout, Consumer<PendingIo> pendingIoListener)
            throws SQLException, IOException {
        long waitStartNanos = System.nanoTime();
        Supplier<Duration> replyWaitTime = () -> CallDeadline.shorter(
                login.transport().replyWaitTime(), Duration.ofNanos(System.nanoTime() - waitStartNanos));
        CompletableFuture<Boolean> interrupt = new CompletableFuture<>();
        pendingIoListener.accept(new PendingIo(() -> interrupt.complete(true), replyWaitTime));
        CompletableFuture<Object> loginOrInterrupt = CompletableFuture.anyOf(login.result(), interrupt);
        try {
            awaitDone(loginOrInterrupt, replyWaitTime, timeout);
            if (login.result().isDone() && !interrupt.isDone()) {
                return login.result().get();
            }
        } catch (SocketTimeoutException | SQLException timeoutError) {
            leaveUnclaimed(target, login);
            throw timeoutError;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof SQLException sqlError ? sqlError : new SQLException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            interrupt.complete(true);
        }
        leaveUnclaimed(target, login);
        throw cancellation();
    }

    /**
     * Waits for the login. Time spent in this process is counted separately and never makes the server appear
     * unreachable.
     *
     * @throws SocketTimeoutException if the server is too slow
     * @throws SQLException if this process is too slow
     */
    private void awaitDone(CompletableFuture<?> login, Supplier<Duration> replyWaitTime, Duration timeout)
            throws InterruptedException, ExecutionException, SocketTimeoutException, SQLException {
        CallDeadline localDeadline = CallDeadline.in(timeout.plus(maxLocalDelay));
        Duration totalServerWait = Duration.ZERO;
        Duration nextWait = timeout;
        while (!isDoneWithin(login, nextWait)) {
            Duration currentReplyWait = replyWaitTime.get();
            if (!currentReplyWait.isZero()) {
                totalServerWait = totalServerWait.plus(nextWait);
                if (currentReplyWait.compareTo(timeout) >= 0) {
                    throw new SocketTimeoutException(
                            "no reply to the login for " + currentReplyWait.toMillis() + " ms");
                }
                if (totalServerWait.compareTo(timeout.plus(maxSlowServerWait)) >= 0) {
                    throw new SocketTimeoutException(
                            "the server replies too slowly to finish a login in " + totalServerWait.toMillis() + " ms");
                }
            } else if (localDeadline.isExpired()) {
                throw new SQLException("this Quorate node did not finish its part of the login in "
                        + localDeadline.limit().toSeconds() + " s; check the node's CPU and memory");
            }
            nextWait = timeout.minus(currentReplyWait).plusMillis(1);
        }
    }

    private static boolean isDoneWithin(CompletableFuture<?> future, Duration limit)
            throws InterruptedException, ExecutionException {
        try {
            future.get(limit.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        }
    }

    private synchronized Optional<Login> claim(Target target) {
        List<Login> logins = unclaimedLogins.getOrDefault(target, List.of());
        if (logins.isEmpty()) {
            return Optional.empty();
        }
        Login newestLogin = logins.get(logins.size() - 1);
        double retryAfter = FIRST_RETRY_DELAY.toNanos() * Math.pow(RETRY_FACTOR, logins.size() - 1);
        boolean isRetryDue = (double) (System.nanoTime() - newestLogin.startedAt()) > retryAfter;
        Optional<Login> chosenLogin = logins.stream()
                .filter(login -> login.result().isDone())
                .findFirst()
                .or(() -> isRetryDue ? Optional.empty() : Optional.of(newestLogin));
        chosenLogin.ifPresent(login -> remove(target, login));
        return chosenLogin;
    }

    private synchronized void leaveUnclaimed(Target target, Login login) {
        List<Login> logins = unclaimedLogins.computeIfAbsent(target, t -> new ArrayList<>());
        logins.add(login);
        logins.sort(Comparator.comparingLong(Login::startedAt));
        if (!login.wasLeftUnclaimed().getAndSet(true)) {
            login.transport().enableFastKeepAlive();
            var _ = login.result()
                    .whenCompleteAsync(
                            (connection, error) -> {
                                if (remove(target, login) && error == null) {
                                    connection.close();
                                }
                            },
                            CompletableFuture.delayedExecutor(
                                    UNCLAIMED_LIFETIME.toMillis(), TimeUnit.MILLISECONDS, executor));
        }
    }

    private synchronized boolean remove(Target target, Login login) {
        List<Login> logins = unclaimedLogins.get(target);
        if (logins == null || !logins.remove(login)) {
            return false;
        }
        if (logins.isEmpty()) {
            unclaimedLogins.remove(target);
        }
        return true;
    }
}
