package io.quorate.app.log;

import io.quorate.consensus.log.peer.PeerChannel;
import io.quorate.model.nodes.PeerNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Gives the warm-up's node a peer whose requests the node answers itself. A simulated failover thus runs both the
 * leader's and a follower's side of a vote.
 */
final class LoopbackPeers implements PeerChannel {

    private final String self;
    private final Map<String, Handler> handlers = new ConcurrentHashMap<>();

    LoopbackPeers(String self) {
        this.self = self;
    }

    @Override
    public String self() {
        return self;
    }

    @Override
    public List<PeerNode> nodes() {
        return Stream.of(self, self + "-peer")
                .map(id -> PeerNode.voter(id, Optional.empty(), /* isActive= */ true))
                .toList();
    }

    @Override
    public CompletionStage<byte[]> ask(String node, String topic, byte[] request, Duration timeout) {
        Handler handler = handlers.get(topic);
        return handler == null
                ? CompletableFuture.failedFuture(new IllegalArgumentException("unknown topic " + topic))
                : handler.answer(request);
    }

    @Override
    public void registerHandler(String topic, Handler handler) {
        handlers.put(topic, handler);
    }
}
