package io.quorate.consensus.raft.actor.transport;

import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;

/**
 * Sends messages through Akka remoting. A peer is an address and an actor path, so the process at that address receives
 * the message whether or not it is in the Akka cluster. Host names are resolved on each connect. {@link LinkRepair}
 * replaces connections that stop working.
 */
public final class ArteryTransport implements RaftTransport {

    /** The name of the receiving actor. Its parent must be {@code /user/raft} on every node. */
    private static final String RECEIVER_NAME = "gate"; // Other nodes send to this name, so never change it.

    private static final String PATH = "/user/raft/" + RECEIVER_NAME;

    static final String LINK_REPAIR_ACTOR_NAME = "links";

    /** Holds the consumer of incoming messages. Messages are dropped until one is set. */
    private static final class Sink {
        private volatile Consumer<WireMessage> receiver = message -> {};
    }

    private final ActorRefResolver resolver;
    private final String systemName;
    private final ConcurrentMap<String, Destination> peers = new ConcurrentHashMap<>();
    private final Sink sink;

    private ArteryTransport(ActorSystem<?> system, Sink sink) {
        this.resolver = ActorRefResolver.get(system);
        this.systemName = system.name();
        this.sink = sink;
    }

    /** Starts the receiving actor and the {@link LinkRepair} as children of the calling actor. */
    public static ArteryTransport start(ActorContext<?> context) {
        Sink sink = new Sink();
        context.spawn(receiverActor(sink), RECEIVER_NAME, DispatcherSelector.fromConfig("quorate.raft-replica"));
        ArteryTransport transport = new ArteryTransport(context.getSystem(), sink);
        context.spawn(
                LinkRepair.create(new ArteryInternals(context.getSystem()), transport.peers), LINK_REPAIR_ACTOR_NAME);
        return transport;
    }

    private static Behavior<WireMessage> receiverActor(Sink sink) {
        return Behaviors.receiveMessage(message -> {
            sink.receiver.accept(message);
            return Behaviors.same();
        });
    }

    @Override
    public void send(String address, WireMessage message) {
        peers.computeIfAbsent(address, this::resolve).send(message);
    }

    @Override
    public OptionalLong lastReplyAtNanos(String address) {
        Destination peer = peers.get(address);
        return peer == null ? OptionalLong.empty() : peer.lastReplyAtNanos();
    }

    private Destination resolve(String address) {
        return new Destination(resolver.resolveActorRef("akka://" + systemName + "@" + address + PATH));
    }

    @Override
    public void setReceiver(Consumer<WireMessage> receiver) {
        sink.receiver = receiver;
    }
}
