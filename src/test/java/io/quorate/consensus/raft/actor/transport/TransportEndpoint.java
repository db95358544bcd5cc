package io.quorate.consensus.raft.actor.transport;

import akka.actor.Address;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.remote.RemoteActorRefProvider;
import com.typesafe.config.ConfigFactory;
import io.quorate.consensus.raft.actor.AkkaSettings;
import io.quorate.consensus.raft.actor.RaftNode;
import io.quorate.consensus.raft.actor.RaftNodeSettings;
import io.quorate.consensus.raft.actor.RaftNodeSettingsFixtures;
import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.RequestId;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.demo.sandbox.FreePort;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import scala.Option;

/** The transport of a node, without Raft. Other nodes reach it through its {@link FaultyTcpProxy}. */
final class TransportEndpoint implements AutoCloseable {

    private static final AtomicLong SEQUENCE = new AtomicLong();

    final FaultyTcpProxy faultyTcpProxy;
    final ArteryTransport transport;
    private final ActorSystem<Void> system;
    private final Set<Long> receivedSequenceNumbers = ConcurrentHashMap.newKeySet();

    /** @param hasLinkRepair false to imitate an older release that has no {@link LinkRepair} */
    TransportEndpoint(boolean hasLinkRepair, UnaryOperator<RaftNodeSettings> customizer) throws IOException {
        int port = FreePort.allocate();
        faultyTcpProxy = new FaultyTcpProxy(port);
        RaftNodeSettings settings = customizer.apply(RaftNodeSettingsFixtures.withAkkaCluster(
                RaftNodeSettingsFixtures.defaults("127.0.0.1", port, List.of())));
        CompletableFuture<ArteryTransport> startedTransport = new CompletableFuture<>();
        Behavior<Void> raftBehavior = Behaviors.setup(context -> {
            ArteryTransport artery = ArteryTransport.start(context);
            if (!hasLinkRepair) {
                context.stop(
                        context.getChild(ArteryTransport.LINK_REPAIR_ACTOR_NAME).orElseThrow());
            }
            startedTransport.complete(artery);
            return Behaviors.empty();
        });
        system = ActorSystem.create(
                Behaviors.setup(context -> {
                    context.spawn(raftBehavior, RaftNode.NAME);
                    return Behaviors.empty();
                }),
                AkkaSettings.SYSTEM,
                ConfigFactory.parseMap(Map.of(
                                "akka.remote.artery.canonical.port",
                                faultyTcpProxy.port(),
                                "akka.remote.artery.advanced.handshake-timeout",
                                hasLinkRepair ? "5 s" : "20 s",
                                "akka.loglevel",
                                "WARNING",
                                "akka.coordinated-shutdown.run-by-actor-system-terminate",
                                "off"))
                        .withFallback(AkkaSettings.of(settings))
                        .withFallback(ConfigFactory.load()));
        transport = startedTransport.join();
        transport.setReceiver(
                message -> receivedSequenceNumbers.add(message.header().sequence()));
    }

    String address() {
        return "127.0.0.1:" + faultyTcpProxy.port();
    }

    Cluster cluster() {
        return Cluster.get(system.classicSystem());
    }

    /** Sends a message with a payload of the given size, and returns its sequence number. */
    long send(TransportEndpoint to, int payloadBytes) {
        long sequenceNumber = SEQUENCE.incrementAndGet();
        transport.send(
                to.address(),
                new WireMessage(
                        new WireMessage.Header(
                                Optional.empty(),
                                new NodeId(address()),
                                new Incarnation(UUID.randomUUID()),
                                address(),
                                Optional.empty(),
                                1,
                                sequenceNumber,
                                0),
                        new Payload.ForwardedProposal(new RequestId("request"), Bytes.wrap(new byte[payloadBytes]))));
        return sequenceNumber;
    }

    boolean hasReceived(long sequenceNumber) {
        return receivedSequenceNumbers.contains(sequenceNumber);
    }

    boolean hasReceivedAfter(long sequenceNumber) {
        return receivedSequenceNumbers.stream().anyMatch(receivedNumber -> receivedNumber > sequenceNumber);
    }

    /**
     * Quarantines the peer.
     *
     * @param harmless true to imitate Akka Cluster removing a member; false to imitate a failure of Artery's control
     * stream
     */
    void quarantine(TransportEndpoint peer, boolean harmless) {
        Address address = peer.cluster().selfAddress();
        var provider = (RemoteActorRefProvider) ((ExtendedActorSystem) system.classicSystem()).provider();
        var artery = (akka.remote.artery.ArteryTransport) provider.transport();
        long uid = artery.association(address)
                .associationState()
                .uniqueRemoteAddress()
                .get()
                .uid();
        artery.quarantine(address, Option.apply(uid), "quarantined by the test", harmless);
    }

    @Override
    public void close() throws IOException {
        system.terminate();
        faultyTcpProxy.close();
        system.getWhenTerminated().toCompletableFuture().join();
    }
}
