package io.quorate.app.command;

import io.quorate.app.node.Node;
import io.quorate.app.process.ProcessClock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Aligns this node's clock with the other nodes by stopping the node, shifting the process clock, and letting the
 * caller start the node again. The node must be stopped first, so that no timestamp from before the shift is still in
 * use.
 */
final class ClockAlignment {

    private static final Logger LOG = LoggerFactory.getLogger(ClockAlignment.class);

    /**
     * How long the node may still take to stop after {@link Node#close} has returned. After that, the process exits.
     */
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(1);

    private ClockAlignment() {}

    /** Waits until the node has stopped. Returns true if it stopped for a clock shift and must be restarted. */
    static boolean awaitStopThenShiftClockIfRequested(Node node) {
        CompletableFuture<Duration> requestedShift = new CompletableFuture<>();
        CompletableFuture<Boolean> nodeStopped = new CompletableFuture<>();
        ProcessClock.onShiftRequest(offset -> {
            if (requestedShift.complete(offset)) {
                LOG.warn(
                        "This node's clock is {} s {} the majority of the nodes, so it would misjudge when downtimes and recovery"
                                + " block periods end. The node restarts within this process to adopt the majority's time. Synchronize the host's clock"
                                + " before Quorate starts.",
                        offset.abs().toSeconds(),
                        offset.isNegative() ? "ahead of" : "behind");
                new Thread(() -> stop(node, nodeStopped), "clock-alignment").start();
            }
        });
        boolean hasFailed = node.awaitTermination().isPresent();
        nodeStopped.complete(true);
        if (hasFailed || !requestedShift.isDone()) {
            return false;
        }
        ProcessClock.get().shift(requestedShift.join());
        return true;
    }

    private static void stop(Node node, CompletableFuture<Boolean> nodeStopped) {
        try {
            // Let the start-up finish first. A node that is stopped during start-up fails, and may leave its HTTP port
            // bound.
            node.awaitAddress();
        } catch (IllegalStateException e) {
            LOG.debug("The node has no TCP address: {}", e.getMessage());
        }
        node.close();
        if (!nodeStopped
                .completeOnTimeout(false, STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join()) {
            LOG.error("The node did not stop for the clock adjustment, so the process exits; start it again");
            Runtime.getRuntime().exit(1);
        }
    }
}
