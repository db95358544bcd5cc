package io.quorate.mysql.connection;

import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.mysql.sql.Deadline;
import io.quorate.mysql.sql.Failures;
import io.quorate.mysql.sql.ServerException;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one connection to one server and lets calls use it one after the other, each within its time.
 *
 * <p>A call's limit is for the server. The time of a login that makes progress and the latency of the network are added.
 *
 * <p>A connection that turns out to be broken when a call begins to use it again says little: the server may have
 * closed it for being idle, or have been restarted. Such a call is made once more on a new connection; if the server is
 * gone, that is refused in no time.
 */
public final class ConnectionGuard {

    private static final Duration GOODBYE_LIMIT = Duration.ofMillis(500);
    /** A connection through the back door is given up after this time, to see whether the front door is open again. */
    private static final Duration STOPGAP = Duration.ofSeconds(10);

    /** Enough for a probe on a new connection. */
    private static final int ROUND_TRIPS_PER_CALL = 3;

    private final InstanceKey key;
    private final ConnectionFactory opener;
    private final Watchdog watchdog;
    private volatile Duration readLimit;
    private volatile Duration lifetime;
    private final ReentrantLock turn = new ReentrantLock(true);
    private volatile @Nullable PendingIo pending;

    private volatile boolean isBrokenOff;
    private @Nullable ServerConnection line;

    /** @param lifetime zero for ever */
    public ConnectionGuard(
            InstanceKey key, ConnectionFactory opener, Watchdog watchdog, Duration readLimit, Duration lifetime) {
        this.key = key;
        this.opener = opener;
        this.watchdog = watchdog;
        this.readLimit = readLimit;
        this.lifetime = lifetime;
    }

    /** What one wants of a server. */
    public interface Call<T> {
        T on(ServerConnection line, Deadline deadline) throws SQLException, ServerException;

        /** Told before a call on a new connection. */
        default void reconnected() {}

        /** Added to the limit of a call that times its own wait, so that a pause of this process does not fail it. */
        default Duration grace() {
            return Duration.ZERO;
        }

        /** Whether the server had told its variables when it failed. */
        default boolean isPartial() {
            return false;
        }
    }

    public InstanceKey key() {
        return key;
    }

    /** Applies reloaded timeouts from the next call on, keeping the connection. */
    public void configure(Duration newReadLimit, Duration newLifetime) {
        readLimit = newReadLimit;
        lifetime = newLifetime;
    }

    /** Where to connect when the server takes no ordinary connection. */
    public void learn(AdminInterface door) {
        opener.learn(key, door);
    }

    public <T> T call(Duration limit, Call<T> call) throws ServerException {
        Deadline deadline = Deadline.in(limit);
        takeTurn(deadline);
        isBrokenOff = false;
        try {
            return attempt(call, deadline.remaining(), limit);
        } finally {
            turn.unlock();
        }
    }

    private void takeTurn(Deadline deadline) throws ServerException {
        boolean isMine;
        try {
            isMine = turn.tryLock(deadline.remaining().toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            isMine = false;
        }
        if (!isMine) {
            // Our own queue; it must not look like a server that does not answer.
            String message = "Another call to " + key + " was under way for "
                    + deadline.limit().toMillis() + " ms";
            throw new ServerException(
                    new ProbeFailure(ProbeFailure.Kind.SERVER_ERROR, message, false),
                    0,
                    new IllegalStateException(message));
        }
    }

    /** How long the current call has been waiting for the server; empty without a call. */
    public Optional<Duration> silence() {
        PendingIo current = pending;
        return turn.isLocked() && current != null
                ? Optional.of(current.silence().get())
                : Optional.empty();
    }

    /** See {@link io.quorate.mysql.ServerGateway#onDisconnect}. */
    public void onDisconnect(Runnable listener) {
        if (turn.tryLock()) {
            try {
                if (line != null) {
                    line.onDisconnect(listener);
                }
            } finally {
                turn.unlock();
            }
        }
    }

    private <T> T attempt(Call<T> call, Duration left, Duration limit) throws ServerException {
        dropAged();
        while (true) {
            boolean isReused = line != null;
            ServerConnection open = connected(call, left);
            Deadline deadline = Deadline.in(left.plus(open.roundTrip().multipliedBy(ROUND_TRIPS_PER_CALL)));
            Watchdog.Guard guard = watchdog.guard(deadline.remaining().plus(call.grace()), open::cut);
            try (guard) {
                return use(call, open, deadline);
            } catch (ServerException e) {
                if (guard.hasFired()) {
                    throw Failures.timeout(key, limit, e, call.isPartial());
                }
                boolean isStale =
                        isReused && line == null && e.failure().kind() != ProbeFailure.Kind.TIMEOUT && !isBrokenOff;
                if (!isStale) {
                    throw e;
                }
            }
        }
    }

    private ServerConnection connected(Call<?> call, Duration limit) throws ServerException {
        ServerConnection open = line;
        if (open != null) {
            open.limitReads(readLimit);
            return open;
        }
        pending = null;
        call.reconnected();
        try {
            open = opener.open(key, readLimit, Deadline.in(limit), this::waitFor);
            line = open;
            waitFor(open.pendingIo());

            return open;
        } catch (SQLException | IOException | RuntimeException e) {
            drop();
            throw exception(e, call);
        }
    }

    private void waitFor(PendingIo next) {
        pending = next;
        if (isBrokenOff) {
            cut();
        }
    }

    private <T> T use(Call<T> call, ServerConnection open, Deadline deadline) throws ServerException {
        try {
            T result = call.on(open, deadline);
            open.endTransaction();
            return result;
        } catch (SQLException e) {
            if (!Failures.leavesLineUsable(e)) {
                drop();
            }
            throw exception(e, call);
        } catch (IllegalArgumentException e) {
            // A name that no statement may carry, or a kind of positioning that this flavour does not have.
            throw exception(e, call);
        } catch (RuntimeException e) {
            // The driver can throw these when another thread closes its socket.
            drop();
            throw exception(e, call);
        }
    }

    /** Whoever breaks a call off has waited long enough; for the server that is a time-out. */
    private ServerException exception(Exception error, Call<?> call) {
        if (isBrokenOff) {
            String message = key + " had not answered when the call was cancelled";
            return new ServerException(
                    new ProbeFailure(ProbeFailure.Kind.TIMEOUT, message, call.isPartial()), 0, error);
        }
        return Failures.exception(key, error, call.isPartial());
    }

    private void dropAged() {
        ServerConnection open = line;
        if (open == null) {
            return;
        }
        boolean isStopgap = open.isThroughBackDoor() && open.isOlderThan(STOPGAP);
        if (isStopgap || (!lifetime.isZero() && open.isOlderThan(lifetime))) {
            open.close();
            line = null;
        }
    }

    private void drop() {
        cut();
        line = null;
    }

    private void cut() {
        PendingIo inUse = pending;
        if (inUse != null) {
            inUse.interrupt().run();
        }
    }

    /** Breaks off the call under way, if any, and gives up the connection. */
    public void close() {
        if (!turn.tryLock()) {
            isBrokenOff = true;
            cut();
            return;
        }
        Watchdog.Guard guard = watchdog.guard(GOODBYE_LIMIT, this::cut);
        try {
            ServerConnection open = line;
            if (open != null) {
                open.close();
            }
        } finally {
            guard.close();
            line = null;
            turn.unlock();
        }
    }
}
