package io.quorate.control.act.recovery.run.control;

import io.quorate.base.concurrent.Tasks;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntSupplier;

/**
 * Spreads the starts of automatic recoveries in a large outage. Hundreds of recoveries that share a few cores would
 * exceed their timeouts, and mistake healthy servers for failed ones.
 *
 * <p>One task admits the waiting recoveries in order, with a short sleep before each. It runs on the recoveries'
 * executor, so it wakes up late while they use all the CPU time. A recovery that waits for a server or a hook delays no
 * other. Thread-safe.
 */
public final class RecoveryPacer {

    /** Up to this many recoveries run without any delay. */
    private static final int UNPACED_RECOVERIES = 16;

    private static final Duration PAUSE = Duration.ofMillis(5);

    /** An admitted recovery starts after a new vote. For this long, a few such recoveries hold up the queue. */
    private static final Duration VOTE_TIME = Duration.ofSeconds(1);

    private static final Duration ADMISSION_LIFETIME = Duration.ofMinutes(1);

    private final Tasks tasks;
    private final IntSupplier runningCount;
    private final Map<InstanceKey, Runnable> waiting = new LinkedHashMap<>();

    /** When it became the turn of each server whose recovery has not started yet. */
    private final Map<InstanceKey, Instant> admitted = new HashMap<>();

    RecoveryPacer(Tasks tasks, IntSupplier runningCount) {
        this.tasks = tasks;
        this.runningCount = runningCount;
    }

    /**
     * Whether the recovery of the server may start now. If not, it joins the queue.
     *
     * @param retry called on another thread when it is this server's turn; must not block
     */
    public synchronized boolean tryStart(InstanceKey failedServer, Runnable retry) {
        if (admitted.remove(failedServer) != null
                || (waiting.isEmpty() && runningCount.getAsInt() < UNPACED_RECOVERIES)) {
            return true;
        }
        enqueue(failedServer, retry);
        return false;
    }

    /** Joins the queue, however few recoveries are running. See {@link #tryStart}. */
    public synchronized void enqueue(InstanceKey failedServer, Runnable retry) {
        if (waiting.isEmpty()) {
            tasks.execute(this::admitAll);
        }
        waiting.putIfAbsent(failedServer, retry);
    }

    /** Whether the server has been admitted, and its recovery has not started yet. */
    public synchronized boolean hasTurn(InstanceKey failedServer) {
        return admitted.containsKey(failedServer);
    }

    /** Lets the queue move on, because the recovery cannot start now. */
    public synchronized void giveUpTurn(InstanceKey failedServer) {
        admitted.remove(failedServer);
    }

    public synchronized boolean isWaiting(InstanceKey failedServer) {
        return waiting.containsKey(failedServer);
    }

    private void admitAll() {
        do {
            tasks.sleep(PAUSE);
        } while (admitNext());
    }

    /** Returns whether more are waiting. */
    private synchronized boolean admitNext() {
        Instant now = tasks.instant();
        admitted.values().removeIf(now.minus(ADMISSION_LIFETIME)::isAfter);
        if (admitted.values().stream().filter(now.minus(VOTE_TIME)::isBefore).count() >= UNPACED_RECOVERIES) {
            return true;
        }
        InstanceKey next = waiting.keySet().iterator().next();
        admitted.put(next, now);
        Objects.requireNonNull(waiting.remove(next)).run();
        return !waiting.isEmpty();
    }
}
