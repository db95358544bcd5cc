package io.quorate.consensus.journal;

import static io.quorate.consensus.journal.JournalClient.atomicWrite;
import static io.quorate.consensus.journal.JournalClient.event;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.persistence.AtomicWrite;
import akka.persistence.PersistentRepr;
import akka.testkit.javadsl.TestKit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The journal tests that every database must pass. They follow Akka's persistence TCK and extend it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class JournalContract {

    /** An event type for which no serializer is configured. */
    record Unserializable(int sequenceNr) {}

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
        assertThat(journal.write(id, 1, "a-1", "a-2", "a-3", "a-4", "a-5"))
                .containsExactly("ok 1", "ok 2", "ok 3", "ok 4", "ok 5");
        return id;
    }

    @Test
    void replaysAllEventsInOrderWithTheirWriterAndTime() {
        String id = writeFiveEvents();
        JournalClient.Replay replay = journal.replay(id);
        assertThat(replay.payloads()).containsExactly("a-1", "a-2", "a-3", "a-4", "a-5");
        assertThat(replay.highestSequenceNr()).isEqualTo(5);
        PersistentRepr thirdEvent = replay.events().get(2);
        assertThat(thirdEvent.sequenceNr()).isEqualTo(3);
        assertThat(thirdEvent.persistenceId()).isEqualTo(id);
        assertThat(thirdEvent.writerUuid()).isEqualTo(JournalClient.WRITER_UUID);
        assertThat(thirdEvent.timestamp()).isEqualTo(1003);
    }

    @Test
    void replaysFromALowerBound() {
        assertThat(journal.replay(writeFiveEvents(), 3, Long.MAX_VALUE, Long.MAX_VALUE)
                        .payloads())
                .containsExactly("a-3", "a-4", "a-5");
    }

    @Test
    void replaysUpToAnUpperBound() {
        assertThat(journal.replay(writeFiveEvents(), 1, 3, Long.MAX_VALUE).payloads())
                .containsExactly("a-1", "a-2", "a-3");
    }

    @Test
    void replaysAtMostTheRequestedNumberOfEvents() {
        assertThat(journal.replay(writeFiveEvents(), 1, Long.MAX_VALUE, 3).payloads())
                .containsExactly("a-1", "a-2", "a-3");
    }

    @Test
    void replaysBetweenBounds() {
        assertThat(journal.replay(writeFiveEvents(), 2, 4, Long.MAX_VALUE).payloads())
                .containsExactly("a-2", "a-3", "a-4");
    }

    @Test
    void appliesTheEventLimitWithinTheBounds() {
        assertThat(journal.replay(writeFiveEvents(), 2, 5, 2).payloads()).containsExactly("a-2", "a-3");
    }

    @Test
    void replaysOneEventWhenTheBoundsAreEqual() {
        assertThat(journal.replay(writeFiveEvents(), 2, 2, Long.MAX_VALUE).payloads())
                .containsExactly("a-2");
    }

    @Test
    void replaysOneEventWhenTheLimitIsOne() {
        assertThat(journal.replay(writeFiveEvents(), 2, 4, 1).payloads()).containsExactly("a-2");
    }

    @Test
    void replaysNothingWhenTheLimitIsZero() {
        JournalClient.Replay replay = journal.replay(writeFiveEvents(), 2, 4, 0);
        assertThat(replay.payloads()).isEmpty();
        assertThat(replay.failure()).isEmpty();
    }

    @Test
    void replaysNothingWhenTheLowerBoundIsAboveTheUpper() {
        JournalClient.Replay replay = journal.replay(writeFiveEvents(), 3, 2, Long.MAX_VALUE);
        assertThat(replay.payloads()).isEmpty();
        assertThat(replay.failure()).isEmpty();
    }

    @Test
    void replaysNothingForAnUnknownPersistenceId() {
        JournalClient.Replay replay = journal.replay("nobody-" + UUID.randomUUID());
        assertThat(replay.payloads()).isEmpty();
        assertThat(replay.highestSequenceNr()).isZero();
    }

    @Test
    void omitsDeletedEventsAndKeepsTheHighestSequenceNumber() {
        String id = writeFiveEvents();
        journal.deleteTo(id, 3);
        assertThat(journal.replay(id).payloads()).containsExactly("a-4", "a-5");
        assertThat(journal.replay(id).highestSequenceNr()).isEqualTo(5);
        assertThat(store.query("SELECT COUNT(*) FROM journal_event WHERE " + TestStore.streamCondition(id)))
                .isEqualTo("2");
    }

    @Test
    void keepsTheHighestSequenceNumberAfterDeletingAllEventsAndRestarting() throws Exception {
        TestStore separateStore = newStore();
        ActorSystem firstSystem = separateStore.start();
        JournalClient journalBeforeRestart = new JournalClient(firstSystem);
        journalBeforeRestart.write("all", 1, "a", "b", "c");
        journalBeforeRestart.deleteTo("all", Long.MAX_VALUE);
        assertThat(journalBeforeRestart.replay("all").highestSequenceNr()).isEqualTo(3);
        TestKit.shutdownActorSystem(firstSystem);
        ActorSystem secondSystem = separateStore.start();
        JournalClient journalAfterRestart = new JournalClient(secondSystem);
        assertThat(journalAfterRestart.replay("all").payloads()).isEmpty();
        assertThat(journalAfterRestart.replay("all").highestSequenceNr()).isEqualTo(3);
        assertThat(journalAfterRestart.write("all", 4, "d")).containsExactly("ok 4");
        assertThat(journalAfterRestart.replay("all").payloads()).containsExactly("d");
        TestKit.shutdownActorSystem(secondSystem);
    }

    @Test
    void aLaterDeletionWithALowerBoundDoesNotRestoreEvents() {
        String id = writeFiveEvents();
        journal.deleteTo(id, 4);
        journal.deleteTo(id, 2);
        assertThat(journal.replay(id).payloads()).containsExactly("a-5");
    }

    @Test
    void deletesThousandsOfEventsInOneRequest() {
        String id = "many-" + UUID.randomUUID();
        write(id, 1, 3500);
        journal.deleteTo(id, 3400);
        assertThat(journal.replay(id).events()).hasSize(100);
        assertThat(store.query("SELECT COUNT(*) FROM journal_event WHERE " + TestStore.streamCondition(id)))
                .isEqualTo("100");
    }

    @Test
    void deletingForAnUnknownPersistenceIdSucceeds() {
        String id = "unknown-" + UUID.randomUUID();
        journal.deleteTo(id, 10);
        assertThat(journal.replay(id).highestSequenceNr()).isZero();
        assertThat(journal.write(id, 1, "first")).containsExactly("ok 1");
        assertThat(journal.replay(id).payloads()).containsExactly("first");
    }

    @Test
    void distinguishesSimilarPersistenceIds() {
        String base = UUID.randomUUID().toString();
        List<String> ids = List.of(
                base,
                base + " ",
                base.toUpperCase(java.util.Locale.ROOT) + "É",
                base.toUpperCase(java.util.Locale.ROOT) + "E",
                base + "'",
                base + "😀",
                base + "%",
                base + "\\");
        ids.forEach(id -> assertThat(journal.write(id, 1, "of " + id)).containsExactly("ok 1"));
        ids.forEach(id -> assertThat(journal.replay(id).payloads()).containsExactly("of " + id));
    }

    @Test
    void writesSeveralEventsAtomicallyInOrder() {
        String id = "atomic-" + UUID.randomUUID();
        List<String> replies = journal.write(List.of(
                atomicWrite(event(id, 1, "a"), event(id, 2, "b"), event(id, 3, "c")), atomicWrite(event(id, 4, "d"))));
        assertThat(replies).containsExactly("ok 1", "ok 2", "ok 3", "ok 4");
        assertThat(journal.replay(id).payloads()).containsExactly("a", "b", "c", "d");
    }

    @Test
    void rejectsAnUnserializableEventAndStoresTheRestOfTheBatch() {
        String id = "rejected-" + UUID.randomUUID();
        List<String> replies = journal.write(id, 1, "a", new Unserializable(2), "c");
        assertThat(replies.get(0)).isEqualTo("ok 1");
        assertThat(replies.get(1)).startsWith("rejected 2: ");
        assertThat(replies.get(2)).isEqualTo("ok 3");
        assertThat(journal.replay(id).payloads()).containsExactly("a", "c");
        assertThat(journal.replay(id).highestSequenceNr()).isEqualTo(3);
    }

    @Test
    void rejectsAWholeAtomicWriteIfOneEventIsUnserializable() {
        String id = "rejected-" + UUID.randomUUID();
        List<String> replies = journal.write(List.of(
                atomicWrite(event(id, 1, "a")),
                atomicWrite(event(id, 2, "b"), event(id, 3, new Unserializable(3)), event(id, 4, "d")),
                atomicWrite(event(id, 5, "e"))));
        assertThat(replies).hasSize(5);
        assertThat(replies.subList(1, 4)).allMatch(reply -> reply.startsWith("rejected "));
        assertThat(journal.replay(id).payloads()).containsExactly("a", "e");
    }

    @Test
    void theNextWriteMaySkipOrReuseARejectedSequenceNumber() {
        String skippingId = "classic-" + UUID.randomUUID();
        journal.write(skippingId, 1, "a", new Unserializable(2));
        assertThat(journal.write(skippingId, 3, "c")).containsExactly("ok 3");
        String reusingId = "restarted-" + UUID.randomUUID();
        journal.write(reusingId, 1, "a", new Unserializable(2));
        assertThat(journal.write(reusingId, 2, "b")).containsExactly("ok 2");
        assertThat(journal.replay(skippingId).payloads()).containsExactly("a", "c");
        assertThat(journal.replay(reusingId).payloads()).containsExactly("a", "b");
    }

    @Test
    void refusesADuplicateSequenceNumber() {
        String id = writeFiveEvents();
        assertThat(journal.write(id, 5, "again").get(0))
                .startsWith("failed 5: ")
                .contains("refuses sequence number 5", id, "second writer");
        assertThat(journal.replay(id).payloads()).endsWith("a-5").hasSize(5);
    }

    @Test
    void refusesASequenceNumberThatLeavesAGap() {
        String id = writeFiveEvents();
        assertThat(journal.write(id, 7, "too far").get(0))
                .startsWith("failed 7: ")
                .contains("refuses sequence number 7", id, "highest number known is 5");
        assertThat(journal.replay(id).highestSequenceNr()).isEqualTo(5);
    }

    @Test
    void aRefusedWriterDoesNotAffectOthersInTheSameTransaction() {
        String acceptedId = "good-" + UUID.randomUUID();
        String refusedId = writeFiveEvents();
        List<TestKit> probes = new ArrayList<>();
        for (int sequenceNr = 1; sequenceNr <= 50; sequenceNr++) {
            probes.add(journal.send(List.of(atomicWrite(event(acceptedId, sequenceNr, "g-" + sequenceNr)))));
            probes.add(journal.send(List.of(atomicWrite(event(refusedId, 3, "wrong")))));
        }
        for (int i = 0; i < probes.size(); i++) {
            String reply = journal.receiveReplies(probes.get(i), 1).get(0);
            assertThat(reply).startsWith(i % 2 == 0 ? "ok " : "failed ");
        }
        assertThat(journal.replay(acceptedId).events()).hasSize(50);
        assertThat(journal.replay(refusedId).events()).hasSize(5);
    }

    @Test
    void storesLargeEventsUnchanged() {
        Random random = new Random(4711);
        String id = "large-" + UUID.randomUUID();
        List<byte[]> writtenPayloads = new ArrayList<>();
        for (int megabytes : new int[] {1, 4, 8}) {
            byte[] payload = new byte[megabytes << 20];
            random.nextBytes(payload);
            writtenPayloads.add(payload);
            assertThat(journal.write(id, writtenPayloads.size(), (Object) payload))
                    .containsExactly("ok " + writtenPayloads.size());
        }
        List<Object> replayedPayloads = journal.replay(id).payloads();
        assertThat(replayedPayloads).hasSize(3);
        IntStream.range(0, 3)
                .forEach(i -> assertThat(Arrays.equals((byte[]) replayedPayloads.get(i), writtenPayloads.get(i)))
                        .isTrue());
    }

    @Test
    void storesAnEmptyEvent() {
        String id = "empty-" + UUID.randomUUID();
        journal.write(id, 1, "", new byte[0]);
        assertThat(journal.replay(id).payloads()).first().isEqualTo("");
        assertThat((byte[]) journal.replay(id).payloads().get(1)).isEmpty();
    }

    @Test
    void storesManySmallEventsInOneRequest() {
        String id = "many-" + UUID.randomUUID();
        write(id, 1, 10_000);
        JournalClient.Replay replay = journal.replay(id);
        assertThat(replay.highestSequenceNr()).isEqualTo(10_000);
        assertThat(replay.events().stream().map(PersistentRepr::sequenceNr))
                .containsExactlyElementsOf(
                        LongStream.rangeClosed(1, 10_000).boxed().toList());
    }

    private void write(String id, long firstSequenceNr, int count) {
        List<AtomicWrite> writes = LongStream.range(firstSequenceNr, firstSequenceNr + count)
                .mapToObj(sequenceNr -> atomicWrite(event(id, sequenceNr, "event " + sequenceNr)))
                .toList();
        assertThat(journal.write(writes)).hasSize(count).allMatch(reply -> reply.startsWith("ok "));
    }

    @Test
    void storesMetadata() {
        String id = "metadata-" + UUID.randomUUID();
        journal.write(
                List.of(atomicWrite(event(id, 1, "a").withMetadata("its metadata")), atomicWrite(event(id, 2, "b"))));
        List<PersistentRepr> events = journal.replay(id).events();
        assertThat(events.get(0).metadata().get()).isEqualTo("its metadata");
        assertThat(events.get(1).metadata().isEmpty()).isTrue();
    }

    @Test
    void refusesASecondWriterAndNamesTheFirst() {
        ActorSystem secondSystem = store.start();
        JournalClient secondWriter = new JournalClient(secondSystem);
        assertThat(secondWriter.replay("any").failure())
                .contains("in use by", "process " + ProcessHandle.current().pid());
        TestKit.shutdownActorSystem(secondSystem);
        assertThat(journal.write("still-" + UUID.randomUUID(), 1, "a")).containsExactly("ok 1");
    }

    @Test
    void refusesANewerSchemaVersion() throws Exception {
        TestStore separateStore = newStore();
        TestKit.shutdownActorSystem(startAndWriteOneEvent(separateStore));
        separateStore.executeUpdate("INSERT INTO journal_schema_version (version, created_at) VALUES (99, 0)");
        ActorSystem restartedSystem = separateStore.start();
        assertThat(new JournalClient(restartedSystem).replay("any").failure())
                .contains("table version 99", "newer program");
        TestKit.shutdownActorSystem(restartedSystem);
    }

    private static ActorSystem startAndWriteOneEvent(TestStore store) {
        ActorSystem system = store.start();
        assertThat(new JournalClient(system).write("once", 1, "a")).containsExactly("ok 1");
        return system;
    }

    @Test
    void severalJournalsInOneActorSystemAreIndependent() throws Exception {
        TestStore otherStore = newStore();
        ActorSystem sharedSystem = otherStore.start(
                "second = ${quorate.journal}\nsecond.store {\n" + newStore().settings() + "\n}");
        JournalClient firstJournal = new JournalClient(sharedSystem, "quorate.journal");
        JournalClient secondJournal = new JournalClient(sharedSystem, "second");
        assertThat(firstJournal.write("same", 1, "in the first")).containsExactly("ok 1");
        assertThat(secondJournal.write("same", 1, "in the second")).containsExactly("ok 1");
        assertThat(firstJournal.replay("same").payloads()).containsExactly("in the first");
        assertThat(secondJournal.replay("same").payloads()).containsExactly("in the second");
        TestKit.shutdownActorSystem(sharedSystem);
    }
}
