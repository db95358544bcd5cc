package io.quorate.journal;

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
        Object answer = ask(new SnapshotProtocol.SaveSnapshot(metadata, snapshot));
        if (answer instanceof SaveSnapshotSuccess saved) {
            long time = saved.metadata().timestamp();
            while (System.currentTimeMillis() <= time) {
                Thread.onSpinWait();
            }
            return time;
        }
        throw new AssertionError("Unexpected reply to a save request: " + answer);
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
        expect(new SnapshotProtocol.DeleteSnapshot(metadata), akka.persistence.DeleteSnapshotSuccess.class);
    }

    void delete(String persistenceId, SnapshotSelectionCriteria criteria) {
        expect(
                new SnapshotProtocol.DeleteSnapshots(persistenceId, criteria),
                akka.persistence.DeleteSnapshotsSuccess.class);
    }

    private void expect(Object message, Class<?> answerType) {
        Object answer = ask(message);
        if (!answerType.isInstance(answer)) {
            throw new AssertionError("Unexpected reply to " + message + ": " + answer);
        }
    }

    /**
     * Loads the newest matching snapshot. Throws an {@code AssertionError} with the store's message if the load fails.
     */
    Optional<SelectedSnapshot> load(String persistenceId, SnapshotSelectionCriteria criteria) {
        Object answer = ask(new SnapshotProtocol.LoadSnapshot(persistenceId, criteria, Long.MAX_VALUE));
        if (answer instanceof SnapshotProtocol.LoadSnapshotResult result) {
            return OptionConverters.toJava(result.snapshot());
        }
        if (answer instanceof SnapshotProtocol.LoadSnapshotFailed failed) {
            throw new AssertionError(failed.cause().getMessage(), failed.cause());
        }
        throw new AssertionError("Unexpected reply to a load request: " + answer);
    }

    /** The sequence number of the newest matching snapshot; 0 if there is none. */
    long newest(String persistenceId, SnapshotSelectionCriteria criteria) {
        return load(persistenceId, criteria)
                .map(found -> found.metadata().sequenceNr())
                .orElse(0L);
    }
}
