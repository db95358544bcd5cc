package io.quorate.sim;

import io.quorate.consensus.log.peer.PeerChannel;
import io.quorate.model.nodes.PeerNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;

/** Carries the nodes' votes and status. A message arrives only if both nodes are connected to the Raft cluster. */
final class SimPeers {

    private static final Duration LATENCY = Duration.ofMillis(1);

    private final SimRaft raft;
    private final SortedMap<String, Channel> channels = new TreeMap<>();

    SimPeers(SimRaft raft) {
        this.raft = raft;
    }

    PeerChannel join(String node, SimTasks tasks) {
        Channel channel = new Channel(node, tasks);
        channels.put(node, channel);
        return channel;
    }

    private final class Channel implements PeerChannel {
        private final String self;
        private final SimTasks tasks;
        private final Map<String, Handler> handlers = new HashMap<>();

        Channel(String self, SimTasks tasks) {
            this.self = self;
            this.tasks = tasks;
        }

        @Override
        public String self() {
            return self;
        }

        @Override
        public List<PeerNode> nodes() {
            return channels.keySet().stream()
                    .map(node -> PeerNode.voter(node, Optional.empty(), raft.isConnected(node)))
                    .toList();
        }

        @Override
        public CompletionStage<byte[]> ask(String node, String topic, byte[] request, Duration timeout) {
            CompletableFuture<byte[]> reply = new CompletableFuture<>();
            Channel peer = channels.get(node);
            tasks.after(timeout, () -> {
                if (!reply.isDone()) {
                    reply.completeExceptionally(new TimeoutException());
                }
            });
            send(
                    peer,
                    () -> peer.handlers
                            .get(topic)
                            .answer(request)
                            .thenAccept(answer -> peer.send(this, () -> reply.complete(answer))));
            return reply;
        }

        private void send(Channel to, Runnable delivery) {
            if (raft.isConnected(self) && raft.isConnected(to.self)) {
                to.tasks.after(LATENCY, delivery);
            }
        }

        @Override
        public void registerHandler(String topic, Handler handler) {
            handlers.put(topic, handler);
        }
    }
}
