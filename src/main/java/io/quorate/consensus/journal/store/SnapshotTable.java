package io.quorate.consensus.journal.store;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The statements on {@code journal_snapshot} and {@code journal_snapshot_chunk}. A snapshot's chunks are written first,
 * under a new ID, and the row that makes it visible is written last. A crash can therefore leave chunks without a row.
 */
public final class SnapshotTable {

    /** The size of a chunk, chosen well below the packet limit of any server. */
    public static final int CHUNK_BYTES = 256 * 1024;

    private static final String RANGE_CONDITION =
            " WHERE stream_id = ? AND sequence_nr >= ? AND sequence_nr <= ? AND created_at >= ? AND created_at <= ?";

    private final JournalStore store;
    private final EventTable eventTable;

    public SnapshotTable(JournalStore store, EventTable eventTable) {
        this.store = store;
        this.eventTable = eventTable;
    }

    /** Deletes the chunks of unfinished snapshots. Call only before this process starts a snapshot. */
    public static void dropUnfinished(Session session) throws SQLException {
        session.execute(
                "DELETE FROM journal_snapshot_chunk WHERE snapshot_id NOT IN (SELECT id FROM journal_snapshot)");
    }

    /** An unused snapshot ID. The first chunks must be written in the same transaction. */
    public long nextId(Session session) throws SQLException {
        return 1
                + Math.max(
                        queryLong(session, "SELECT MAX(id) FROM journal_snapshot"),
                        queryLong(session, "SELECT MAX(snapshot_id) FROM journal_snapshot_chunk"));
    }

    private static long queryLong(Session session, String sql) throws SQLException {
        try (ResultSet rows = session.prepare(sql).executeQuery()) {
            return rows.next() ? rows.getLong(1) : 0;
        }
    }

    /**
     * Writes the first {@code length} bytes as chunks numbered from {@code firstChunkNr}. A length of 0 writes one
     * empty chunk.
     */
    public void writeChunks(Session session, long id, int firstChunkNr, byte[] bytes, int length) throws SQLException {
        PreparedStatement insert =
                session.prepare("INSERT INTO journal_snapshot_chunk (snapshot_id, no, bytes) VALUES (?, ?, ?)");
        for (int chunkIndex = 0; chunkIndex < chunkCount(length); chunkIndex++) {
            int start = chunkIndex * CHUNK_BYTES;
            byte[] chunk = new byte[Math.min(CHUNK_BYTES, length - start)];
            System.arraycopy(bytes, start, chunk, 0, chunk.length);
            insert.setLong(1, id);
            insert.setInt(2, firstChunkNr + chunkIndex);
            insert.setBytes(3, chunk);
            insert.executeUpdate();
        }
    }

    static int chunkCount(int size) {
        return Math.max(1, (int) (((long) size + CHUNK_BYTES - 1) / CHUNK_BYTES));
    }

    /**
     * Makes the written chunks visible as a snapshot, replacing any with the same sequence number. Returns the IDs of
     * the replaced snapshots, whose chunks the caller must delete.
     */
    public List<Long> publish(Session session, long id, SnapshotRow row, int size, long checksum) throws SQLException {
        StreamState stream = eventTable.findOrCreate(session, row.persistenceId());
        List<Long> replacedIds =
                unpublish(session, stream, new SnapshotRange(row.sequenceNr(), row.sequenceNr(), 0, Long.MAX_VALUE));
        PreparedStatement insert = session.prepare("""
                INSERT INTO journal_snapshot (id, stream_id, sequence_nr, created_at, ser_id, ser_manifest, size,
                meta_ser_id, meta_ser_manifest, meta_payload, crc32c) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)""");
        insert.setLong(1, id);
        insert.setLong(2, stream.id());
        insert.setLong(3, row.sequenceNr());
        insert.setLong(4, row.createdAt());
        insert.setInt(5, row.serializerId());
        insert.setString(6, row.manifest());
        insert.setInt(7, size);
        EventTable.setMetadata(insert, 8, row.metadata());
        insert.setLong(11, checksum);
        insert.executeUpdate();
        return replacedIds;
    }

    /** Deletes the rows of the snapshots in the range. Returns their IDs, whose chunks the caller must delete. */
    public List<Long> unpublish(Session session, String persistenceId, SnapshotRange range) throws SQLException {
        Optional<StreamState> stream = eventTable.find(session, persistenceId, /* forUpdate= */ true);
        return stream.isPresent() ? unpublish(session, stream.get(), range) : List.of();
    }

    private static List<Long> unpublish(Session session, StreamState stream, SnapshotRange range) throws SQLException {
        List<Long> ids = new ArrayList<>();
        PreparedStatement select = session.prepare("SELECT id FROM journal_snapshot" + RANGE_CONDITION);
        bind(select, stream.id(), range);
        try (ResultSet rows = select.executeQuery()) {
            while (rows.next()) {
                ids.add(rows.getLong(1));
            }
        }
        PreparedStatement delete = session.prepare("DELETE FROM journal_snapshot WHERE id = ?");
        for (long id : ids) {
            delete.setLong(1, id);
            delete.executeUpdate();
        }
        return ids;
    }

    /** Deletes some chunks of unpublished snapshots. Returns false if none were left. */
    public boolean deleteSomeChunks(Session session, List<Long> ids, int maxChunks) throws SQLException {
        for (long id : ids) {
            PreparedStatement selectLastChunk =
                    session.prepare("SELECT MAX(no) FROM journal_snapshot_chunk WHERE snapshot_id = ?");
            selectLastChunk.setLong(1, id);
            int lastChunkNr;
            try (ResultSet rows = selectLastChunk.executeQuery()) {
                lastChunkNr = rows.next() && rows.getObject(1) != null ? rows.getInt(1) : -1;
            }
            if (lastChunkNr >= 0) {
                PreparedStatement delete =
                        session.prepare("DELETE FROM journal_snapshot_chunk WHERE snapshot_id = ? AND no > ?");
                delete.setLong(1, id);
                delete.setInt(2, lastChunkNr - maxChunks);
                delete.executeUpdate();
                return true;
            }
        }
        return false;
    }

    /** The newest snapshot in the range, verified; empty when there is none. */
    public Optional<SnapshotRow.Loaded> newest(Session session, String persistenceId, SnapshotRange range)
            throws SQLException {
        Optional<StreamState> stream = eventTable.find(session, persistenceId, /* forUpdate= */ false);
        if (stream.isEmpty()) {
            return Optional.empty();
        }
        PreparedStatement select = session.prepare("""
                SELECT id, sequence_nr, created_at, ser_id, ser_manifest, size,
                meta_ser_id, meta_ser_manifest, meta_payload, crc32c FROM journal_snapshot""" + RANGE_CONDITION + " ORDER BY sequence_nr DESC LIMIT 1");
        bind(select, stream.get().id(), range);
        try (ResultSet row = select.executeQuery()) {
            return row.next() ? Optional.of(loadAndVerify(session, persistenceId, row)) : Optional.empty();
        }
    }

    private SnapshotRow.Loaded loadAndVerify(Session session, String persistenceId, ResultSet row) throws SQLException {
        long sequenceNr = row.getLong(2);
        byte[] bytes = new byte[Math.max(0, row.getInt(6))];
        long totalBytes = readChunks(session, row.getLong(1), bytes);
        SnapshotRow snapshot = new SnapshotRow(
                persistenceId,
                sequenceNr,
                row.getLong(3),
                row.getInt(4),
                row.getString(5),
                EventTable.getMetadata(row, 7));
        if (totalBytes != row.getInt(6)) {
            throw JournalDamagedException.at(
                    store.name(),
                    persistenceId,
                    sequenceNr,
                    "the snapshot has " + totalBytes + " bytes, but " + row.getInt(6) + " were written");
        }
        Checksum checksum = snapshot.beginChecksum(bytes.length);
        checksum.addPart(bytes, 0, bytes.length);
        if (snapshot.endChecksum(checksum) != row.getLong(10)) {
            throw JournalDamagedException.at(
                    store.name(), persistenceId, sequenceNr, "the checksum of the snapshot does not match");
        }
        return new SnapshotRow.Loaded(snapshot, new Encoded(snapshot.serializerId(), snapshot.manifest(), bytes));
    }

    /** Returns the total size of the chunks, which differs from the array's length if the snapshot is damaged. */
    private long readChunks(Session session, long id, byte[] destination) throws SQLException {
        PreparedStatement select =
                session.prepare("SELECT bytes FROM journal_snapshot_chunk WHERE snapshot_id = ? ORDER BY no");
        select.setFetchSize(store.streamingFetchSize());
        select.setLong(1, id);
        long totalBytes = 0;
        try (ResultSet rows = select.executeQuery()) {
            while (rows.next()) {
                byte[] chunk = rows.getBytes(1);
                if (totalBytes + chunk.length <= destination.length) {
                    System.arraycopy(chunk, 0, destination, (int) totalBytes, chunk.length);
                }
                totalBytes += chunk.length;
            }
        }
        return totalBytes;
    }

    private static void bind(PreparedStatement statement, long streamId, SnapshotRange range) throws SQLException {
        statement.setLong(1, streamId);
        statement.setLong(2, range.minNr());
        statement.setLong(3, range.maxNr());
        statement.setLong(4, range.minTime());
        statement.setLong(5, range.maxTime());
    }
}
