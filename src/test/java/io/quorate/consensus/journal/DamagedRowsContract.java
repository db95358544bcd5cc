package io.quorate.consensus.journal;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.testkit.javadsl.TestKit;
import io.quorate.consensus.journal.store.Encoded;
import io.quorate.consensus.journal.store.EventRow;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** A corrupt or missing row must be reported with its sequence number, and never be replayed or skipped silently. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class DamagedRowsContract {

    private TestStore store;
    private ActorSystem system;
    private JournalClient journal;

    /** A new, empty database. */
    abstract TestStore newStore() throws Exception;

    @BeforeAll
    void start() throws Exception {
        store = newStore();
        system = store.start();
        journal = new JournalClient(system);
    }

    @AfterAll
    void stop() {
        if (system != null) {
            TestKit.shutdownActorSystem(system);
        }
    }

    private String writeFiveEvents() {
        String id = "five-" + UUID.randomUUID();
        assertThat(journal.write(id, 1, "a-1", "a-2", "a-3", "a-4", "a-5")).hasSize(5);
        return id;
    }

    @Test
    void reportsACorruptEventWithItsSequenceNumber() {
        String id = writeFiveEvents();
        store.executeUpdate(
                "UPDATE journal_event SET payload = 'X-3' WHERE sequence_nr = 3 AND " + TestStore.streamCondition(id));
        JournalClient.Replay replay = journal.replay(id);
        assertThat(replay.failure()).contains("damaged", id, "sequence number 3", "checksum", "backup", "peers");
    }

    @Test
    void reportsAnEventWithAChangedSequenceNumber() {
        String id = writeFiveEvents();
        store.executeUpdate(
                "UPDATE journal_event SET sequence_nr = 6 WHERE sequence_nr = 2 AND " + TestStore.streamCondition(id));
        store.executeUpdate("UPDATE journal_stream SET highest_nr = 6 WHERE persistence_id = '" + id + "'");
        assertThat(journal.replay(id).failure()).contains("damaged", id);
    }

    @Test
    void reportsAMissingEventInTheMiddle() {
        String id = writeFiveEvents();
        store.executeUpdate("DELETE FROM journal_event WHERE sequence_nr = 3 AND " + TestStore.streamCondition(id));
        assertThat(journal.replay(id).failure()).contains("damaged", id, "sequence number 4", "number 3, is missing");
    }

    @Test
    void reportsAMissingEventAtTheStart() {
        String id = writeFiveEvents();
        store.executeUpdate("DELETE FROM journal_event WHERE sequence_nr = 1 AND " + TestStore.streamCondition(id));
        assertThat(journal.replay(id).failure()).contains("damaged", id, "number 1, is missing");
    }

    @Test
    void reportsAMissingEventAtTheEnd() {
        String id = writeFiveEvents();
        store.executeUpdate("DELETE FROM journal_event WHERE sequence_nr = 5 AND " + TestStore.streamCondition(id));
        assertThat(journal.replay(id).failure()).contains("damaged", id, "sequence number 5", "is missing");
    }

    @Test
    void reportsAHighestSequenceNumberThatWasLowered() {
        String id = writeFiveEvents();
        store.executeUpdate("UPDATE journal_stream SET highest_nr = 4 WHERE persistence_id = '" + id + "'");
        assertThat(journal.replay(id).failure()).contains("damaged", id);
    }

    @Test
    void namesTheSerializerThatIsMissing() {
        String id = writeFiveEvents();
        EventRow row = new EventRow(
                id, 6, 1, "w", "", new Encoded(987_654, "gone", new byte[] {1}), java.util.Optional.empty());
        store.executeUpdate(
                "INSERT INTO journal_event (stream_id, sequence_nr, previous_nr, written_at, writer, manifest, ser_id,"
                        + " ser_manifest, payload, crc32c) SELECT id, 6, 5, 1, 'w', '', 987654, 'gone', x'01', "
                        + row.checksum(5) + " FROM journal_stream WHERE persistence_id = '" + id + "'");
        store.executeUpdate("UPDATE journal_stream SET highest_nr = 6 WHERE persistence_id = '" + id + "'");
        assertThat(journal.replay(id).failure()).contains("serializer 987654", "'gone'", id, "sequence number 6");
    }
}
