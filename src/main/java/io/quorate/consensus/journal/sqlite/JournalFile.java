package io.quorate.consensus.journal.sqlite;

import io.quorate.consensus.journal.store.Session;
import io.quorate.consensus.journal.store.UsedStreams;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Set;
import org.sqlite.SQLiteOpenMode;

/** Reads an SQLite journal without creating, locking or changing it. */
public final class JournalFile {

    private JournalFile() {}

    /**
     * The persistence IDs that are in use, as {@link UsedStreams} determines them; empty if there is no journal at this
     * absolute path.
     */
    public static Set<String> usedPersistenceIds(Path file) throws SQLException {
        if (!Files.exists(file)) {
            return Set.of();
        }
        SqliteLibrary.load(Objects.requireNonNull(file.getParent()));
        try (Connection connection = new DataFile(file).connect(SQLiteOpenMode.READONLY);
                Session session = new Session(connection)) {
            return DataFile.hasTable(session, "journal_stream") ? UsedStreams.of(session) : Set.of();
        }
    }
}
