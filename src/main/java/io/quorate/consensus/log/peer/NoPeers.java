package io.quorate.consensus.log.peer;

import io.quorate.model.nodes.PeerNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The {@link PeerChannel} of a standalone node. */
public record NoPeers(String self) implements PeerChannel {
    @Override
    public List<PeerNode> nodes() {
        return List.of(PeerNode.voter(self, Optional.empty(), /* isActive= */ true));
    }

    @Override
    public CompletionStage<byte[]> ask(String node, String topic, byte[] request, Duration timeout) {
        return CompletableFuture.failedFuture(new IllegalArgumentException("unknown node " + node));
    }

    @Override
    public void registerHandler(String topic, PeerChannel.Handler handler) {
        // No request can arrive.
    }
}
