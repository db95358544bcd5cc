package io.quorate.consensus.journal.store;

import akka.persistence.SnapshotMetadata;
import akka.persistence.SnapshotSelectionCriteria;

/** Selects snapshots of a persistence ID. All bounds are inclusive, and times are epoch milliseconds. */
public record SnapshotRange(long minNr, long maxNr, long minTime, long maxTime) {

    public static SnapshotRange of(SnapshotSelectionCriteria criteria) {
        return new SnapshotRange(
                criteria.minSequenceNr(), criteria.maxSequenceNr(), criteria.minTimestamp(), criteria.maxTimestamp());
    }

    /** Selects one sequence number. A timestamp of 0 in the metadata matches any time. */
    public static SnapshotRange of(SnapshotMetadata metadata) {
        long nr = metadata.sequenceNr();
        long time = metadata.timestamp();
        return time == 0 ? new SnapshotRange(nr, nr, 0, Long.MAX_VALUE) : new SnapshotRange(nr, nr, time, time);
    }
}
