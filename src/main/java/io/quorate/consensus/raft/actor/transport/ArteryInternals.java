package io.quorate.consensus.raft.actor.transport;

import akka.actor.ActorCell;
import akka.actor.ActorRef;
import akka.actor.ActorRefWithCell;
import akka.actor.Address;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import akka.io.TcpIncomingConnection;
import akka.remote.RemoteActorRefProvider;
import akka.remote.UniqueAddress;
import akka.remote.artery.Association;
import akka.remote.artery.AssociationState;
import akka.remote.artery.tcp.ArteryTcpTransport;
import akka.stream.SharedKillSwitch;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Method;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import jdk.net.ExtendedSocketOptions;
import scala.Option;
import scala.collection.immutable.Map;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Repairs connections of Akka's Artery transport in ways for which Artery has no public API. The code depends on the
 * internals of Akka 2.8.5. With a version that lacks them, the constructor fails and the node does not start.
 *
 * <p>A repair can lose messages in transit, as any broken connection can. It also voids Akka's delivery guarantee for
 * system messages, so no actor may watch or deploy an actor on another node.
 */
final class ArteryInternals {

    /** The path that selects the actors of all TCP connections, including HTTP connections. */
    static final String TCP_CONNECTIONS = "/system/IO-TCP/selectors/*/*";

    private static final int KEEPALIVE_SECONDS = 10;

    private final ArteryTcpTransport transport;
    private final VarHandle localAddress;
    private final VarHandle outboundStreams;
    private final Method setStopReason;

    ArteryInternals(ActorSystem<?> system) {
        RemoteActorRefProvider provider =
                (RemoteActorRefProvider) ((ExtendedActorSystem) system.classicSystem()).provider();
        transport = (ArteryTcpTransport) provider.transport();
        try {
            localAddress = field(akka.remote.artery.ArteryTransport.class, "_localAddress", UniqueAddress.class);
            outboundStreams = field(Association.class, "streamMatValues", AtomicReference.class);
            setStopReason =
                    Association.class.getDeclaredMethod("setStopReason", int.class, Association.StopSignal.class);
            setStopReason.setAccessible(true);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Quorate needs Akka 2.8.5; check the class path: " + e, e);
        }
    }

    private static VarHandle field(Class<?> owner, String name, Class<?> type) throws ReflectiveOperationException {
        return MethodHandles.privateLookupIn(owner, MethodHandles.lookup()).findVarHandle(owner, name, type);
    }

    /** Whether a handshake with any process at that address has succeeded. */
    boolean hasCompletedHandshake(Address peer) {
        return transport
                .association(peer)
                .associationState()
                .uniqueRemoteAddress()
                .isDefined();
    }

    /** Resets the message connection and discards its queue. The next message resolves the host name and connects. */
    void resetMessageConnection(Address peer) {
        stopStream(transport.association(peer), Association.OrdinaryQueueIndex());
    }

    /**
     * Resets the control connection without restarting its stream, because inbound handshakes can block while that
     * stream restarts.
     */
    void resetControlConnection(Address peer) {
        SharedKillSwitch connection =
                transport.association(peer).associationState().controlIdleKillSwitch();
        if (connection != null) {
            connection.abort(Association.OutboundStreamStopIdleSignal$.MODULE$);
        }
    }

    /**
     * Turns TCP keepalive on if the actor serves an inbound Artery connection. Artery never writes to those
     * connections, so without keepalive a connection that the peer abandoned during a partition would stay open
     * forever.
     */
    void enableKeepAlive(ActorRef connectionActor) {
        if (connectionActor instanceof ActorRefWithCell localActor
                && localActor.underlying() instanceof ActorCell cell
                && cell.actor() instanceof TcpIncomingConnection connection) {
            SocketChannel channel = connection.channel();
            if (transport
                    .bindAddress()
                    .address()
                    .port()
                    .contains(channel.socket().getLocalPort())) {
                setKeepAliveOptions(channel);
            }
        }
    }

    private static void setKeepAliveOptions(SocketChannel channel) {
        try {
            if (channel.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
                channel.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEPALIVE_SECONDS);
                channel.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, KEEPALIVE_SECONDS);
            }
            channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        } catch (IOException e) {
            // The connection has ended meanwhile.
        }
    }

    /**
     * Lets this node exchange messages again with a peer that it has quarantined. Returns whether a quarantine was
     * lifted.
     */
    boolean liftQuarantine(Address peer) {
        Association association = transport.association(peer);
        AssociationState quarantinedState = association.associationState();
        if (!quarantinedState.isQuarantined()) {
            return false;
        }
        AssociationState liftedState =
                AssociationState.apply().withControlIdleKillSwitch(quarantinedState.controlIdleKillSwitch());
        while (liftedState.incarnation() <= quarantinedState.incarnation()) {
            liftedState = liftedState.newIncarnation(
                    quarantinedState.uniqueRemoteAddress().get());
        }
        return association.swapState(quarantinedState, liftedState);
    }

    /**
     * Restarts all outbound streams under a new UID, so that peers that have quarantined this node accept it again. The
     * listening socket, the inbound connections and the Akka Cluster membership stay as they are.
     */
    void restartWithNewUid() {
        localAddress.setVolatile(
                transport,
                new UniqueAddress(
                        transport.defaultAddress(), ThreadLocalRandom.current().nextLong()));
        // Each stream writes the UID that it was started with into its messages.
        for (Address peer : CollectionConverters.asJava(transport.remoteAddresses())) {
            Association association = transport.association(peer);
            stopStream(association, Association.ControlQueueIndex());
            stopStream(association, Association.OrdinaryQueueIndex());
        }
    }

    /**
     * Stops an outbound stream. The stop reason is chosen so that Artery restarts the stream on its next use, without
     * logging a warning or quarantining the peer.
     */
    private void stopStream(Association association, int queueIndex) {
        @SuppressWarnings("unchecked")
        var streams =
                (AtomicReference<Map<Object, Association.OutboundStreamMatValues>>) outboundStreams.get(association);
        Option<Association.OutboundStreamMatValues> stream =
                Objects.requireNonNull(streams.get()).get(queueIndex);
        if (stream.isEmpty() || stream.get().streamKillSwitch() == null) {
            return;
        }
        var reason = Association.OutboundStreamStopQuarantinedSignal$.MODULE$;
        try {
            setStopReason.invoke(association, queueIndex, reason);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot reset the connection to " + association.remoteAddress(), e);
        }
        stream.get().streamKillSwitch().abort(reason);
    }
}
