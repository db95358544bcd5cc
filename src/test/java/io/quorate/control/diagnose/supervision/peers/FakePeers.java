package io.quorate.control.diagnose.supervision.peers;

import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.log.peer.PeerChannel;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.Topologies;
import io.quorate.model.nodes.PeerNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;

/** Three nodes that call each other directly, with clocks an hour apart. Node 0 is the leader. */
final class FakePeers {

    final List<FakeNode> nodes = new ArrayList<>();
    final List<String> auditEvents = new ArrayList<>();
    Duration replyDelay = Duration.ZERO;
    long epoch = 1;
    private Instant now = Topologies.NOW;

    FakePeers() {
        this(/* cooperates= */ true);
    }

    /** @param cooperates whether the nodes vote and share their probes */
    FakePeers(boolean cooperates) {
        PeerSettings settings = new PeerSettings(
                cooperates ? PeerSettings.votableCodes() : Set.of(),
                Duration.ofSeconds(10),
                Duration.ofMillis(400),
                /* sharesProbes= */ cooperates,
                2,
                1,
                Map.of());
        for (int i = 0; i < 3; i++) {
            nodes.add(new FakeNode(i, settings));
        }
        advanceSeconds(2);
    }

    void advanceSeconds(int seconds) {
        Instant end = now.plusSeconds(seconds);
        while (now.isBefore(end)) {
            now = now.plus(Peers.TICK_INTERVAL);
            nodes.stream().filter(node -> node.isUp).forEach(node -> node.peers.tick());
        }
    }

    final class FakeNode implements PeerChannel, Peers.Host {
        final Peers peers;
        final List<Observation> receivedResults = new ArrayList<>();
        CompletableFuture<Observation> probeResult = new CompletableFuture<>();
        boolean isUp = true;
        boolean hasRunningWork;
        boolean isReachable = true;
        int leadershipTransferCount;
        int requestedProbeCount;
        Duration clockSkew;
        Optional<Duration> clockCorrection = Optional.empty();
        private final int number;
        private final Map<String, PeerChannel.Handler> handlers = new HashMap<>();

        FakeNode(int number, PeerSettings settings) {
            this.number = number;
            this.clockSkew = Duration.ofHours(number);
            peers = new Peers(
                    this, this, () -> settings, (type, key, actor, message) -> auditEvents.add(type), this::time);
            peers.registerHandlers();
        }

        Instant time() {
            return now.plus(clockSkew);
        }

        @Override
        public String self() {
            return Integer.toString(number);
        }

        @Override
        public List<PeerNode> nodes() {
            return nodes.stream()
                    .map(node -> new PeerNode(
                            node.self(),
                            Optional.of("dc" + node.self()),
                            /* isVoter= */ true,
                            node.isUp,
                            Optional.of("up"),
                            Optional.of(node.isReachable),
                            Optional.empty()))
                    .toList();
        }

        @Override
        public CompletionStage<byte[]> ask(String node, String topic, byte[] request, Duration timeout) {
            FakeNode target = nodes.get(Integer.parseInt(node));
            if (!target.isUp) {
                return CompletableFuture.failedFuture(new TimeoutException());
            }
            CompletionStage<byte[]> reply =
                    Objects.requireNonNull(target.handlers.get(topic)).answer(request);
            now = now.plus(replyDelay);
            return reply;
        }

        @Override
        public void registerHandler(String topic, PeerChannel.Handler handler) {
            handlers.put(topic, handler);
        }

        @Override
        public Leadership leadership() {
            return new Leadership(number == 0, epoch, Optional.of("0"));
        }

        @Override
        public CompletionStage<Observation> probeServer(InstanceKey server) {
            requestedProbeCount++;
            return probeResult;
        }

        @Override
        public void acceptPeerResult(Observation result) {
            receivedResults.add(result);
        }

        @Override
        public void shiftClock(Duration offset) {
            clockCorrection = Optional.of(offset);
        }

        @Override
        public boolean hasRunningWork() {
            return hasRunningWork;
        }

        @Override
        public boolean yieldLeadership() {
            leadershipTransferCount++;
            return true;
        }
    }
}
