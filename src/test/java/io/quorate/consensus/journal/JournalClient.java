package io.quorate.consensus.journal;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.persistence.AtomicWrite;
import akka.persistence.DeleteMessagesFailure;
import akka.persistence.DeleteMessagesSuccess;
import akka.persistence.JournalProtocol;
import akka.persistence.Persistence;
import akka.persistence.PersistentEnvelope;
import akka.persistence.PersistentRepr;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import scala.jdk.javaapi.CollectionConverters;

/** Sends a journal the same protocol messages that a persistent actor would send. */
final class JournalClient {

    static final Duration TIMEOUT = Duration.ofSeconds(30);
    static final String WRITER_UUID = "11111111-2222-3333-4444-555555555555";

    /** The result of a replay: the events in order, and either the highest sequence number or the failure message. */
    record Replay(List<PersistentRepr> events, long highestSequenceNr, String failure) {
        List<Object> payloads() {
            return events.stream().map(PersistentRepr::payload).toList();
        }
    }

    private final ActorSystem system;
    private final ActorRef journal;

    JournalClient(ActorSystem system) {
        this(system, "quorate.journal");
    }

    JournalClient(ActorSystem system, String plugin) {
        this.system = system;
        this.journal = Persistence.get(system).journalFor(plugin, ConfigFactory.empty());
    }

    static PersistentRepr event(String persistenceId, long sequenceNr, Object payload) {
        return PersistentRepr.apply(payload, sequenceNr, persistenceId, "", false, ActorRef.noSender(), WRITER_UUID)
                .withTimestamp(1000 + sequenceNr);
    }

    static AtomicWrite atomicWrite(PersistentRepr... events) {
        return AtomicWrite.apply(
                CollectionConverters.asScala(Stream.of(events).toList()).toSeq());
    }

    /**
     * Sends one atomic write per event. Returns the replies as text: {@code ok 7}, {@code rejected 7: …} or
     * {@code failed 7: …}.
     */
    List<String> write(String persistenceId, long firstSequenceNr, Object... payloads) {
        return write(IntStream.range(0, payloads.length)
                .mapToObj(i -> atomicWrite(event(persistenceId, firstSequenceNr + i, payloads[i])))
                .toList());
    }

    List<String> write(List<AtomicWrite> writes) {
        TestKit probe = send(writes);
        return receiveReplies(probe, writes.stream().mapToInt(AtomicWrite::size).sum());
    }

    /** Sends the writes without waiting, and returns the probe that receives the replies. */
    TestKit send(List<AtomicWrite> writes) {
        TestKit probe = new TestKit(system);
        List<PersistentEnvelope> envelopes = new ArrayList<>(writes);
        journal.tell(
                new JournalProtocol.WriteMessages(
                        CollectionConverters.asScala(envelopes).toSeq(), probe.getRef(), 1),
                probe.getRef());
        return probe;
    }

    List<String> receiveReplies(TestKit probe, int count) {
        // The first reply only says whether the whole batch succeeded.
        probe.receiveOne(TIMEOUT);
        return IntStream.range(0, count)
                .mapToObj(i -> describeReply(probe.receiveOne(TIMEOUT)))
                .toList();
    }

    private static String describeReply(Object reply) {
        if (reply instanceof JournalProtocol.WriteMessageSuccess success) {
            return "ok " + success.persistent().sequenceNr();
        }
        if (reply instanceof JournalProtocol.WriteMessageRejected rejected) {
            return "rejected " + rejected.message().sequenceNr() + ": "
                    + rejected.cause().getMessage();
        }
        if (reply instanceof JournalProtocol.WriteMessageFailure failed) {
            return "failed " + failed.message().sequenceNr() + ": "
                    + failed.cause().getMessage();
        }
        return String.valueOf(reply);
    }

    Replay replay(String persistenceId) {
        return replay(persistenceId, 1, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    Replay replay(String persistenceId, long from, long to, long maxEvents) {
        TestKit probe = new TestKit(system);
        journal.tell(
                new JournalProtocol.ReplayMessages(from, to, maxEvents, persistenceId, probe.getRef()), probe.getRef());
        List<PersistentRepr> events = new ArrayList<>();
        while (true) {
            Object message = probe.receiveOne(TIMEOUT);
            switch (message) {
                case JournalProtocol.ReplayedMessage replayed -> events.add(replayed.persistent());
                case JournalProtocol.RecoverySuccess success -> {
                    return new Replay(events, success.highestSequenceNr(), "");
                }
                case JournalProtocol.ReplayMessagesFailure failure -> {
                    return new Replay(events, 0, String.valueOf(failure.cause().getMessage()));
                }
                default -> throw new AssertionError("Unexpected message during a replay: " + message);
            }
        }
    }

    void deleteTo(String persistenceId, long sequenceNr) {
        TestKit probe = new TestKit(system);
        journal.tell(new JournalProtocol.DeleteMessagesTo(persistenceId, sequenceNr, probe.getRef()), probe.getRef());
        Object reply = probe.receiveOne(TIMEOUT);
        if (reply instanceof DeleteMessagesFailure failure) {
            throw new AssertionError(failure.cause());
        }
        if (!(reply instanceof DeleteMessagesSuccess)) {
            throw new AssertionError("Unexpected reply to a deletion: " + reply);
        }
    }
}
