package io.quorate.app.command;

import io.quorate.app.node.Node;
import io.quorate.app.process.ProcessClock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves the clock of the process between two runs of its node, when no instant of the former time is in use. */
final class ClockAlignment {

    private static final Logger LOG = LoggerFactory.getLogger(ClockAlignment.class);

    private ClockAlignment() {}

    /** Waits until the node has ended. Returns true if it ended for a move of the clock, and must be started again. */
    static boolean awaitRestart(Node node) {
        CompletableFuture<Duration> shift = new CompletableFuture<>();
        ProcessClock.onShiftRequest(by -> {
            if (shift.complete(by)) {
                LOG.warn(
                        "This node counts time {} s {} the majority of the nodes, so it would misjudge downtimes and recovery"
                                + " blocks. It restarts within this process with their time. Synchronize the host's clock"
                                + " before Quorate starts.",
                        by.abs().toSeconds(),
                        by.isNegative() ? "ahead of" : "behind");
                new Thread(node::close, "clock-alignment").start();
            }
        });
        if (node.awaitEnd().isPresent() || !shift.isDone()) {
            return false;
        }
        ProcessClock.get().shift(shift.join());
        return true;
    }
}
