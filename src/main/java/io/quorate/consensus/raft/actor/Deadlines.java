package io.quorate.consensus.raft.actor;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Fails futures that are not completed in time. All futures have the same timeout, so it is enough to check the oldest
 * on each tick. This avoids waking a timer thread for each future. Thread-safe.
 */
final class Deadlines {

    private record PendingFuture(long deadlineNanos, CompletableFuture<?> answer) {}

    private final Duration timeout;
    private final Queue<PendingFuture> pendingFutures = new ConcurrentLinkedQueue<>();

    Deadlines(Duration timeout) {
        this.timeout = timeout;
    }

    void add(CompletableFuture<?> answer, long nowNanos) {
        pendingFutures.add(new PendingFuture(nowNanos + timeout.toNanos(), answer));
    }

    /** Must be called by one thread only. */
    void failExpired(long nowNanos) {
        PendingFuture oldest = pendingFutures.peek();
        while (oldest != null && (oldest.answer.isDone() || nowNanos - oldest.deadlineNanos >= 0)) {
            if (!oldest.answer.isDone()) {
                oldest.answer.completeExceptionally(
                        new OutcomeUnclear("no answer within " + timeout.toMillis() + " ms"));
            }
            pendingFutures.remove(oldest);
            oldest = pendingFutures.peek();
        }
    }

    /** Call when the node has stopped. */
    void failAll(String reason) {
        PendingFuture next = pendingFutures.poll();
        while (next != null) {
            next.answer.completeExceptionally(new OutcomeUnclear(reason));
            next = pendingFutures.poll();
        }
    }
}
