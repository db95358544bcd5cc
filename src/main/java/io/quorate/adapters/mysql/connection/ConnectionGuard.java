package io.quorate.adapters.mysql.connection;

import io.quorate.adapters.mysql.sql.CallDeadline;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Holds one connection to one server, serializes calls on it and enforces their timeouts.
 *
 * <p>A call's timeout limits only the time that the server takes. It is extended by the network latency, and by the
 * time spent logging in, as long as the server keeps replying during the login.
 *
 * <p>If a reused connection turns out to be broken, the server may merely have closed it as idle or have restarted. The
 * call is then retried once on a new connection, which fails fast if the server is down. A call that has sent a changing
 * statement is never retried: it fails with {@link ServerException#isChangeUnconfirmed}.
 */
public final class ConnectionGuard {

    private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(500);
    /** A connection to the admin interface is closed after this time, so that the regular port is tried again. */
    private static final Duration ADMIN_CONNECTION_LIFETIME = Duration.ofSeconds(10);

    /**
     * The number of network round trips added to each call's timeout. This is enough for a probe on a new connection.
     */
    private static final int ROUND_TRIPS_PER_CALL = 3;

    private final InstanceKey key;
    private final ConnectionFactory factory;
    private final Watchdog watchdog;
    private volatile Duration readTimeout;
    private volatile Duration lifetime;
    private final ReentrantLock lock = new ReentrantLock(true);
    private volatile @Nullable PendingIo pendingIo;

    private volatile boolean isCancelled;
    private volatile @Nullable ServerConnection connection;

    /** @param lifetime the maximum age of a connection; zero for no limit */
    public ConnectionGuard(
            InstanceKey key, ConnectionFactory factory, Watchdog watchdog, Duration readTimeout, Duration lifetime) {
        this.key = key;
        this.factory = factory;
        this.watchdog = watchdog;
        this.readTimeout = readTimeout;
        this.lifetime = lifetime;
    }

    /** Work to run on the connection. */
    public interface Call<T> {
        T run(ServerConnection connection, CallDeadline deadline) throws SQLException, ServerException;

        /** Whether the whole call may run twice, whatever it sends. A probe's configured queries can be any SQL. */
        default boolean isRepeatable() {
            return false;
        }

        /** Invoked before the call runs on a new connection. */
        default void onReconnect() {}

        /**
         * Extra time before the watchdog aborts the call. A call that enforces its own timeout uses this, so that a
         * pause of this process does not make it fail.
         */
        default Duration gracePeriod() {
            return Duration.ZERO;
        }

        /** Whether the server had already answered some of the queries when the call failed. */
        default boolean hasPartialResult() {
            return false;
        }
    }

    public InstanceKey key() {
        return key;
    }

    /** See {@link ConnectionFactory#usesTls}. */
    public boolean usesTlsTo(InstanceKey server) {
        return factory.usesTls(server);
    }

    /** A guard with another connection to the same server, which opens on first use. */
    public ConnectionGuard withNewConnection() {
        return new ConnectionGuard(key, factory, watchdog, readTimeout, Duration.ZERO);
    }

    /** Applies reloaded timeouts from the next call on, keeping the connection. */
    public void configure(Duration newReadTimeout, Duration newLifetime) {
        readTimeout = newReadTimeout;
        lifetime = newLifetime;
    }

    /** Records the interface to try when the server has too many connections. */
    public void setAdminInterface(AdminInterface admin) {
        factory.setAdminInterface(key, admin);
    }

    public <T> T call(Duration timeout, Call<T> call) throws ServerException {
        CallDeadline deadline = CallDeadline.in(timeout);
        acquireLock(deadline);
        isCancelled = false;
        try {
            return runWithRetry(call, deadline.remaining(), timeout);
        } finally {
            lock.unlock();
        }
    }

    private void acquireLock(CallDeadline deadline) throws ServerException {
        boolean isAcquired;
        try {
            isAcquired = lock.tryLock(deadline.remaining().toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            isAcquired = false;
        }
        if (!isAcquired) {
            // The call waited for another call on this node, not for the server, so it must not be reported as a server
            // timeout.
            String message = "The connection to " + key + " was still in use by another call after "
                    + deadline.limit().toMillis() + " ms";
            throw new ServerException(
                    new ProbeFailure(ProbeFailure.Kind.SERVER_ERROR, message, /* isPartial= */ false),
                    0,
                    new IllegalStateException(message));
        }
    }

    /** Empty while there is no connection. */
    public OptionalLong sessionId() {
        ServerConnection openConnection = connection;
        return openConnection == null ? OptionalLong.empty() : OptionalLong.of(openConnection.id());
    }

    /** How long the current call has been waiting for the server; empty if no call is running. */
    public Optional<Duration> replyWaitTime() {
        PendingIo currentIo = pendingIo;
        return lock.isLocked() && currentIo != null
                ? Optional.of(currentIo.replyWaitTime().get())
                : Optional.empty();
    }

    /** See {@link io.quorate.adapters.mysql.ServerGateway#onDisconnect}. */
    public void onDisconnect(Runnable listener) {
        if (lock.tryLock()) {
            try {
                if (connection != null) {
                    connection.onDisconnect(listener);
                }
            } finally {
                lock.unlock();
            }
        }
    }

    private <T> T runWithRetry(Call<T> call, Duration remaining, Duration timeout) throws ServerException {
        closeIfExpired();
        while (true) {
            boolean isReused = connection != null;
            ServerConnection openConnection = ensureConnected(call, remaining);
            CallDeadline deadline =
                    CallDeadline.in(remaining.plus(openConnection.roundTrip().multipliedBy(ROUND_TRIPS_PER_CALL)));
            Watchdog.Guard guard = watchdog.guard(deadline.remaining().plus(call.gracePeriod()), openConnection::abort);
            openConnection.beginCall(!call.isRepeatable());
            try (guard) {
                return runCall(call, openConnection, deadline);
            } catch (ServerException e) {
                if (guard.hasFired()) {
                    throw SqlErrors.timeout(key, timeout, e, call.hasPartialResult());
                }
                boolean isBroken =
                        connection == null && e.failure().kind() != ProbeFailure.Kind.TIMEOUT && !isCancelled;
                if (isBroken && openConnection.hasSentChange()) {
                    throw e.withUnconfirmedChange();
                }
                if (!isBroken || !isReused || e.isNotAdmitted()) {
                    throw e;
                }
            }
        }
    }

    private ServerConnection ensureConnected(Call<?> call, Duration timeout) throws ServerException {
        ServerConnection openConnection = connection;
        if (openConnection != null) {
            openConnection.setReadTimeout(readTimeout);
            return openConnection;
        }
        pendingIo = null;
        call.onReconnect();
        try {
            openConnection = factory.open(key, readTimeout, CallDeadline.in(timeout), this::setPendingIo);
            connection = openConnection;
            setPendingIo(openConnection.pendingIo());

            return openConnection;
        } catch (SQLException | IOException | RuntimeException e) {
            discardConnection();
            throw toServerException(e, call);
        }
    }

    private void setPendingIo(PendingIo newPendingIo) {
        pendingIo = newPendingIo;
        if (isCancelled) {
            abort();
        }
    }

    private <T> T runCall(Call<T> call, ServerConnection openConnection, CallDeadline deadline) throws ServerException {
        try {
            T result = call.run(openConnection, deadline);
            openConnection.endTransaction();
            return result;
        } catch (SQLException e) {
            if (!SqlErrors.leavesConnectionUsable(e)) {
                discardConnection();
            }
            throw toServerException(e, call);
        } catch (IllegalArgumentException e) {
            // Thrown for a name that cannot be quoted, or for a positioning mode that this flavor does not support.
            // The connection is still usable.
            throw toServerException(e, call);
        } catch (RuntimeException e) {
            // The driver can throw unchecked exceptions when another thread closes its socket.
            discardConnection();
            throw toServerException(e, call);
        }
    }

    /** A cancelled call counts as a server timeout, because the caller cancels only after waiting long enough. */
    private ServerException toServerException(Exception error, Call<?> call) {
        if (isCancelled) {
            String message = key + " had not answered when the call was cancelled";
            return new ServerException(
                    new ProbeFailure(ProbeFailure.Kind.TIMEOUT, message, call.hasPartialResult()), 0, error);
        }
        return SqlErrors.toServerException(key, error, call.hasPartialResult());
    }

    private void closeIfExpired() {
        ServerConnection openConnection = connection;
        if (openConnection == null) {
            return;
        }
        boolean isAdminExpired =
                openConnection.usesAdminInterface() && openConnection.isOlderThan(ADMIN_CONNECTION_LIFETIME);
        if (isAdminExpired || (!lifetime.isZero() && openConnection.isOlderThan(lifetime))) {
            openConnection.close();
            connection = null;
        }
    }

    private void discardConnection() {
        abort();
        connection = null;
    }

    private void abort() {
        PendingIo currentIo = pendingIo;
        if (currentIo != null) {
            currentIo.interrupt().run();
        }
    }

    /** Cancels the running call, if any, and closes the connection. */
    public void close() {
        if (!lock.tryLock()) {
            isCancelled = true;
            abort();
            return;
        }
        Watchdog.Guard guard = watchdog.guard(CLOSE_TIMEOUT, this::abort);
        try {
            ServerConnection openConnection = connection;
            if (openConnection != null) {
                openConnection.close();
            }
        } finally {
            guard.close();
            connection = null;
            lock.unlock();
        }
    }
}
