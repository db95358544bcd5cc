package io.quorate.consensus.journal.sqlite;

import io.quorate.consensus.journal.store.Session;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteOpenMode;

/** The table {@code quorate_backup} in {@code SQLite3DataFile}, which holds one backup in chunks. Not thread-safe. */
public final class BackupTable implements AutoCloseable {

    private static final int CHUNK_BYTES = 256 * 1024;

    /** Identifies a backup by the journal that it was taken from and the time at which it was taken. */
    public record Version(String journalId, long takenAtMillis) {}

    /** Writes a backup and closes the stream. {@link BackupTable#write} passes the return value on to its caller. */
    public interface ContentWriter {
        int writeTo(OutputStream out) throws IOException;
    }

    private final DataFile file;
    private @Nullable Session writer;
    private @Nullable Object fileKey;

    public BackupTable(Path path) {
        this.file = new DataFile(path);
    }

    /** Empty if the file holds no backup. */
    public Optional<Version> version() throws SQLException {
        if (!Files.exists(file.path())) {
            return Optional.empty();
        }
        // Open the file for writing, because a read-only connection could not roll back a write that a crash
        // interrupted.
        try (Connection connection = file.connect(SQLiteOpenMode.READWRITE);
                Session session = new Session(connection)) {
            return !DataFile.hasTable(session, "quorate_backup")
                    ? Optional.empty()
                    : session
                            .query(
                                    "SELECT journal, written_at FROM quorate_backup LIMIT 1",
                                    row -> new Version(row.getString(1), row.getLong(2)))
                            .stream()
                            .findFirst();
        }
    }

    public void copyTo(OutputStream out) throws SQLException, IOException {
        try (Connection connection = file.connect(SQLiteOpenMode.READONLY);
                Session session = new Session(connection);
                ResultSet rows = session.prepare("SELECT bytes FROM quorate_backup ORDER BY chunk")
                        .executeQuery()) {
            while (rows.next()) {
                out.write(Objects.requireNonNullElse(rows.getBytes(1), new byte[0]));
            }
        }
    }

    /** Replaces the backup in one transaction, and returns the value that {@code content} returned. */
    public int write(Version version, ContentWriter content) throws SQLException, IOException {
        boolean isWritten = false;
        try {
            Session session = writer();
            session.execute("BEGIN IMMEDIATE");
            session.execute(
                    "CREATE TABLE IF NOT EXISTS quorate_backup (chunk INTEGER PRIMARY KEY, journal TEXT NOT NULL, written_at INTEGER NOT NULL, bytes BLOB NOT NULL)");
            session.execute("DELETE FROM quorate_backup");
            int result =
                    content.writeTo(new BufferedOutputStream(new ChunkOutputStream(session, version), CHUNK_BYTES));
            session.execute("COMMIT");
            // Empty the write-ahead log. A non-empty log left by a crash would corrupt a restored database file that
            // is later moved to this path.
            session.execute("PRAGMA wal_checkpoint(TRUNCATE)");
            isWritten = true;
            return result;
        } finally {
            if (!isWritten) {
                close();
            }
        }
    }

    /**
     * The write connection. It stays open between backups, because opening and closing a file in WAL mode briefly locks
     * readers out.
     */
    private Session writer() throws SQLException, IOException {
        SqliteFile.create(file.path());
        Object currentFileKey =
                Files.readAttributes(file.path(), BasicFileAttributes.class).fileKey();
        if (writer == null || !Objects.equals(currentFileKey, fileKey)) {
            close();
            fileKey = currentFileKey;
            writer = new Session(file.connect(SQLiteOpenMode.READWRITE));
            // Switch to WAL mode only if the file has no other tables. A file with orchestrator's tables keeps its
            // journal mode.
            if (writer.queryText("SELECT COUNT(*) FROM sqlite_master WHERE name <> 'quorate_backup'")
                    .equals("0")) {
                writer.execute("PRAGMA journal_mode = WAL");
            }
        }
        return writer;
    }

    @Override
    public void close() throws SQLException {
        Session session = writer;
        writer = null;
        if (session != null) {
            session.connection().close();
        }
    }

    /** Inserts one row for each call of {@code write}. */
    private static final class ChunkOutputStream extends OutputStream {
        private final Session session;
        private final Version version;

        ChunkOutputStream(Session session, Version version) {
            this.session = session;
            this.version = version;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            try {
                session.update(
                        "INSERT INTO quorate_backup (journal, written_at, bytes) VALUES (?, ?, ?)",
                        version.journalId(),
                        version.takenAtMillis(),
                        Arrays.copyOfRange(bytes, offset, offset + length));
            } catch (SQLException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
    }
}
