package io.quorate.consensus.journal.store;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The statements on {@code journal_stream} and {@code journal_event}, which are the same for SQLite and MySQL. */
public final class EventTable {

    /** Limits each deletion step, so that queued writes are not delayed for long. */
    private static final long ROWS_PER_DELETE = 1000;

    private static final String INSERT = """
            INSERT INTO journal_event (stream_id, sequence_nr, previous_nr, written_at, writer, manifest,
            ser_id, ser_manifest, payload, meta_ser_id, meta_ser_manifest, meta_payload, crc32c)
            VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)""";

    private static final String SELECT = """
            SELECT sequence_nr, previous_nr, written_at, writer, manifest,
            ser_id, ser_manifest, payload, meta_ser_id, meta_ser_manifest, meta_payload, crc32c
            FROM journal_event WHERE stream_id = ? AND sequence_nr >= ? AND sequence_nr <= ?
            ORDER BY sequence_nr LIMIT ?""";

    private final JournalStore store;

    public EventTable(JournalStore store) {
        this.store = store;
    }

    /** The stored state of this persistence ID; empty before its first write. */
    public Optional<StreamState> find(Session session, String persistenceId, boolean forUpdate) throws SQLException {
        PreparedStatement select =
                session.prepare("SELECT id, highest_nr, deleted_to FROM journal_stream WHERE persistence_id = ?"
                        + (forUpdate ? store.lockingClause() : ""));
        select.setString(1, persistenceId);
        try (ResultSet rows = select.executeQuery()) {
            return rows.next()
                    ? Optional.of(StreamState.stored(rows.getLong(1), rows.getLong(2), rows.getLong(3)))
                    : Optional.empty();
        }
    }

    public StreamState findOrCreate(Session session, String persistenceId) throws SQLException {
        Optional<StreamState> storedState = find(session, persistenceId, /* forUpdate= */ true);
        return storedState.isPresent() ? storedState.get() : create(session, persistenceId);
    }

    private static StreamState create(Session session, String persistenceId) throws SQLException {
        long id = queryLong(session, "SELECT COALESCE(MAX(id), 0) + 1 FROM journal_stream");
        PreparedStatement insert = session.prepare(
                "INSERT INTO journal_stream (id, persistence_id, highest_nr, deleted_to) VALUES (?, ?, 0, 0)");
        insert.setLong(1, id);
        insert.setString(2, persistenceId);
        insert.executeUpdate();
        return StreamState.stored(id, 0, 0);
    }

    private static long queryLong(Session session, String sql) throws SQLException {
        try (ResultSet rows = session.prepare(sql).executeQuery()) {
            return rows.next() ? rows.getLong(1) : 0;
        }
    }

    /** Whether the last written event is still present, or was deleted on purpose. */
    public boolean isLastEventPresentOrDeleted(Session session, StreamState stream) throws SQLException {
        if (stream.highestNr() == stream.deletedTo()) {
            return true;
        }
        PreparedStatement select = session.prepare("SELECT MAX(sequence_nr) FROM journal_event WHERE stream_id = ?");
        select.setLong(1, stream.id());
        try (ResultSet rows = select.executeQuery()) {
            return rows.next() && rows.getLong(1) == stream.highestNr();
        }
    }

    /** Adds one event to the JDBC batch. Call {@link #flush} after the last event. */
    public void add(Session session, long streamId, long previousNr, EventRow row) throws SQLException {
        PreparedStatement insert = session.prepare(INSERT);
        insert.setLong(1, streamId);
        insert.setLong(2, row.sequenceNr());
        insert.setLong(3, previousNr);
        insert.setLong(4, row.writtenAt());
        insert.setString(5, row.writer());
        insert.setString(6, row.adapterManifest());
        insert.setInt(7, row.event().serializerId());
        insert.setString(8, row.event().manifest());
        insert.setBytes(9, row.event().bytes());
        setMetadata(insert, 10, row.metadata());
        insert.setLong(13, row.checksum(previousNr));
        session.addBatch(insert);
    }

    public void flush(Session session) throws SQLException {
        session.prepare(INSERT).executeBatch();
    }

    /** Sets three columns: serializer ID, manifest and bytes. All are null if there is no metadata. */
    static void setMetadata(PreparedStatement statement, int column, Optional<Encoded> metadata) throws SQLException {
        if (metadata.isPresent()) {
            statement.setInt(column, metadata.get().serializerId());
            statement.setString(column + 1, metadata.get().manifest());
            statement.setBytes(column + 2, metadata.get().bytes());
        } else {
            statement.setNull(column, Types.INTEGER);
            statement.setNull(column + 1, Types.VARCHAR);
            statement.setNull(column + 2, Types.BLOB);
        }
    }

    static Optional<Encoded> getMetadata(ResultSet row, int column) throws SQLException {
        byte[] bytes = row.getBytes(column + 2);
        return bytes == null
                ? Optional.empty()
                : Optional.of(new Encoded(row.getInt(column), row.getString(column + 1), bytes));
    }

    public void saveHighestNrs(Session session, Map<String, StreamState> changedStates) throws SQLException {
        PreparedStatement update = session.prepare("UPDATE journal_stream SET highest_nr = ? WHERE id = ?");
        for (StreamState stream : changedStates.values()) {
            update.setLong(1, stream.highestNr());
            update.setLong(2, stream.id());
            update.addBatch();
        }
        update.executeBatch();
    }

    public void saveDeletedTo(Session session, StreamState stream) throws SQLException {
        PreparedStatement update = session.prepare("UPDATE journal_stream SET deleted_to = ? WHERE id = ?");
        update.setLong(1, stream.deletedTo());
        update.setLong(2, stream.id());
        update.executeUpdate();
    }

    /** Deletes some of the rows that are marked as deleted. Returns false if none were left. */
    public boolean deleteNextBatch(Session session, StreamState stream) throws SQLException {
        PreparedStatement selectLowestNr =
                session.prepare("SELECT MIN(sequence_nr) FROM journal_event WHERE stream_id = ?");
        selectLowestNr.setLong(1, stream.id());
        long lowestNr;
        try (ResultSet rows = selectLowestNr.executeQuery()) {
            lowestNr = rows.next() ? rows.getLong(1) : 0;
        }
        if (lowestNr == 0 || lowestNr > stream.deletedTo()) {
            return false;
        }
        PreparedStatement delete =
                session.prepare("DELETE FROM journal_event WHERE stream_id = ? AND sequence_nr <= ?");
        delete.setLong(1, stream.id());
        delete.setLong(2, Math.min(stream.deletedTo(), lowestNr + ROWS_PER_DELETE - 1));
        delete.executeUpdate();
        return true;
    }

    /**
     * Verifies the events and passes them to the sink in order, holding only one in memory at a time.
     *
     * @param max the maximum number of events
     * @throws JournalDamagedException at the first missing or corrupt event
     */
    public void replay(Session session, String persistenceId, long from, long to, long max, Consumer<EventRow> sink)
            throws SQLException {
        Optional<StreamState> storedState = find(session, persistenceId, /* forUpdate= */ false);
        if (storedState.isEmpty() || max <= 0) {
            return;
        }
        StreamState stream = storedState.get();
        long fromNr = Math.max(from, stream.deletedTo() + 1);
        ReplayCheck check = new ReplayCheck(stream, fromNr);
        if (fromNr > to) {
            return;
        }
        try {
            if (readEvents(session, persistenceId, stream.id(), fromNr, to, max, check, sink) < max) {
                throwIfDamaged(check.checkEnd(to), persistenceId, check.lastNr() + 1);
            }
        } catch (SQLException e) {
            throw new SQLException(
                    "reading persistence id '" + persistenceId + "' after sequence number " + check.lastNr() + ": "
                            + e.getMessage(),
                    e.getSQLState(),
                    e.getErrorCode(),
                    e);
        }
    }

    private long readEvents(
            Session session,
            String persistenceId,
            long streamId,
            long from,
            long to,
            long max,
            ReplayCheck check,
            Consumer<EventRow> sink)
            throws SQLException {
        PreparedStatement select = session.prepare(SELECT);
        select.setFetchSize(store.streamingFetchSize());
        select.setLong(1, streamId);
        select.setLong(2, from);
        select.setLong(3, to);
        select.setLong(4, max);
        long count = 0;
        try (ResultSet rows = select.executeQuery()) {
            while (rows.next()) {
                long previousNr = rows.getLong(2);
                EventRow row = toEventRow(persistenceId, rows);
                if (row.checksum(previousNr) != rows.getLong(12)) {
                    throw JournalDamagedException.at(
                            store.name(), persistenceId, row.sequenceNr(), "its checksum does not match");
                }
                throwIfDamaged(check.checkNext(row.sequenceNr(), previousNr), persistenceId, row.sequenceNr());
                sink.accept(row);
                count++;
            }
        }
        return count;
    }

    private void throwIfDamaged(Optional<String> problem, String persistenceId, long sequenceNr) {
        problem.ifPresent(text -> {
            throw JournalDamagedException.at(store.name(), persistenceId, sequenceNr, text);
        });
    }

    private static EventRow toEventRow(String persistenceId, ResultSet row) throws SQLException {
        return new EventRow(
                persistenceId,
                row.getLong(1),
                row.getLong(3),
                row.getString(4),
                row.getString(5),
                new Encoded(row.getInt(6), row.getString(7), row.getBytes(8)),
                getMetadata(row, 9));
    }
}
