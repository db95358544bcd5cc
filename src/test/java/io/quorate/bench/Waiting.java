package io.quorate.bench;

import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.model.Member;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for the preconditions of a measurement. */
final class Waiting {

    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    private Waiting() {}

    /** Polls until the condition holds. */
    static void until(String description, BooleanSupplier condition) throws TimeoutException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                throw new TimeoutException("timed out after " + TIMEOUT.toSeconds() + " s waiting for: " + description);
            }
            pause(POLL_INTERVAL);
        }
    }

    /** Polls ten times a second, and returns whether the condition held within the limit. */
    static boolean isMetWithin(Duration limit, BooleanSupplier condition) {
        long deadline = System.nanoTime() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                return false;
            }
            pause(Duration.ofMillis(100));
        }
        return true;
    }

    /**
     * Waits until the node sees a cluster in which all servers are reachable and the given number of replicas
     * replicate.
     */
    static void untilDiscovered(ReadModel readModel, int replicas) throws TimeoutException {
        until(
                "discovery",
                () -> readModel.view().clusters().stream()
                        .anyMatch(cluster -> cluster.size() == replicas + 1
                                && cluster.topology().members().stream().allMatch(Member::isLastCheckValid)
                                && cluster.topology().members().stream()
                                                .filter(Member::isReplicating)
                                                .count()
                                        == replicas));
    }

    static void pause(Duration duration) {
        long deadlineNanos = System.nanoTime() + duration.toNanos();
        for (long remainingNanos = duration.toNanos();
                remainingNanos > 0;
                remainingNanos = deadlineNanos - System.nanoTime()) {
            LockSupport.parkNanos(remainingNanos);
        }
    }
}
