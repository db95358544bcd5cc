package io.quorate.consensus.raft.actor;

import akka.actor.DeadLetter;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.quorate.consensus.raft.actor.transport.ArteryTransport;
import io.quorate.consensus.raft.actor.transport.Payload;
import io.quorate.consensus.raft.actor.transport.RaftTransport;
import io.quorate.consensus.raft.actor.transport.WireMessage;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.demo.sandbox.FreePort;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/**
 * A restarted node listens before its actors exist, and its peers send to it immediately. A minute later, Akka's
 * actor-ref compression can give the peers a compression ID that still refers to the missing actor. The node would then
 * lose all messages from those peers.
 */
class EarlyMessagesTest {

    /** How often Akka advertises compression tables when compression is enabled. The default is one minute. */
    private static final Duration ADVERTISEMENT_INTERVAL = Duration.ofMillis(50);

    private static final Duration OBSERVATION_PERIOD = ADVERTISEMENT_INTERVAL.multipliedBy(20);

    /** Tells a system's guardian actor to start the transport. */
    private record StartTransport(CompletableFuture<RaftTransport> transport) {}

    private final AtomicLong sentCount = new AtomicLong();
    private final AtomicLong deadLetterCount = new AtomicLong();
    private final AtomicLong receivedCount = new AtomicLong();

    @Test
    void messagesSentBeforeTheTransportStartsDoNotBreakLaterDelivery() {
        RaftNodeSettings senderSettings = settings();
        RaftNodeSettings receiverSettings = settings();
        ActorSystem<StartTransport> senderSystem = system(senderSettings);
        ActorSystem<StartTransport> receiverSystem = system(receiverSettings);
        try {
            RaftTransport senderTransport = startTransport(senderSystem);
            countDeadLetters(receiverSystem);
            InProcessNodes.waitUntil("a message arrives before the transport has started", () -> {
                senderTransport.send(receiverSettings.address(), message(senderSettings));
                return deadLetterCount.get() > 0;
            });
            startTransport(receiverSystem).setReceiver(message -> receivedCount.incrementAndGet());
            long deadlineNanos = System.nanoTime() + OBSERVATION_PERIOD.toNanos();
            while (System.nanoTime() - deadlineNanos < 0) {
                long previousCount = receivedCount.get();
                InProcessNodes.waitUntil("the next message is received", () -> {
                    senderTransport.send(receiverSettings.address(), message(senderSettings));
                    return receivedCount.get() > previousCount;
                });
            }
        } finally {
            senderSystem.terminate();
            receiverSystem.terminate();
            InProcessNodes.awaitResult(senderSystem.getWhenTerminated());
            InProcessNodes.awaitResult(receiverSystem.getWhenTerminated());
        }
    }

    private static RaftNodeSettings settings() {
        return RaftNodeSettingsFixtures.defaults("127.0.0.1", FreePort.allocate(), List.of());
    }

    private static ActorSystem<StartTransport> system(RaftNodeSettings settings) {
        var config = ConfigFactory.parseMap(Map.of(
                        "akka.remote.artery.advanced.compression.actor-refs.advertisement-interval",
                                ADVERTISEMENT_INTERVAL,
                        "akka.remote.artery.advanced.compression.manifests.advertisement-interval",
                                ADVERTISEMENT_INTERVAL))
                .withFallback(AkkaSettings.of(settings))
                .withFallback(ConfigFactory.load());
        return ActorSystem.create(
                Behaviors.receive((context, command) -> {
                    context.spawn(
                            Behaviors.setup(raftContext -> {
                                command.transport().complete(ArteryTransport.start(raftContext));
                                return Behaviors.empty();
                            }),
                            RaftNode.NAME);
                    return Behaviors.same();
                }),
                AkkaSettings.SYSTEM,
                config);
    }

    private static RaftTransport startTransport(ActorSystem<StartTransport> system) {
        CompletableFuture<RaftTransport> transport = new CompletableFuture<>();
        system.tell(new StartTransport(transport));
        return InProcessNodes.awaitResult(transport);
    }

    private void countDeadLetters(ActorSystem<?> system) {
        ActorRef<DeadLetter> counter = system.systemActorOf(
                Behaviors.receiveMessage(letter -> {
                    if (letter.message() instanceof WireMessage) {
                        deadLetterCount.incrementAndGet();
                    }
                    return Behaviors.same();
                }),
                "dead-letter-counter",
                Props.empty());
        system.eventStream().tell(new EventStream.Subscribe<>(DeadLetter.class, counter));
    }

    private WireMessage message(RaftNodeSettings from) {
        return new WireMessage(
                new WireMessage.Header(
                        Optional.empty(),
                        from.node(),
                        new Incarnation(new UUID(1, 2)),
                        from.address(),
                        Optional.empty(),
                        1,
                        sentCount.incrementAndGet(),
                        System.nanoTime()),
                new Payload.ProposalRefused("none", "arbitrary test message"));
    }
}
