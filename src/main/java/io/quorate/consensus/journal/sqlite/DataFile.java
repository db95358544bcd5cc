package io.quorate.consensus.journal.sqlite;

import io.quorate.consensus.journal.store.ElectionRow;
import io.quorate.consensus.journal.store.Session;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Properties;
import org.sqlite.SQLiteOpenMode;

/**
 * The SQLite file that the {@code SQLite3DataFile} setting names. It may also hold the tables of orchestrator or
 * ham4db.
 */
public record DataFile(Path path) {

    /** The orchestrator or ham4db node that currently holds the leader election row in this file, if any. */
    public Optional<String> activeOrchestratorNode() throws SQLException {
        if (!Files.exists(path)) {
            return Optional.empty();
        }
        try (Connection connection = connect(SQLiteOpenMode.READONLY);
                Session session = new Session(connection)) {
            for (ElectionRow row : ElectionRow.values()) {
                if (hasTable(session, row.table())) {
                    // abs() keeps a timestamp far in the future, from a host whose clock was ahead, from looking like
                    // an active holder.
                    Optional<String> holder =
                            row.holder(session, column -> "abs(unixepoch() - unixepoch(" + column + "))");
                    if (holder.isPresent()) {
                        return holder;
                    }
                }
            }
            return Optional.empty();
        }
    }

    Connection connect(SQLiteOpenMode mode) throws SQLException {
        Properties properties = new Properties();
        properties.setProperty("open_mode", Integer.toString(mode.flag));
        properties.setProperty("busy_timeout", "2000");
        return DriverManager.getConnection("jdbc:sqlite:" + path.toUri(), properties);
    }

    static boolean hasTable(Session session, String table) throws SQLException {
        return !session.query("SELECT 1 FROM sqlite_master WHERE type = 'table' AND name = ?", row -> true, table)
                .isEmpty();
    }
}
