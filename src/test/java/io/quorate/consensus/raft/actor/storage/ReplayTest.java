package io.quorate.consensus.raft.actor.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.log.Write;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.membership.RaftClusterId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Replaying the journal's events rebuilds the durable state, even after the oldest events were deleted. */
class ReplayTest {

    private static final JournalEvent.Identity IDENTITY =
            new JournalEvent.Identity(new NodeId("n1"), new Incarnation(new UUID(1, 2)));

    @Test
    void replayingAllEventsRebuildsTheState() {
        List<JournalEvent> events = List.of(
                event(Optional.of(IDENTITY)),
                event(new Write.HardState(1, Optional.of(IDENTITY.node())), splice(1, 1, 1, 1)),
                event(new Write.HardState(2, Optional.empty()), splice(3, 2, 2)));
        Replay replay = replayEvents(events, 1);
        assertThat(replay.identity()).contains(IDENTITY);
        DurableState state = replay.result();
        assertThat(state.term()).isEqualTo(2);
        assertThat(state.log().lastIndex()).isEqualTo(4);
        assertThat(state.log().entry(3).term()).isEqualTo(2);
        assertThat(replay.eventIndex()).hasToString("{1=2, 3=3}");
    }

    @Test
    void theStateOfATrimmedJournalIsRebuiltFromItsCheckpoint() {
        SnapshotMeta snapshot = snapshot(4);
        JournalEvent.Checkpoint checkpoint =
                new JournalEvent.Checkpoint(IDENTITY, 2, Optional.of(IDENTITY.node()), Optional.of(snapshot), 4, 1, 6);
        List<JournalEvent> retainedEvents = List.of(
                event(splice(3, 1, 1)),
                event(splice(5, 2, 2)),
                new JournalEvent(Optional.empty(), List.of(new Write.Compact(snapshot, 4)), Optional.of(checkpoint)),
                event(splice(7, 2)));
        DurableState state = replayEvents(retainedEvents, 20).result();
        assertThat(state.log().firstIndex()).isEqualTo(4);
        assertThat(state.log().lastIndex()).isEqualTo(7);
        assertThat(state.term()).isEqualTo(2);
        assertThat(state.snapshot()).contains(snapshot);
    }

    @Test
    void anInstalledSnapshotReplacesTheLog() {
        DurableState state = replayEvents(
                        List.of(
                                event(Optional.of(IDENTITY)),
                                event(splice(1, 1, 1)),
                                event(new Write.HardState(3, Optional.empty()), new Write.Install(snapshot(50))),
                                event(splice(51, 3))),
                        1)
                .result();
        assertThat(state.log().firstIndex()).isEqualTo(51);
        assertThat(state.log().lastIndex()).isEqualTo(51);
    }

    @Test
    void inconsistentEventsAreRefusedWithRepairInstructions() {
        for (List<JournalEvent> inconsistentEvents : List.of(
                List.of(event(splice(1, 1)), event(splice(3, 1))),
                List.of(
                        event(new Write.HardState(5, Optional.empty())),
                        event(new Write.HardState(4, Optional.empty()))),
                List.of(event(splice(2, 1))))) {
            assertThatThrownBy(() -> replayEvents(inconsistentEvents, 1).result())
                    .isInstanceOf(JournalUnusable.class)
                    .hasMessageContaining("move its journal away");
        }
    }

    @Test
    void eventsRoundTripAndCorruptionIsDetected() {
        JournalEvent.Checkpoint checkpoint =
                new JournalEvent.Checkpoint(IDENTITY, 2, Optional.empty(), Optional.of(snapshot(4)), 4, 1, 6);
        JournalEvent event = new JournalEvent(
                Optional.of(IDENTITY),
                List.of(
                        new Write.HardState(2, Optional.of(IDENTITY.node())),
                        splice(5, 2, 2),
                        new Write.Compact(snapshot(4), 4),
                        new Write.Install(snapshot(9))),
                Optional.of(checkpoint));
        byte[] bytes = JournalEventCodec.encode(event);
        assertThat(JournalEventCodec.decode(bytes)).isEqualTo(event);
        for (int offset = 0; offset < bytes.length; offset++) {
            byte[] corruptedBytes = bytes.clone();
            corruptedBytes[offset] ^= 0x10;
            assertThatThrownBy(() -> JournalEventCodec.decode(corruptedBytes))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    private static Replay replayEvents(List<JournalEvent> events, long firstSequenceNr) {
        Replay replay = new Replay();
        long sequenceNr = firstSequenceNr;
        for (JournalEvent event : events) {
            replay.apply(event, sequenceNr++);
        }
        return replay;
    }

    private static JournalEvent event(Write... writes) {
        return new JournalEvent(Optional.empty(), List.of(writes), Optional.empty());
    }

    private static JournalEvent event(Optional<JournalEvent.Identity> identity) {
        return new JournalEvent(identity, List.of(), Optional.empty());
    }

    /** A write that replaces the log from index {@code from} on, with one entry for each given term. */
    private static Write splice(long from, long... terms) {
        List<Entry> entries = new ArrayList<>();
        for (long term : terms) {
            entries.add(new Entry(from + entries.size(), term, 0, new Entry.Command(Optional.empty(), Bytes.EMPTY)));
        }
        return new Write.Splice(from, entries);
    }

    private static SnapshotMeta snapshot(long index) {
        return new SnapshotMeta(index, 1, 0, new Configuration(new RaftClusterId(new UUID(0, 1)), List.of()), 1);
    }
}
