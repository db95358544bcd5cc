package io.quorate.consensus.journal;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.persistence.Persistence;
import akka.persistence.SaveSnapshotSuccess;
import akka.persistence.SelectedSnapshot;
import akka.persistence.SnapshotMetadata;
import akka.persistence.SnapshotProtocol;
import akka.persistence.SnapshotSelectionCriteria;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import java.util.Optional;
import scala.jdk.javaapi.OptionConverters;

/** Sends a snapshot store the same protocol messages that a persistent actor would send. */
final class SnapshotClient {

    private final ActorSystem system;
    private final ActorRef store;

    SnapshotClient(ActorSystem system) {
        this.system = system;
        this.store = Persistence.get(system).snapshotStoreFor("quorate.snapshot-store", ConfigFactory.empty());
    }

    /**
     * Returns the timestamp that Akka assigned. Waits for the clock to advance, so that the next snapshot gets a later
     * one.
     */
    long save(SnapshotMetadata metadata, Object snapshot) {
        Object reply = ask(new SnapshotProtocol.SaveSnapshot(metadata, snapshot));
        if (reply instanceof SaveSnapshotSuccess success) {
            long timestamp = success.metadata().timestamp();
            while (System.currentTimeMillis() <= timestamp) {
                Thread.onSpinWait();
            }
            return timestamp;
        }
        throw new AssertionError("Unexpected reply to a save request: " + reply);
    }

    Object ask(Object message) {
        TestKit probe = new TestKit(system);
        store.tell(message, probe.getRef());
        return probe.receiveOne(JournalClient.TIMEOUT);
    }

    void tell(Object message, ActorRef replyTo) {
        store.tell(message, replyTo);
    }

    void delete(SnapshotMetadata metadata) {
        sendAndExpect(new SnapshotProtocol.DeleteSnapshot(metadata), akka.persistence.DeleteSnapshotSuccess.class);
    }

    void delete(String persistenceId, SnapshotSelectionCriteria criteria) {
        sendAndExpect(
                new SnapshotProtocol.DeleteSnapshots(persistenceId, criteria),
                akka.persistence.DeleteSnapshotsSuccess.class);
    }

    private void sendAndExpect(Object message, Class<?> replyType) {
        Object reply = ask(message);
        if (!replyType.isInstance(reply)) {
            throw new AssertionError("Unexpected reply to " + message + ": " + reply);
        }
    }

    /**
     * Loads the newest matching snapshot. Throws an {@code AssertionError} with the store's message if the load fails.
     */
    Optional<SelectedSnapshot> load(String persistenceId, SnapshotSelectionCriteria criteria) {
        Object reply = ask(new SnapshotProtocol.LoadSnapshot(persistenceId, criteria, Long.MAX_VALUE));
        if (reply instanceof SnapshotProtocol.LoadSnapshotResult result) {
            return OptionConverters.toJava(result.snapshot());
        }
        if (reply instanceof SnapshotProtocol.LoadSnapshotFailed failed) {
            throw new AssertionError(failed.cause().getMessage(), failed.cause());
        }
        throw new AssertionError("Unexpected reply to a load request: " + reply);
    }

    /** The sequence number of the newest matching snapshot; 0 if there is none. */
    long newestSequenceNr(String persistenceId, SnapshotSelectionCriteria criteria) {
        return load(persistenceId, criteria)
                .map(snapshot -> snapshot.metadata().sequenceNr())
                .orElse(0L);
    }
}
