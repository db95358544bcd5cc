package io.quorate.control.act.recovery.run;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Tasks;
import io.quorate.model.ProbeFailure;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;

/**
 * Pings the failed server during its recovery, to notice if the server returns. At most one ping is in flight. A hung
 * server answers the pending ping as soon as it resumes, so a later check does not have to send a new ping and wait for
 * it.
 *
 * <p>Thread-safe.
 */
public final class FailedServerPing implements AutoCloseable {

    /** How long to wait for each reply during a ping. A login to a distant server takes several slow round trips. */
    private static final Duration REPLY_TIMEOUT = Duration.ofMillis(400);

    /** The initial wait for a ping. A nearby server accepts a connection and answers within this time. */
    private static final Duration INITIAL_WAIT = Duration.ofMillis(250);

    /** How long a ping to a hung server stays in flight. */
    private static final Duration PING_TIMEOUT = Duration.ofSeconds(10);

    private final ServerGateway server;
    private final Tasks tasks;
    private final boolean wasUnreachable;
    private CompletableFuture<Boolean> ping = CompletableFuture.completedFuture(false);
    private volatile long sentNanos;

    /**
     * True until the thread that sends the ping has started. That delay is not the server's fault, so it does not count
     * towards the timeout.
     */
    private volatile boolean isPingUnsent;

    /**
     * @param server a connection that is used only by this object, and is closed with it
     * @param wasUnreachable whether the server gave no answer at the diagnosis, so that even a refused login shows its return
     */
    FailedServerPing(ServerGateway server, Tasks tasks, boolean wasUnreachable) {
        this.wasUnreachable = wasUnreachable;
        this.server = server;
        this.tasks = tasks;
    }

    /**
     * Whether the server answers now. Normally returns within about 250 ms. The wait is extended for as long as
     * replies keep arriving, because a login to a distant server can take seconds.
     */
    public boolean isReachable() {
        CompletableFuture<Boolean> pendingPing = currentPing();
        Duration wait = remainingInitialWait();
        do {
            if (wait.toMillis() > 0) {
                tasks.waitFor(pendingPing, wait);
            }
            wait = isPingUnsent
                    ? INITIAL_WAIT
                    : server.replyWaitTime().map(REPLY_TIMEOUT::minus).orElseGet(this::remainingInitialWait);
        } while (!pendingPing.isDone() && wait.toMillis() > 0);
        return pendingPing.getNow(false);
    }

    /** As {@link #isReachable()}, but waits only until the ping is this old. The ping stays in flight. */
    public boolean answersWithin(Duration limit) {
        CompletableFuture<Boolean> pendingPing = currentPing();
        Duration wait = isPingUnsent ? limit : limit.minusNanos(tasks.nanoTime() - sentNanos);
        if (wait.toMillis() > 0) {
            tasks.waitFor(pendingPing, wait);
        }
        return pendingPing.getNow(false);
    }

    /**
     * Starts a ping unless one is in flight, and returns at once. The timeout runs from now, so a later call of
     * {@code isReachable} waits less or not at all.
     */
    public void start() {
        var _ = currentPing();
    }

    private synchronized CompletableFuture<Boolean> currentPing() {
        if (ping.isDone()) {
            sentNanos = tasks.nanoTime();
            isPingUnsent = true;
            try {
                ping = tasks.fork(this::sendPing);
            } catch (RejectedExecutionException shuttingDown) {
                ping = CompletableFuture.completedFuture(false);
            }
        }
        return ping;
    }

    private boolean sendPing() {
        sentNanos = tasks.nanoTime();
        isPingUnsent = false;
        try {
            server.ping(PING_TIMEOUT);
            return true;
        } catch (ServerException e) {
            ProbeFailure.Kind kind = e.failure().kind();
            return wasUnreachable
                    && (kind == ProbeFailure.Kind.TOO_MANY_CONNECTIONS || kind == ProbeFailure.Kind.ACCESS_DENIED);
        }
    }

    private Duration remainingInitialWait() {
        return INITIAL_WAIT.minusNanos(tasks.nanoTime() - sentNanos);
    }

    @Override
    public void close() {
        server.close();
    }
}
