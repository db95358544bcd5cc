package io.quorate.health.alerts;

import io.quorate.consensus.log.peer.PeerChannel;
import io.quorate.model.nodes.PeerNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Lets the nodes that have no leader, but can still reach each other, agree on one node that reports this. Call from
 * one thread.
 */
final class QuorumLossReporters {

    private static final String TOPIC = "alerts";
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** A node's reply. The code is sent between nodes, so it must not change. */
    enum Stance {
        /** The node is starting, has no receivers, or cannot deliver to them. */
        UNABLE(0),
        /** The node has no leader, and will report that unless another node does. */
        WILLING(1),
        /** The node has reported the loss of quorum, or it has a leader and so there is a quorum. */
        COVERED(2);

        private final int code;

        Stance(int code) {
            this.code = code;
        }
    }

    private final PeerChannel channel;
    private CompletableFuture<Boolean> round = CompletableFuture.completedFuture(true);
    private boolean isLeftToPeer = true;

    QuorumLossReporters(PeerChannel channel, Supplier<Stance> ownStance) {
        this.channel = channel;
        channel.registerHandler(
                TOPIC, request -> CompletableFuture.completedFuture(new byte[] {(byte) ownStance.get().code}));
    }

    /**
     * Whether this node should leave the report to another node. Asks the other nodes in the background, and returns
     * true until their first answers are in.
     */
    boolean leavesReportToPeer(boolean hasLeader) {
        if (hasLeader) {
            round = CompletableFuture.completedFuture(true);
            isLeftToPeer = true;
            return false;
        }
        if (round.isDone()) {
            isLeftToPeer = round.join();
            round = askPeers();
        }
        return isLeftToPeer;
    }

    private CompletableFuture<Boolean> askPeers() {
        List<CompletableFuture<Boolean>> answers = channel.nodes().stream()
                .map(PeerNode::id)
                .filter(node -> !node.equals(channel.self()))
                .map(node -> channel.ask(node, TOPIC, new byte[0], TIMEOUT)
                        .thenApply(reply -> takesPrecedence(node, reply[0]))
                        .exceptionally(unreachable -> false)
                        .toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> answers.stream().anyMatch(CompletableFuture::join));
    }

    private boolean takesPrecedence(String node, int stanceCode) {
        return stanceCode == Stance.COVERED.code
                || (stanceCode == Stance.WILLING.code && node.compareTo(channel.self()) < 0);
    }
}
