package io.quorate.consensus.raft.actor.transport;

import akka.actor.ActorIdentity;
import akka.actor.ActorRef;
import akka.actor.Address;
import akka.actor.ExtendedActorSystem;
import akka.actor.Identify;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.event.Logging;
import akka.remote.artery.QuarantinedEvent;
import akka.remote.artery.ThisActorSystemQuarantinedEvent;
import io.quorate.consensus.raft.actor.transport.LinkMonitor.Action;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pings every address that Raft sends to, and repairs two faults that Akka's Artery transport does not repair: a
 * connection stuck in TCP retransmission, and a quarantine, in which Artery refuses to talk to a peer until the peer
 * restarts. The pings are Akka's {@link Identify}, which nodes of every version answer.
 */
final class LinkRepair {

    private static final Logger LOG = LoggerFactory.getLogger(LinkRepair.class);

    private static final Duration TICK = Duration.ofSeconds(1);

    /**
     * Raft sends a hello message to every member every five seconds, so an address that is unused for this long belongs
     * to no member.
     */
    private static final int FORGET_AFTER_TICKS = 60;

    /**
     * How long a quarantine notice from a peer stays valid. A peer that lifts the quarantine stops
     * sending notices at once, so only a recent notice shows that the quarantine persists.
     */
    private static final int QUARANTINE_NOTICE_TTL_TICKS = 2;

    /** Artery uses the control connection for messages to this path. */
    private static final String CONTROL_PATH = "/system/cluster/heartbeatReceiver";

    private static final String MESSAGE_PATH = "/system";
    private static final String CLUSTER_DAEMON = "/system/cluster/core/daemon";

    /**
     * A ping's ID consists of a prefix, a space and the peer's address. Pings on the control connection use this
     * prefix. For pings on the message connection, the prefix is the number of bytes sent before the ping.
     */
    private static final String CONTROL_PING_PREFIX = "control";

    private enum Tick {
        INSTANCE
    }

    private final class Link {
        private final Destination destination;
        private final LinkMonitor monitor = new LinkMonitor(timeoutTicks);
        private final ActorRef messagePingTarget;
        private final ActorRef controlPingTarget;
        private long lastUsedAtTick = ticks;
        private long quarantineNoticeUntilTick;

        Link(Destination destination) {
            this.destination = destination;
            this.messagePingTarget = system.provider().resolveActorRef(destination.address() + MESSAGE_PATH);
            this.controlPingTarget = system.provider().resolveActorRef(destination.address() + CONTROL_PATH);
        }
    }

    private final ExtendedActorSystem system;
    private final ActorRef self;
    private final ArteryInternals artery;
    private final ConcurrentMap<String, Destination> destinations;
    private final int timeoutTicks;
    private final Map<String, Link> links = new HashMap<>();
    private final AddressMismatches mismatches = new AddressMismatches();
    private long ticks;

    private LinkRepair(
            ActorContext<Object> context, ArteryInternals artery, ConcurrentMap<String, Destination> destinations) {
        this.system = (ExtendedActorSystem) context.getSystem().classicSystem();
        this.self = Adapter.toClassic(context.getSelf());
        this.artery = artery;
        this.destinations = destinations;
        this.timeoutTicks = (int) system.settings()
                .config()
                .getDuration("quorate.raft-ping-timeout")
                .dividedBy(TICK);
    }

    /** @param destinations by {@code host:port}; the transport adds them and this actor removes the unused ones */
    static Behavior<Object> create(ArteryInternals artery, ConcurrentMap<String, Destination> destinations) {
        Behavior<Object> behavior = Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            timers.startTimerWithFixedDelay(Tick.INSTANCE, TICK);
            LinkRepair repair = new LinkRepair(context, artery, destinations);
            repair.subscribe();
            return Behaviors.receiveMessage(message -> {
                repair.receive(message);
                return Behaviors.same();
            });
        }));
        return Behaviors.supervise(behavior).onFailure(SupervisorStrategy.resume());
    }

    private void subscribe() {
        system.getEventStream().subscribe(self, QuarantinedEvent.class);
        system.getEventStream().subscribe(self, ThisActorSystemQuarantinedEvent.class);
        system.getEventStream().subscribe(self, Logging.Warning.class);
        findActors(CLUSTER_DAEMON);
    }

    private void findActors(String path) {
        system.actorSelection(path).tell(new Identify(path), self);
    }

    private void receive(Object message) {
        if (message instanceof Tick) {
            onTick();
        } else if (message instanceof ActorIdentity reply && CLUSTER_DAEMON.equals(reply.correlationId())) {
            // Hide quarantine events from Akka Cluster, which would otherwise mark a quarantined member as unreachable
            // until that member restarts.
            reply.getActorRef()
                    .ifPresent(daemon -> system.getEventStream().unsubscribe(daemon, QuarantinedEvent.class));
        } else if (message instanceof ActorIdentity reply
                && ArteryInternals.TCP_CONNECTIONS.equals(reply.correlationId())) {
            reply.getActorRef().ifPresent(artery::enableKeepAlive);
        } else if (message instanceof ActorIdentity reply) {
            // When a reconnect discards a ping, this node's dead letter actor answers it. That reply has no actor
            // reference and must not count.
            reply.getActorRef().ifPresent(responder -> onReply(String.valueOf(reply.correlationId())));
        } else if (message instanceof QuarantinedEvent event) {
            Address peer = event.uniqueAddress().address();
            artery.liftQuarantine(peer);
            LOG.info("Lifted the quarantine of {}; no restart is needed", peer.hostPort());
        } else if (message instanceof ThisActorSystemQuarantinedEvent notice) {
            linkTo(notice.remoteAddress().address())
                    .ifPresent(link -> link.quarantineNoticeUntilTick = ticks + QUARANTINE_NOTICE_TTL_TICKS);
        } else if (message instanceof Logging.Warning warning) {
            mismatches.explain(String.valueOf(warning.message())).ifPresent(text -> LOG.warn("{}", text));
        }
    }

    private Optional<Link> linkTo(Address peer) {
        return links.values().stream()
                .filter(link -> link.destination.address().equals(peer))
                .findFirst();
    }

    private void onReply(String id) {
        String[] parts = id.split(" ", 2);
        Link link = links.get(parts[parts.length - 1]);
        if (link == null) {
            return;
        }
        if (parts[0].equals(CONTROL_PING_PREFIX)) {
            link.monitor.onControlReply();
        } else {
            link.monitor.onMessageReply(Long.parseLong(parts[0]));
        }
        link.destination.recordReply(System.nanoTime());
    }

    private void onTick() {
        ticks++;
        destinations.forEach((address, destination) -> {
            if (destination.address().hasGlobalScope()) {
                check(address, links.computeIfAbsent(address, _ -> new Link(destination)));
            }
        });
    }

    private void check(String address, Link link) {
        if (link.destination.getAndClearUsed()) {
            link.lastUsedAtTick = ticks;
        } else if (ticks - link.lastUsedAtTick > FORGET_AFTER_TICKS) {
            destinations.remove(address);
            links.remove(address);
            return;
        }
        Address peer = link.destination.address();
        // Akka Cluster also quarantines each member that it removes, even one that is alive. It publishes no
        // QuarantinedEvent for that, so check on every tick.
        artery.liftQuarantine(peer);
        boolean hadReplied = link.monitor.hasReplied();
        long sentBytes = link.destination.sentBytes();
        Set<Action> actions = link.monitor.tick(sentBytes);
        if (actions.contains(Action.RESET_MESSAGE_CONNECTION)) {
            // Also without an earlier reply: the peer may have connected to this node just before a partition.
            findActors(ArteryInternals.TCP_CONNECTIONS);
        }
        if (!artery.hasCompletedHandshake(peer)) {
            // Do not reconnect before the first handshake, because a node that is starting may be slow to read. Artery
            // itself abandons a first handshake after 20 s.
            actions.removeAll(Set.of(Action.RESET_MESSAGE_CONNECTION, Action.RESET_CONTROL_CONNECTION));
        }
        if (actions.contains(Action.RESET_MESSAGE_CONNECTION) && ticks <= link.quarantineNoticeUntilTick) {
            LOG.warn("The node at {} keeps this node in quarantine; reconnecting to all nodes with a new UID", address);
            artery.restartWithNewUid();
            return;
        }
        if (actions.contains(Action.RESET_MESSAGE_CONNECTION) && hadReplied) {
            LOG.info("No reply from the node at {} for {} s; reconnecting", address, timeoutTicks);
        }
        for (Action action : actions) {
            switch (action) {
                case PING_MESSAGE_CONNECTION ->
                    link.messagePingTarget.tell(new Identify(sentBytes + " " + address), self);
                case PING_CONTROL_CONNECTION ->
                    link.controlPingTarget.tell(new Identify(CONTROL_PING_PREFIX + " " + address), self);
                case RESET_MESSAGE_CONNECTION -> artery.resetMessageConnection(peer);
                case RESET_CONTROL_CONNECTION -> artery.resetControlConnection(peer);
            }
        }
    }
}
