package io.quorate.consensus.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.ActorSystem;
import akka.persistence.SaveSnapshotFailure;
import akka.persistence.SelectedSnapshot;
import akka.persistence.SnapshotMetadata;
import akka.persistence.SnapshotProtocol;
import akka.persistence.SnapshotSelectionCriteria;
import akka.testkit.javadsl.TestKit;
import io.quorate.consensus.journal.store.SnapshotTable;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import scala.Option;

/** The snapshot store tests that every database must pass. They follow Akka's persistence TCK and extend it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SnapshotStoreContract {

    private static final SnapshotSelectionCriteria LATEST = SnapshotSelectionCriteria.latest();

    private TestStore store;
    private ActorSystem system;
    private SnapshotClient snapshots;

    /** A new, empty database. */
    abstract TestStore newStore() throws Exception;

    @BeforeAll
    void start() throws Exception {
        store = newStore();
        system = store.start();
        snapshots = new SnapshotClient(system);
    }

    @AfterAll
    void stop() {
        if (system != null) {
            TestKit.shutdownActorSystem(system);
        }
    }

    /** Five snapshots with sequence numbers 11 to 15 and states s-1 to s-5, and their timestamps. */
    private record FiveSnapshots(String id, Map<Long, Long> timestamps) {
        long timestampOf(long sequenceNr) {
            return timestamps.getOrDefault(sequenceNr, 0L);
        }
    }

    private FiveSnapshots saveFiveSnapshotsWithTimestamps() {
        String id = "five-" + UUID.randomUUID();
        Map<Long, Long> timestamps = new HashMap<>();
        for (long sequenceNr = 11; sequenceNr <= 15; sequenceNr++) {
            timestamps.put(
                    sequenceNr, snapshots.save(SnapshotMetadata.apply(id, sequenceNr), "s-" + (sequenceNr - 10)));
        }
        return new FiveSnapshots(id, timestamps);
    }

    private String saveFiveSnapshots() {
        return saveFiveSnapshotsWithTimestamps().id();
    }

    private static SnapshotSelectionCriteria criteria(long maxSequenceNr, long maxTimestamp) {
        return SnapshotSelectionCriteria.create(maxSequenceNr, maxTimestamp);
    }

    @Test
    void findsNothingForAnUnknownPersistenceId() {
        saveFiveSnapshots();
        assertThat(snapshots.newestSequenceNr("nobody", LATEST)).isZero();
        assertThat(snapshots.newestSequenceNr("nobody", criteria(100, Long.MAX_VALUE)))
                .isZero();
    }

    @Test
    void findsNothingWhenNoSequenceNumberMatches() {
        assertThat(snapshots.newestSequenceNr(saveFiveSnapshots(), criteria(7, Long.MAX_VALUE)))
                .isZero();
    }

    @Test
    void findsNothingWhenNoTimestampMatches() {
        FiveSnapshots fiveSnapshots = saveFiveSnapshotsWithTimestamps();
        long timeBeforeFirstSnapshot = fiveSnapshots.timestampOf(11) - 1;
        assertThat(snapshots.newestSequenceNr(fiveSnapshots.id(), criteria(Long.MAX_VALUE, timeBeforeFirstSnapshot)))
                .isZero();
        assertThat(snapshots.newestSequenceNr(fiveSnapshots.id(), criteria(13, timeBeforeFirstSnapshot)))
                .isZero();
    }

    @Test
    void findsTheNewestSnapshotWithItsStateAndTimestamp() {
        FiveSnapshots fiveSnapshots = saveFiveSnapshotsWithTimestamps();
        SelectedSnapshot newestSnapshot =
                snapshots.load(fiveSnapshots.id(), LATEST).orElseThrow();
        assertThat(newestSnapshot.snapshot()).isEqualTo("s-5");
        assertThat(newestSnapshot.metadata().persistenceId()).isEqualTo(fiveSnapshots.id());
        assertThat(newestSnapshot.metadata().sequenceNr()).isEqualTo(15);
        assertThat(newestSnapshot.metadata().timestamp()).isEqualTo(fiveSnapshots.timestampOf(15));
    }

    @Test
    void findsTheNewestSnapshotUpToASequenceNumber() {
        assertThat(snapshots.newestSequenceNr(saveFiveSnapshots(), criteria(13, Long.MAX_VALUE)))
                .isEqualTo(13);
    }

    @Test
    void findsTheNewestSnapshotUpToASequenceNumberAndATimestamp() {
        FiveSnapshots fiveSnapshots = saveFiveSnapshotsWithTimestamps();
        assertThat(snapshots.newestSequenceNr(fiveSnapshots.id(), criteria(13, fiveSnapshots.timestampOf(12))))
                .isEqualTo(12);
        assertThat(snapshots.newestSequenceNr(
                        fiveSnapshots.id(), criteria(Long.MAX_VALUE, fiveSnapshots.timestampOf(14))))
                .isEqualTo(14);
    }

    @Test
    void honoursLowerBounds() {
        FiveSnapshots fiveSnapshots = saveFiveSnapshotsWithTimestamps();
        assertThat(snapshots.newestSequenceNr(
                        fiveSnapshots.id(), SnapshotSelectionCriteria.create(14, Long.MAX_VALUE, 14, 0)))
                .isEqualTo(14);
        assertThat(snapshots.newestSequenceNr(
                        fiveSnapshots.id(),
                        SnapshotSelectionCriteria.create(14, Long.MAX_VALUE, 14, fiveSnapshots.timestampOf(15))))
                .isZero();
    }

    @Test
    void deletesASnapshotBySequenceNumber() {
        String id = saveFiveSnapshots();
        snapshots.delete(SnapshotMetadata.apply(id, 15, 0));
        assertThat(snapshots.newestSequenceNr(id, LATEST)).isEqualTo(14);
    }

    @Test
    void deletesASnapshotOnlyIfItsTimestampMatches() {
        FiveSnapshots fiveSnapshots = saveFiveSnapshotsWithTimestamps();
        snapshots.delete(SnapshotMetadata.apply(fiveSnapshots.id(), 15, 999));
        assertThat(snapshots.newestSequenceNr(fiveSnapshots.id(), LATEST)).isEqualTo(15);
        snapshots.delete(SnapshotMetadata.apply(fiveSnapshots.id(), 15, fiveSnapshots.timestampOf(15)));
        assertThat(snapshots.newestSequenceNr(fiveSnapshots.id(), LATEST)).isEqualTo(14);
    }

    @Test
    void deletesOnlyTheSnapshotsWithinTheBounds() {
        FiveSnapshots fiveSnapshots = saveFiveSnapshotsWithTimestamps();
        String id = fiveSnapshots.id();
        String otherId = saveFiveSnapshots();
        snapshots.delete(id, criteria(13, fiveSnapshots.timestampOf(13)));
        assertThat(snapshots.newestSequenceNr(id, criteria(13, Long.MAX_VALUE))).isZero();
        assertThat(snapshots.newestSequenceNr(id, LATEST)).isEqualTo(15);
        assertThat(snapshots.newestSequenceNr(otherId, criteria(13, Long.MAX_VALUE)))
                .isEqualTo(13);
    }

    @Test
    void deletingASnapshotDeletesItsChunks() {
        String id = "bytes-" + UUID.randomUUID();
        String countQuery = "SELECT COUNT(*) FROM journal_snapshot_chunk";
        int initialChunkCount = Integer.parseInt(store.query(countQuery));
        snapshots.save(SnapshotMetadata.apply(id, 1, 1), new byte[20 << 20]);
        assertThat(Integer.parseInt(store.query(countQuery))).isGreaterThan(initialChunkCount + 10);
        snapshots.delete(id, LATEST);
        assertThat(Integer.parseInt(store.query(countQuery))).isEqualTo(initialChunkCount);
    }

    @Test
    void overwritesASnapshotWithTheSameSequenceNumber() {
        String id = saveFiveSnapshots();
        snapshots.save(SnapshotMetadata.apply(id, 15, 200), "s-5 again");
        assertThat(snapshots.load(id, LATEST).orElseThrow().snapshot()).isEqualTo("s-5 again");
        snapshots.delete(SnapshotMetadata.apply(id, 15, 0));
        assertThat(snapshots.newestSequenceNr(id, LATEST)).isEqualTo(14);
    }

    @Test
    void storesEmptySmallAndLargeSnapshotsUnchanged() {
        Random random = new Random(99);
        for (int size :
                new int[] {0, 1, 10_000, SnapshotTable.CHUNK_BYTES, SnapshotTable.CHUNK_BYTES + 1, 12_345_678}) {
            String id = "size-" + size + UUID.randomUUID();
            byte[] state = new byte[size];
            random.nextBytes(state);
            snapshots.save(SnapshotMetadata.apply(id, 1, 1), state);
            assertThat((byte[]) snapshots.load(id, LATEST).orElseThrow().snapshot())
                    .as("%d bytes", size)
                    .isEqualTo(state);
        }
    }

    @Test
    void storesMetadata() {
        String id = "metadata-" + UUID.randomUUID();
        snapshots.save(SnapshotMetadata.apply(id, 1, 1, Option.apply("its metadata")), "s");
        assertThat(snapshots
                        .load(id, LATEST)
                        .orElseThrow()
                        .metadata()
                        .metadata()
                        .get())
                .isEqualTo("its metadata");
    }

    @Test
    void savingAnUnserializableSnapshotFailsAndKeepsEarlierSnapshots() {
        String id = saveFiveSnapshots();
        Object reply = snapshots.ask(new SnapshotProtocol.SaveSnapshot(
                SnapshotMetadata.apply(id, 16, 106), new JournalContract.Unserializable(1)));
        assertThat(reply).isInstanceOf(SaveSnapshotFailure.class);
        assertThat(snapshots.newestSequenceNr(id, LATEST)).isEqualTo(15);
    }

    @Test
    void failsTheLoadWhenTheNewestSnapshotIsDamaged() {
        String id = saveFiveSnapshots();
        store.executeUpdate("UPDATE journal_snapshot_chunk SET bytes = 'X-5' WHERE snapshot_id = (SELECT MAX(id) FROM"
                + " journal_snapshot WHERE " + TestStore.streamCondition(id) + ")");
        assertThatThrownBy(() -> snapshots.load(id, LATEST))
                .hasMessageContainingAll("damaged", id, "sequence number 15", "checksum");
        assertThat(snapshots.newestSequenceNr(id, criteria(14, Long.MAX_VALUE))).isEqualTo(14);
    }

    @Test
    void failsTheLoadWhenBytesAreMissing() {
        String id = saveFiveSnapshots();
        store.executeUpdate("DELETE FROM journal_snapshot_chunk WHERE snapshot_id = (SELECT MAX(id) FROM"
                + " journal_snapshot WHERE " + TestStore.streamCondition(id) + ")");
        assertThatThrownBy(() -> snapshots.load(id, LATEST))
                .hasMessageContainingAll("damaged", id, "sequence number 15", "0 bytes, but 3 were written");
    }

    @Test
    void deletesAnUnfinishedSnapshotAtTheNextStart() throws Exception {
        TestStore separateStore = newStore();
        ActorSystem firstSystem = separateStore.start();
        new SnapshotClient(firstSystem).save(SnapshotMetadata.apply("p", 1, 1), "whole");
        TestKit.shutdownActorSystem(firstSystem);
        separateStore.executeUpdate(
                "INSERT INTO journal_snapshot_chunk (snapshot_id, no, bytes) VALUES (77, 0, 'half')");
        ActorSystem secondSystem = separateStore.start();
        assertThat(new SnapshotClient(secondSystem)
                        .load("p", LATEST)
                        .orElseThrow()
                        .snapshot())
                .isEqualTo("whole");
        assertThat(separateStore.query("SELECT COUNT(*) FROM journal_snapshot_chunk WHERE snapshot_id = 77"))
                .isEqualTo("0");
        TestKit.shutdownActorSystem(secondSystem);
    }

    @Test
    void savingALargeSnapshotDoesNotBlockEventWrites() {
        String id = "busy-" + UUID.randomUUID();
        JournalClient journal = new JournalClient(system);
        journal.write(id, 1, "first");
        TestKit probe = new TestKit(system);
        snapshots.tell(
                new SnapshotProtocol.SaveSnapshot(SnapshotMetadata.apply(id, 1, 1), new byte[64 << 20]),
                probe.getRef());
        int eventCount = 1;
        while (!probe.msgAvailable()) {
            eventCount++;
            assertThat(journal.write(id, eventCount, "e")).containsExactly("ok " + eventCount);
        }
        assertThat(probe.receiveOne(JournalClient.TIMEOUT)).isInstanceOf(akka.persistence.SaveSnapshotSuccess.class);
        assertThat(eventCount).isGreaterThan(2);
        snapshots.delete(id, LATEST);
    }
}
