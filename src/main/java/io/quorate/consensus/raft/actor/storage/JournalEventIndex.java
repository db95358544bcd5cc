package io.quorate.consensus.raft.actor.storage;

import io.quorate.consensus.raft.core.log.Write;
import java.util.List;
import java.util.TreeMap;

/** Maps log entries to the journal events that hold them, so that older events can be deleted. */
final class JournalEventIndex {

    /**
     * Maps the first log index in an event to the event's sequence number. An event covers the entries up to the next
     * key.
     */
    private final TreeMap<Long, Long> sequenceNrByFirstIndex = new TreeMap<>();

    /**
     * Records the writes of one event.
     *
     * @param isLogEmpty whether the log has no entries after these writes
     */
    void record(List<Write> writes, long sequenceNr, boolean isLogEmpty) {
        for (Write write : writes) {
            if (write instanceof Write.Splice splice) {
                recordEntriesFrom(splice.from(), sequenceNr);
            } else if (write instanceof Write.Install && isLogEmpty) {
                clear();
            }
        }
    }

    void recordEntriesFrom(long from, long sequenceNr) {
        sequenceNrByFirstIndex.tailMap(from, true).clear();
        sequenceNrByFirstIndex.put(from, sequenceNr);
    }

    void clear() {
        sequenceNrByFirstIndex.clear();
    }

    /**
     * The sequence number of the oldest event that is still needed. Earlier events may be deleted.
     *
     * @param checkpointSequenceNr the sequence number of the event that holds {@code checkpoint}
     */
    long firstNeededSequenceNr(JournalEvent.Checkpoint checkpoint, long checkpointSequenceNr) {
        var event = sequenceNrByFirstIndex.floorEntry(checkpoint.firstIndex());
        if (checkpoint.lastIndex() < checkpoint.firstIndex() || event == null) {
            return checkpointSequenceNr;
        }
        sequenceNrByFirstIndex.headMap(event.getKey(), false).clear();
        return event.getValue();
    }

    @Override
    public String toString() {
        return sequenceNrByFirstIndex.toString();
    }
}
