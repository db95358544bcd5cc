package io.quorate.consensus.raft.actor.storage;

import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.log.Log;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.log.Write;
import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Rebuilds the durable state from the journal's remaining events. Old events are deleted, so the replay may start
 * anywhere in the log, and early events may refer to deleted entries. Gaps are therefore tolerated until the replay
 * reaches a {@link JournalEvent.Checkpoint} that matches the replayed entries. After that, any inconsistency throws
 * {@link JournalUnusable}. A checkpoint summarizes all earlier events. A matching checkpoint always exists, because it
 * is written before any event is deleted. Not thread-safe.
 */
final class Replay {

    private Optional<JournalEvent.Identity> identity = Optional.empty();
    private long term;
    private Optional<NodeId> votedFor = Optional.empty();
    private Optional<SnapshotMeta> snapshot = Optional.empty();

    private boolean hasEvents;

    /** Whether entries may be missing because the events that held them were deleted. */
    private boolean isPartial;

    private long baseIndex;
    private long baseTerm;
    private final List<Entry> entries = new ArrayList<>();
    private final JournalEventIndex eventIndex = new JournalEventIndex();

    void apply(JournalEvent event, long sequenceNr) {
        if (!hasEvents) {
            hasEvents = true;
            isPartial = sequenceNr != 1;
        }
        event.identity().ifPresent(eventIdentity -> identity = Optional.of(eventIdentity));
        for (Write write : event.writes()) {
            apply(write, sequenceNr);
        }
        event.checkpoint().ifPresent(this::apply);
    }

    private void apply(Write write, long sequenceNr) {
        switch (write) {
            case Write.HardState hardState -> {
                require(hardState.term() >= term, "the term decreases from " + term + " to " + hardState.term());
                term = hardState.term();
                votedFor = hardState.votedFor();
            }
            case Write.Splice splice -> splice(splice, sequenceNr);
            case Write.Install install -> install(install.snapshot());
            case Write.Compact compact -> {
                snapshot = Optional.of(compact.snapshot());
                dropBefore(compact.firstIndex());
            }
        }
    }

    private void splice(Write.Splice splice, long sequenceNr) {
        if (isPartial && (splice.from() <= baseIndex || splice.from() > lastIndex() + 1)) {
            resetLogToStartAfter(splice.from() - 1);
        }
        require(
                splice.from() > baseIndex && splice.from() <= lastIndex() + 1,
                "entries that start at index " + splice.from() + " cannot be added to a log with entries "
                        + (baseIndex + 1) + " to "
                        + lastIndex());
        entries.subList((int) (splice.from() - baseIndex - 1), entries.size()).clear();
        for (Entry entry : splice.entries()) {
            require(
                    entry.index() == lastIndex() + 1,
                    "expected entry " + (lastIndex() + 1) + " but found entry " + entry.index());
            entries.add(entry);
        }
        eventIndex.recordEntriesFrom(splice.from(), sequenceNr);
    }

    private void install(SnapshotMeta newSnapshot) {
        snapshot = Optional.of(newSnapshot);
        if (isPartial && newSnapshot.index() <= baseIndex && !entries.isEmpty()) {
            // All replayed entries come after this snapshot, so installing it did not discard them.
            return;
        }
        boolean logMatchesSnapshot = newSnapshot.index() > baseIndex
                && newSnapshot.index() <= lastIndex()
                && entry(newSnapshot.index()).term() == newSnapshot.term();
        if (logMatchesSnapshot) {
            dropBefore(newSnapshot.index() + 1);
        } else {
            resetLogToStartAfter(newSnapshot.index());
        }
        baseTerm = newSnapshot.term();
    }

    private void resetLogToStartAfter(long index) {
        entries.clear();
        eventIndex.clear();
        baseIndex = index;
    }

    private void dropBefore(long firstIndex) {
        long dropCount = Math.min(firstIndex - 1, lastIndex()) - baseIndex;
        if (dropCount > 0) {
            baseTerm = entries.get((int) dropCount - 1).term();
            baseIndex += dropCount;
            entries.subList(0, (int) dropCount).clear();
        }
    }

    private void apply(JournalEvent.Checkpoint checkpoint) {
        require(checkpoint.term() >= term, "the term decreases from " + term + " to " + checkpoint.term());
        identity = Optional.of(checkpoint.identity());
        term = checkpoint.term();
        votedFor = checkpoint.votedFor();
        snapshot = checkpoint.snapshot();
        if (isPartial && entries.isEmpty()) {
            baseIndex = checkpoint.firstIndex() - 1;
        }
        dropBefore(checkpoint.firstIndex());
        boolean matchesCheckpoint = baseIndex == checkpoint.firstIndex() - 1 && lastIndex() == checkpoint.lastIndex();
        require(
                matchesCheckpoint || isPartial,
                "expected entries " + checkpoint.firstIndex() + " to " + checkpoint.lastIndex() + " but found "
                        + (baseIndex + 1) + " to " + lastIndex());
        if (matchesCheckpoint) {
            isPartial = false;
            baseTerm = checkpoint.baseTerm();
        }
    }

    private Entry entry(long index) {
        return entries.get((int) (index - baseIndex - 1));
    }

    private long lastIndex() {
        return baseIndex + entries.size();
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new JournalUnusable("The Raft journal is inconsistent: " + problem);
        }
    }

    Optional<JournalEvent.Identity> identity() {
        return identity;
    }

    JournalEventIndex eventIndex() {
        return eventIndex;
    }

    DurableState result() {
        require(!isPartial, "its first events were deleted, and no checkpoint replaces them");
        try {
            return new DurableState(
                    term,
                    votedFor,
                    snapshot,
                    Log.startingAfter(baseIndex, baseTerm).append(entries));
        } catch (IllegalArgumentException e) {
            throw new JournalUnusable("The Raft journal is inconsistent: " + e.getMessage());
        }
    }
}
