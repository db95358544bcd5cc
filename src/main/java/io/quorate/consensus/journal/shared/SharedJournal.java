package io.quorate.consensus.journal.shared;

import static io.quorate.consensus.journal.shared.LeaseTable.EPOCH_CONDITION;

import io.quorate.consensus.journal.store.EventRow;
import io.quorate.consensus.journal.store.EventTable;
import io.quorate.consensus.journal.store.JournalDamagedException;
import io.quorate.consensus.journal.store.Session;
import io.quorate.consensus.journal.store.SnapshotRange;
import io.quorate.consensus.journal.store.SnapshotRow;
import io.quorate.consensus.journal.store.SnapshotTable;
import io.quorate.consensus.journal.store.StreamState;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.LockSupport;

/**
 * The entries and snapshots of a shared backend. A node with {@code LogMode: single} writes the same rows, so a
 * journal can be opened in either mode.
 * Every write must run in a transaction that has first updated the {@link LeaseTable lease}.
 */
public final class SharedJournal {

    /** The persistence ID under which the replicated log is stored. */
    public static final String PERSISTENCE_ID = "cluster-state";

    /**
     * The part of the log that a reader lacks, up to the end recorded in the lease.
     *
     * @param replacesState whether the snapshot and entries replace the reader's state instead of continuing it
     * @param isDiverged whether the backend lacks entries that the reader has applied
     */
    public record Tail(
            Lease lease,
            boolean replacesState,
            boolean isDiverged,
            Optional<SnapshotRow.Loaded> snapshot,
            List<EventRow> entries) {}

    private static final SnapshotRange ALL_SNAPSHOTS = new SnapshotRange(0, Long.MAX_VALUE, 0, Long.MAX_VALUE);
    private static final int ENTRIES_PER_DELETE = 100;
    private static final int CHUNKS_PER_DELETE = 8;
    private static final Duration REREAD_FOR = Duration.ofSeconds(2);
    private static final Duration REREAD_PAUSE = Duration.ofMillis(20);

    private final SharedStore store;
    private final EventTable events;
    private final SnapshotTable snapshots;
    private long streamId;

    public SharedJournal(SharedStore store) {
        this.store = store;
        this.events = new EventTable(store);
        this.snapshots = new SnapshotTable(store, events);
    }

    /**
     * Reads the part of the log that follows the given position. The caller decodes it after the transaction, because
     * the server closes a connection that stays idle in a transaction.
     */
    public Tail readAfter(SharedLogPosition appliedPosition) {
        return store.read(session -> {
            OptionalLong deadline = OptionalLong.empty();
            while (true) {
                try {
                    return readTail(session, appliedPosition);
                } catch (JournalDamagedException e) {
                    // Without consistent reads, rows also seem to be missing during a commit or a compaction.
                    long now = System.nanoTime();
                    deadline = OptionalLong.of(deadline.orElse(now + REREAD_FOR.toNanos()));
                    if (store.hasConsistentReads() || now - deadline.getAsLong() > 0) {
                        throw e;
                    }
                    LockSupport.parkNanos(REREAD_PAUSE.toNanos());
                }
            }
        });
    }

    /** Is correct even if the leader commits between or during the statements, because committed entries never change. */
    private Tail readTail(Session session, SharedLogPosition appliedPosition) throws SQLException {
        Lease lease = LeaseTable.read(store, session);
        boolean isDiverged = lease.logEnd().index() < appliedPosition.index();
        if (!isDiverged
                && appliedPosition.index() > 0
                && appliedPosition.index() >= streamState(session).deletedTo()) {
            List<EventRow> entries = entriesAfter(session, appliedPosition.index(), lease);
            if (lease.wasBypassedBySingleNode()
                    || appliedPosition.after(entries).equals(lease.logEnd())) {
                return new Tail(lease, false, false, Optional.empty(), entries);
            }
            isDiverged = true;
        }
        Optional<SnapshotRow.Loaded> snapshot = snapshots.newest(session, PERSISTENCE_ID, ALL_SNAPSHOTS);
        long from = snapshot.map(loaded -> loaded.row().sequenceNr()).orElse(0L);
        // The snapshot may be newer than the first reading of the lease.
        Lease laterLease = LeaseTable.read(store, session);
        return new Tail(laterLease, true, isDiverged, snapshot, entriesAfter(session, from, laterLease));
    }

    private StreamState streamState(Session session) throws SQLException {
        return events.find(session, PERSISTENCE_ID, /* forUpdate= */ false).orElseThrow();
    }

    /** All entries after the index, up to the end that the lease records. Throws if any is missing. */
    private List<EventRow> entriesAfter(Session session, long index, Lease lease) throws SQLException {
        long end = lease.logEnd().index();
        List<EventRow> rows = new ArrayList<>();
        events.replay(session, PERSISTENCE_ID, index + 1, end, Long.MAX_VALUE, rows::add);
        // A replay skips deleted entries, so this check must follow it.
        if (index < streamState(session).deletedTo()) {
            throw JournalDamagedException.at(
                    store.name(), PERSISTENCE_ID, index, "the snapshot that covers the deleted entries is missing");
        }
        long last = rows.isEmpty() ? index : rows.get(rows.size() - 1).sequenceNr();
        if (last < end) {
            throw JournalDamagedException.at(
                    store.name(),
                    PERSISTENCE_ID,
                    last + 1,
                    "events up to number " + end + " were written but are missing");
        }
        return rows;
    }

    /**
     * Runs the first write of an epoch, which deletes all rows beyond the end of the log. The connected MySQL server
     * has no such rows, but a former primary of the backend may have some that it never replicated. When that server
     * becomes a replica, statement-based replication repeats the deletion there.
     *
     * @return the index of the newest snapshot
     */
    public long beginEpoch(Session session, Lease lease) throws SQLException {
        StreamState streamState = streamState(session);
        streamId = streamState.id();
        for (String table : List.of("journal_event", "journal_snapshot")) {
            session.update(
                    "DELETE FROM " + table + " WHERE stream_id = ? AND sequence_nr > ? AND " + EPOCH_CONDITION,
                    streamId,
                    streamState.highestNr(),
                    lease.epoch());
        }
        session.update(
                "UPDATE journal_stream SET highest_nr = ?, deleted_to = LEAST(deleted_to, ?) WHERE id = ? AND "
                        + EPOCH_CONDITION,
                streamState.highestNr(),
                streamState.highestNr(),
                streamId,
                lease.epoch());
        // Waits for a snapshot that the former leader is still publishing, whose chunks would otherwise count as
        // unused.
        return session
                .query(
                        "SELECT sequence_nr FROM journal_snapshot WHERE stream_id = ?" + store.consistentReadClause(),
                        row -> row.getLong(1),
                        streamId)
                .stream()
                .max(Long::compare)
                .orElse(0L);
    }

    public void append(Session session, long epoch, List<EventRow> rows) throws SQLException {
        if (rows.isEmpty()) {
            return;
        }
        for (EventRow row : rows) {
            long previousNr = row.sequenceNr() - 1;
            if (store.usesStatementBasedBinlog()) {
                // The driver cannot merge conditional inserts, so each costs a round trip.
                session.update(
                        "INSERT INTO journal_event (stream_id, sequence_nr, previous_nr, written_at, writer, manifest, ser_id,"
                                + " ser_manifest, payload, crc32c) SELECT ?, ?, ?, ?, ?, '', ?, ?, ?, ? FROM DUAL WHERE "
                                + EPOCH_CONDITION,
                        streamId,
                        row.sequenceNr(),
                        previousNr,
                        row.writtenAt(),
                        row.writer(),
                        row.event().serializerId(),
                        row.event().manifest(),
                        row.event().bytes(),
                        row.checksum(previousNr),
                        epoch);
            } else {
                events.add(session, streamId, previousNr, row);
            }
        }
        events.flush(session);
        session.update(
                "UPDATE journal_stream SET highest_nr = ? WHERE id = ? AND " + EPOCH_CONDITION,
                rows.get(rows.size() - 1).sequenceNr(),
                streamId,
                epoch);
    }

    /**
     * An ID for a new snapshot. It is at least the current time, to avoid IDs that a former primary of the backend has
     * used but not yet replicated.
     */
    public long nextSnapshotId(Session session, long nowMillis) throws SQLException {
        return Math.max(nowMillis, snapshots.nextId(session));
    }

    public void writeChunk(Session session, long epoch, long id, int number, byte[] bytes) throws SQLException {
        session.update(
                "INSERT INTO journal_snapshot_chunk (snapshot_id, no, bytes) SELECT ?, ?, ? FROM DUAL WHERE "
                        + EPOCH_CONDITION,
                id,
                number,
                bytes,
                epoch);
    }

    /** Publishes the written chunks as a snapshot, and deletes the rows of all other snapshots. */
    public void publishSnapshot(Session session, long epoch, long id, SnapshotRow row, int size, long checksum)
            throws SQLException {
        session.update("DELETE FROM journal_snapshot WHERE stream_id = ? AND " + EPOCH_CONDITION, streamId, epoch);
        session.update(
                "INSERT INTO journal_snapshot (id, stream_id, sequence_nr, created_at, ser_id, ser_manifest, size, crc32c)"
                        + " SELECT ?, ?, ?, ?, ?, ?, ?, ? FROM DUAL WHERE " + EPOCH_CONDITION,
                id,
                streamId,
                row.sequenceNr(),
                row.createdAt(),
                row.serializerId(),
                row.manifest(),
                size,
                checksum,
                epoch);
    }

    /**
     * Deletes one batch of the entries up to the index, and one batch of the chunks that belong to no snapshot.
     * Returns false if nothing was left to delete.
     */
    public boolean compact(Session session, long epoch, long index) throws SQLException {
        session.update(
                "UPDATE journal_stream SET deleted_to = GREATEST(deleted_to, ?) WHERE id = ? AND " + EPOCH_CONDITION,
                index,
                streamId,
                epoch);
        long lowestNr = Long.parseLong(session.queryText(
                "SELECT COALESCE(MIN(sequence_nr), 0) FROM journal_event WHERE stream_id = " + streamId));
        int deletedRows = session.update(
                "DELETE FROM journal_event WHERE stream_id = ? AND sequence_nr <= ? AND " + EPOCH_CONDITION,
                streamId,
                Math.min(index, lowestNr + ENTRIES_PER_DELETE),
                epoch);
        for (Map.Entry<Long, Integer> orphan : session.query(
                "SELECT snapshot_id, MAX(no) FROM journal_snapshot_chunk WHERE snapshot_id NOT IN (SELECT id FROM journal_snapshot) GROUP BY snapshot_id LIMIT 1",
                row -> Map.entry(row.getLong(1), row.getInt(2)))) {
            deletedRows += session.update(
                    "DELETE FROM journal_snapshot_chunk WHERE snapshot_id = ? AND no > ? AND " + EPOCH_CONDITION,
                    orphan.getKey(),
                    orphan.getValue() - CHUNKS_PER_DELETE,
                    epoch);
        }
        return deletedRows > 0;
    }
}
