package io.quorate.jdbc;

import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/** The time that one call may spend waiting for a usable server, over all its attempts. */
final class Wait {

    enum Limit {
        DRIVER(Option.WAIT_MILLISECONDS.key),
        NETWORK("the network timeout"),
        LOGIN("the login timeout"),
        QUERY("the query timeout"),
        VALIDATION("the timeout of isValid");

        private final String description;

        Limit(String description) {
            this.description = description;
        }
    }

    interface Guard extends AutoCloseable {
        @Override
        void close();
    }

    private static final long FIRST_PAUSE_NANOS = Duration.ofMillis(20).toNanos();
    private static final long MAX_PAUSE_NANOS = Duration.ofMillis(500).toNanos();

    private final Router router;
    private final String alias;
    private final long start;
    private Duration time;
    private Limit limit = Limit.DRIVER;
    private CountDownLatch change;
    private long pause = FIRST_PAUSE_NANOS;
    private String problem = "";
    private @Nullable SQLException cause;
    private volatile boolean isCancelled;

    /** The deadline for a server's answers. Null if the application has set no timeout for this call. */
    private @Nullable Long deadline;

    /** Above 1 if other servers could answer the call too, and need some of the time. */
    private int serversToTry = 1;

    Wait(Router router, DriverUrl url) {
        this.router = router;
        this.alias = url.alias();
        this.start = router.now();
        this.time = url.waitLimit();
        this.change = router.nextChange();
    }

    /** @param timeout zero for none */
    Wait within(Duration timeout, Limit kind) {
        if (!timeout.isZero() && kind != Limit.NETWORK) {
            deadline = start + timeout.toNanos();
        }
        if (!timeout.isZero() && timeout.compareTo(time) <= 0) {
            time = timeout;
            limit = kind;
        }
        return this;
    }

    void shareAmong(int servers) {
        serversToTry = servers;
    }

    /** Aborts the link if the deadline passes before the guard is closed. */
    Guard guard(Link link) {
        if (deadline == null) {
            return () -> {};
        }
        return router.schedule(
                        (deadline - router.now()) / serversToTry,
                        () -> link.abort(link.server + " did not answer in time"))::run;
    }

    void note(String newProblem, @Nullable SQLException newCause) {
        problem = "; " + newProblem;
        cause = newCause;
    }

    /** Thread-safe. */
    void cancel() {
        isCancelled = true;
        router.signalChange();
    }

    void requireNotCancelled() throws SQLException {
        if (isCancelled) {
            throw SqlErrors.cancelled();
        }
    }

    void pause() throws SQLException {
        requireNotCancelled();
        long remaining = time.toNanos() - (router.now() - start);
        if (remaining <= 0) {
            throw timeout();
        }
        try {
            router.pause(change, Math.min(pause, remaining));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SqlErrors.noServer("interrupted while waiting for cluster '" + alias + "'", e);
        }
        if (deadline != null && router.now() - deadline >= 0) {
            throw timeout();
        }
        change = router.nextChange();
        pause = Math.min(2 * pause, MAX_PAUSE_NANOS);
    }

    private SQLException timeout() {
        String message = "cluster '" + alias + "' had no usable server within " + time.toMillis() + " ms ("
                + limit.description + "): " + router.describeWait() + problem + ". See quorate-client status.";
        return limit == Limit.QUERY ? SqlErrors.queryTimeout(message, cause) : SqlErrors.noServer(message, cause);
    }
}
