package io.quorate.consensus.raft.actor.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.log.Log;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.log.Write;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.membership.RaftClusterId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * After any sequence of writes, compactions, deletions and restarts, the remaining journal events rebuild the durable
 * state.
 */
class TrimmedJournalTest {

    private static final JournalEvent.Identity IDENTITY =
            new JournalEvent.Identity(new NodeId("n1"), new Incarnation(new UUID(1, 2)));
    private static final int JOURNAL_COUNT = 3_000;
    private static final int EVENTS_PER_JOURNAL = 40;

    private final Map<Long, JournalEvent> journal = new TreeMap<>();
    private DurableState durableState = DurableState.EMPTY;
    private JournalEventIndex journalEventIndex = new JournalEventIndex();
    private long sequenceNr;

    /** Appends and trims as {@link LogWriter} does. */
    private void append(List<Write> writes, boolean trimsJournal) {
        boolean needsCheckpoint =
                writes.stream().anyMatch(w -> w instanceof Write.Compact || w instanceof Write.Install);
        writes.forEach(write -> durableState = durableState.with(write));
        Optional<JournalEvent.Checkpoint> checkpoint = needsCheckpoint ? Optional.of(checkpoint()) : Optional.empty();
        journal.put(
                ++sequenceNr,
                new JournalEvent(sequenceNr == 1 ? Optional.of(IDENTITY) : Optional.empty(), writes, checkpoint));
        journalEventIndex.record(writes, sequenceNr, durableState.log().isEmpty());
        checkpoint.ifPresent(writtenCheckpoint -> {
            long firstNeededSequenceNr = journalEventIndex.firstNeededSequenceNr(writtenCheckpoint, sequenceNr);
            if (trimsJournal) {
                journal.keySet().removeIf(eventSequenceNr -> eventSequenceNr < firstNeededSequenceNr);
            }
        });
    }

    private JournalEvent.Checkpoint checkpoint() {
        Log log = durableState.log();
        return new JournalEvent.Checkpoint(
                IDENTITY,
                durableState.term(),
                durableState.votedFor(),
                durableState.snapshot(),
                log.firstIndex(),
                log.termAt(log.baseIndex()).orElse(0),
                log.lastIndex());
    }

    private void restartAndVerify() {
        Replay replay = new Replay();
        journal.forEach((eventSequenceNr, event) -> replay.apply(event, eventSequenceNr));
        DurableState replayedState = replay.result();
        assertThat(replay.identity()).contains(IDENTITY);
        assertThat(replayedState.term()).isEqualTo(durableState.term());
        assertThat(replayedState.snapshot()).isEqualTo(durableState.snapshot());
        assertThat(entries(replayedState.log())).isEqualTo(entries(durableState.log()));
        assertThat(replayedState.log().firstIndex())
                .isEqualTo(durableState.log().firstIndex());
        assertThat(replayedState.log().termAt(replayedState.log().baseIndex()))
                .isEqualTo(durableState.log().termAt(durableState.log().baseIndex()));
        journalEventIndex = replay.eventIndex();
    }

    private static List<Entry> entries(Log log) {
        return log.slice(log.firstIndex(), log.lastIndex());
    }

    @Test
    void replaysATrimmedJournalThatStillContainsTwoCompactions() {
        append(List.of(writeEntries(1, 10)), true);
        append(List.of(writeEntries(11, 10)), true);
        append(List.of(new Write.Compact(snapshot(20), 5)), true);
        append(List.of(writeEntries(21, 5)), true);
        append(List.of(new Write.Compact(snapshot(25), 12)), true);
        assertThat(journal).doesNotContainKey(1L).containsKey(3L);
        restartAndVerify();
    }

    @Test
    void replaysAnyRandomSequenceOfWrites() {
        long seed = TestSeed.get();
        for (int journalNumber = 0; journalNumber < JOURNAL_COUNT; journalNumber++) {
            Random random = new Random(seed + journalNumber);
            journal.clear();
            durableState = DurableState.EMPTY;
            journalEventIndex = new JournalEventIndex();
            sequenceNr = 0;
            try {
                append(List.of(new Write.HardState(1, Optional.empty())), true);
                for (int i = 0; i < EVENTS_PER_JOURNAL; i++) {
                    append(randomWrites(random), random.nextInt(5) > 0);
                    if (random.nextInt(4) == 0) {
                        restartAndVerify();
                    }
                }
                restartAndVerify();
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError(
                        "replay failed for the journal of seed " + (seed + journalNumber) + ": " + journal, e);
            }
        }
    }

    private List<Write> randomWrites(Random random) {
        List<Write> writes = new ArrayList<>();
        DurableState state = durableState;
        for (int i = random.nextInt(3); i >= 0; i--) {
            Write write = randomWrite(random, state);
            state = state.with(write);
            writes.add(write);
        }
        return writes;
    }

    private Write randomWrite(Random random, DurableState state) {
        Log log = state.log();
        long snapshotIndex = state.snapshotIndex();
        long entriesAfterSnapshot = log.lastIndex() - snapshotIndex;
        int kind = random.nextInt(10);
        if (kind == 0) {
            return new Write.HardState(state.term() + 1, Optional.empty());
        }
        if (kind == 1) {
            // Install a leader's snapshot, whose index is either within the log or beyond its end.
            boolean isWithinLog = entriesAfterSnapshot > 0 && random.nextBoolean();
            long index = snapshotIndex
                    + 1
                    + (isWithinLog
                            ? random.nextInt((int) entriesAfterSnapshot)
                            : entriesAfterSnapshot + random.nextInt(5));
            return new Write.Install(snapshot(index, log.termAt(index).orElse(state.term())));
        }
        if (kind < 4 && entriesAfterSnapshot > 0) {
            long index = snapshotIndex + 1 + random.nextInt((int) entriesAfterSnapshot);
            long firstRetainedIndex = log.firstIndex() + random.nextInt((int) (index + 2 - log.firstIndex()));
            return new Write.Compact(snapshot(index, log.termAt(index).orElseThrow()), firstRetainedIndex);
        }
        // Occasionally overwrite the uncommitted entries of an earlier leader.
        long from = entriesAfterSnapshot > 0 && random.nextInt(6) == 0
                ? snapshotIndex + 1 + random.nextInt((int) entriesAfterSnapshot)
                : log.lastIndex() + 1;
        return writeEntries(from, 1 + random.nextInt(4), state.term());
    }

    private static Write writeEntries(long from, int count) {
        return writeEntries(from, count, 1);
    }

    private static Write writeEntries(long from, int count, long term) {
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            entries.add(new Entry(from + i, term, 0, new Entry.Command(Optional.empty(), Bytes.EMPTY)));
        }
        return new Write.Splice(from, entries);
    }

    private static SnapshotMeta snapshot(long index) {
        return snapshot(index, 1);
    }

    private static SnapshotMeta snapshot(long index, long term) {
        return new SnapshotMeta(index, term, 0, new Configuration(new RaftClusterId(new UUID(0, 1)), List.of()), 1);
    }
}
