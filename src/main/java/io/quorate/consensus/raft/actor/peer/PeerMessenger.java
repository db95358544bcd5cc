package io.quorate.consensus.raft.actor.peer;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.quorate.consensus.raft.actor.transport.PeerLink;
import io.quorate.consensus.raft.core.log.Bytes;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests and replies between the members of one Raft cluster, over Akka Cluster's transport. Actors are addressed by
 * path, which works before a node has joined and while gossip cannot converge. Thread-safe.
 */
public final class PeerMessenger {

    private static final Logger LOG = LoggerFactory.getLogger(PeerMessenger.class);
    private static final String NAME = "peers";
    private static final Duration UNREACHABLE_AFTER = Duration.ofSeconds(5);
    private static final Duration UNREACHABLE_RETRY_INTERVAL = Duration.ofMillis(500);

    /**
     * The nodes that may exchange messages.
     *
     * @param addresses {@code host:port} by node ID
     */
    public record Directory(String clusterId, Map<String, String> addresses) {}

    private final ActorSystem<?> system;
    private final String self;
    private final Supplier<Directory> directory;
    private final Map<String, Function<byte[], CompletionStage<byte[]>>> handlers = new ConcurrentHashMap<>();
    private final Map<UUID, CompletableFuture<byte[]>> pendingReplies = new ConcurrentHashMap<>();
    private final Map<String, ActorRef<PeerMessage>> receivers = new ConcurrentHashMap<>();

    /** Flow control for each node, so that requests cannot fill the outbound queue that Raft also uses. */
    private final Map<String, PeerLink> links = new HashMap<>();

    private PeerMessenger(ActorSystem<?> system, String self, Supplier<Directory> directory) {
        this.system = system;
        this.self = self;
        this.directory = directory;
    }

    public static PeerMessenger start(ActorContext<?> guardian, String self, Supplier<Directory> directory) {
        PeerMessenger messenger = new PeerMessenger(guardian.getSystem(), self, directory);
        Behavior<PeerMessage> receiver = Behaviors.receiveMessage(message -> {
            messenger.receive(message);
            return Behaviors.same();
        });
        guardian.spawn(Behaviors.supervise(receiver).onFailure(SupervisorStrategy.resume()), NAME);
        return messenger;
    }

    public void registerHandler(String topic, Function<byte[], CompletionStage<byte[]>> handler) {
        handlers.put(topic, handler);
    }

    public CompletionStage<byte[]> ask(String node, String topic, byte[] request, Duration timeout) {
        Directory currentDirectory = directory.get();
        String address = currentDirectory.addresses().get(node);
        if (address == null || !tryAcquire(node)) {
            return CompletableFuture.failedFuture(new IllegalStateException("node " + node + " is not available"));
        }
        UUID id = UUID.randomUUID();
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        pendingReplies.put(id, reply);
        send(
                address,
                new PeerMessage(
                        currentDirectory.clusterId(),
                        self,
                        node,
                        id,
                        /* isReply= */ false,
                        topic,
                        Bytes.wrap(request)));
        return reply.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((body, failure) -> pendingReplies.remove(id));
    }

    private void receive(PeerMessage message) {
        Directory currentDirectory = directory.get();
        String address = currentDirectory.addresses().get(message.from());
        if (address == null
                || !message.clusterId().equals(currentDirectory.clusterId())
                || !message.to().equals(self)) {
            return;
        }
        onMessageReceived(message.from());
        if (message.isReply()) {
            Optional.ofNullable(pendingReplies.get(message.id()))
                    .ifPresent(reply -> reply.complete(message.body().toArray()));
        } else {
            handleRequest(message, address);
        }
    }

    private void handleRequest(PeerMessage request, String address) {
        Function<byte[], CompletionStage<byte[]>> handler = handlers.get(request.topic());
        if (handler == null) {
            return;
        }
        handler.apply(request.body().toArray()).whenComplete((body, failure) -> {
            if (failure == null) {
                send(
                        address,
                        new PeerMessage(
                                request.clusterId(),
                                self,
                                request.from(),
                                request.id(),
                                /* isReply= */ true,
                                request.topic(),
                                Bytes.wrap(body)));
            } else {
                LOG.debug("Failed to answer the {} request of {}", request.topic(), request.from(), failure);
            }
        });
    }

    private void send(String address, PeerMessage message) {
        receivers
                .computeIfAbsent(
                        address,
                        to -> ActorRefResolver.get(system)
                                .resolveActorRef("akka://" + system.name() + "@" + to + "/user/" + NAME))
                .tell(message);
    }

    private synchronized boolean tryAcquire(String node) {
        return link(node).tryAcquire(System.nanoTime());
    }

    private synchronized void onMessageReceived(String node) {
        link(node).onMessageReceived(System.nanoTime());
    }

    private PeerLink link(String node) {
        return links.computeIfAbsent(
                node, id -> new PeerLink(UNREACHABLE_AFTER.toNanos(), UNREACHABLE_RETRY_INTERVAL.toNanos()));
    }
}
