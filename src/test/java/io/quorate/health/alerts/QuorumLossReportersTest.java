package io.quorate.health.alerts;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.log.peer.PeerChannel;
import io.quorate.health.alerts.QuorumLossReporters.Stance;
import io.quorate.model.nodes.PeerNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuorumLossReportersTest {

    private final Map<String, PeerChannel.Handler> handlers = new HashMap<>();

    @ParameterizedTest
    @CsvSource({"a, WILLING, true", "c, WILLING, false", "c, COVERED, true", "a, UNABLE, false"})
    void nodeBLeavesTheReportToAPeerThatCoversItOrHasALowerId(String peer, Stance peerStance, boolean isLeftToPeer) {
        var _ = new QuorumLossReporters(new Channel(peer, handlers), () -> peerStance);
        QuorumLossReporters b = new QuorumLossReporters(new Channel("b", handlers), () -> Stance.WILLING);

        assertThat(b.leavesReportToPeer(false)).as("before any answer").isTrue();
        assertThat(b.leavesReportToPeer(false)).isEqualTo(isLeftToPeer);

        handlers.remove(peer);
        b.leavesReportToPeer(false);
        assertThat(b.leavesReportToPeer(false)).as("once the peer is down").isFalse();
    }

    private record Channel(String self, Map<String, PeerChannel.Handler> handlers) implements PeerChannel {
        @Override
        public List<PeerNode> nodes() {
            return Stream.of("a", "b", "c", "d", "e")
                    .map(id -> PeerNode.voter(id, Optional.empty(), false))
                    .toList();
        }

        @Override
        public CompletionStage<byte[]> ask(String node, String topic, byte[] request, Duration timeout) {
            PeerChannel.Handler handler = handlers.get(node);
            return handler == null ? CompletableFuture.failedFuture(new TimeoutException()) : handler.answer(request);
        }

        @Override
        public void registerHandler(String topic, PeerChannel.Handler handler) {
            handlers.put(self, handler);
        }
    }
}
