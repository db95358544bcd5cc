package io.quorate.consensus.log.shared;

import io.quorate.consensus.journal.shared.SharedJournal;
import io.quorate.consensus.journal.store.EventRow;
import io.quorate.consensus.journal.store.Session;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Writes snapshots and deletes the entries that they cover, in small steps within the leader's transactions. Entries
 * since the previous snapshot are kept, so that followers need not load the new snapshot. Use only on the log's thread.
 */
final class Compactor {

    private static final int SNAPSHOT_EVERY_ENTRIES = 1_000;
    private static final long SNAPSHOT_EVERY_BYTES = 16 * 1024 * 1024;

    private final SharedJournal journal;
    private final AppliedLog appliedLog;
    private @Nullable SnapshotStream stream;
    private long snapshotId;
    private int nextChunk;
    private boolean isPublishing;
    private boolean isSnapshotForced;
    private boolean isDeleting;
    private long deleteUpToIndex;
    private long bytesSinceSnapshot;
    private volatile long snapshotIndex;

    Compactor(SharedJournal journal, AppliedLog appliedLog) {
        this.journal = journal;
        this.appliedLog = appliedLog;
    }

    /**
     * Resets the compactor when this node takes the lease.
     *
     * @param snapshotNow whether the epoch starts with a snapshot
     */
    void beginEpoch(long newestSnapshotIndex, boolean snapshotNow) {
        cancel();
        snapshotIndex = newestSnapshotIndex;
        isSnapshotForced = snapshotNow && appliedLog.position().index() > 0;
        deleteUpToIndex = 0;
        isDeleting = true;
    }

    long snapshotIndex() {
        return snapshotIndex;
    }

    boolean hasWork() {
        return stream != null || isDeleting || isSnapshotDue();
    }

    private boolean isSnapshotDue() {
        return isSnapshotForced
                || appliedLog.position().index() - snapshotIndex >= SNAPSHOT_EVERY_ENTRIES
                || bytesSinceSnapshot
                        >= Math.max(
                                SNAPSHOT_EVERY_BYTES,
                                appliedLog.journalState().state().keyValues().bytes());
    }

    /**
     * Does the next piece of work inside the caller's transaction. The caller must then call {@link #onCommitted} or
     * {@link #cancel}.
     */
    void step(Session session, long epoch, long nowMillis) throws SQLException {
        if (stream != null) {
            writeChunks(session, epoch, stream);
        } else if (isDeleting) {
            isDeleting = journal.compact(session, epoch, deleteUpToIndex);
        } else if (isSnapshotDue()) {
            snapshotId = journal.nextSnapshotId(session, nowMillis);
            nextChunk = 0;
            stream = new SnapshotStream(
                    appliedLog.journalState(), appliedLog.position().index(), nowMillis);
        }
    }

    private void writeChunks(Session session, long epoch, SnapshotStream snapshot) throws SQLException {
        for (byte[] chunk : snapshot.takeChunks()) {
            journal.writeChunk(session, epoch, snapshotId, nextChunk++, chunk);
        }
        Optional<SnapshotStream.Summary> summary = snapshot.summary();
        if (summary.isPresent()) {
            journal.publishSnapshot(
                    session,
                    epoch,
                    snapshotId,
                    snapshot.row(),
                    summary.get().size(),
                    summary.get().checksum());
            isPublishing = true;
        }
    }

    void onCommitted(List<EventRow> appendedRows) {
        if (isPublishing && stream != null) {
            deleteUpToIndex = snapshotIndex;
            snapshotIndex = stream.row().sequenceNr();
            bytesSinceSnapshot = 0;
            isSnapshotForced = false;
            cancel();
        }
        bytesSinceSnapshot += appendedRows.stream().mapToLong(EventRow::size).sum();
    }

    /** Abandons the snapshot in progress, if any. The next step deletes the chunks that belong to no snapshot. */
    void cancel() {
        if (stream != null) {
            stream.cancel();
            stream = null;
            isDeleting = true;
        }
        isPublishing = false;
    }
}
