package io.quorate.consensus.log.peer;

import io.quorate.consensus.log.NodeClusterStatus;
import io.quorate.model.nodes.PeerNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The {@link PeerChannel} for nodes that share a backend. It only lists the nodes, because they exchange no messages.
 * Nodes with the same name appear once.
 */
public record BackendPeers(String self, Supplier<NodeClusterStatus> status) implements PeerChannel {

    @Override
    public List<PeerNode> nodes() {
        Map<String, Boolean> isActiveByNodeId = new TreeMap<>(Map.of(self, true));
        status.get()
                .members()
                .forEach(member -> isActiveByNodeId.merge(member.id(), member.active(), Boolean::logicalOr));
        return isActiveByNodeId.entrySet().stream()
                .map(node -> PeerNode.voter(node.getKey(), Optional.empty(), node.getValue()))
                .toList();
    }

    @Override
    public CompletionStage<byte[]> ask(String node, String topic, byte[] request, Duration timeout) {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException("nodes that share a backend cannot send messages to each other"));
    }

    @Override
    public void registerHandler(String topic, PeerChannel.Handler handler) {
        // No request can arrive.
    }
}
