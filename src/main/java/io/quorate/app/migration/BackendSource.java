package io.quorate.app.migration;

import com.typesafe.config.ConfigFactory;
import io.quorate.app.settings.JournalSettingsMapper;
import io.quorate.config.Configuration;
import io.quorate.config.keys.BackendKeys;
import io.quorate.consensus.journal.mysql.MysqlConnections;
import io.quorate.consensus.journal.store.StoreSettings;
import io.quorate.service.api.v2.ImportRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import java.util.stream.Stream;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteErrorCode;

/**
 * Reads the backend database of orchestrator or ham4db in one read-only transaction. The result is empty if the
 * database has the tables of neither program.
 */
public final class BackendSource {

    private static final int BUSY_TIMEOUT_MILLIS = 10_000;

    private BackendSource() {}

    private static boolean isMysql(Configuration c) {
        return c.get(BackendKeys.BACKEND_DB).equalsIgnoreCase("mysql");
    }

    static boolean mayExist(Configuration c) {
        return isMysql(c) || Files.isRegularFile(file(c));
    }

    /**
     * Returns the path in {@code SQLite3DataFile}. Orchestrator's SQLite driver also accepts the form
     * {@code file:PATH?OPTIONS}, so the prefix and the options are removed.
     */
    private static Path file(Configuration c) {
        return Path.of(c.get(BackendKeys.SQLITE3_DATA_FILE).replaceAll("^file:|\\?.*", ""));
    }

    public static Optional<ImportRequest> read(Configuration c) {
        return isMysql(c) ? readMysql(c) : readSqlite(file(c));
    }

    public static Optional<ImportRequest> readSqlite(Path file) {
        String source = file.toAbsolutePath().toString();
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new SourceException(source, "the file does not exist or this user cannot read it");
        }
        try {
            return readFile(file.toRealPath(), source, /* isFirstAttempt= */ true);
        } catch (SQLException | IOException e) {
            boolean isBusy = e instanceof SQLException sqlException
                    && sqlException.getErrorCode() == SQLiteErrorCode.SQLITE_BUSY.code;
            throw new SourceException(
                    source,
                    e.getMessage() + (isBusy ? "; try again" : "; repair the SQLite file or use an intact copy"),
                    isBusy);
        }
    }

    /**
     * Reads the SQLite file without creating any other files. Even a read-only connection creates -wal and -shm
     * files, and orchestrator may be unable to open its database if it does not own them. A database without a
     * -wal or -journal file is therefore opened as immutable, which takes no locks. If the file changes during that
     * read, it is read again with locks.
     */
    private static Optional<ImportRequest> readFile(Path file, String source, boolean isFirstAttempt)
            throws SQLException, IOException {
        var lastModified = Files.getLastModifiedTime(file);
        boolean opensAsImmutable = isFirstAttempt
                && Stream.of("-wal", "-journal").noneMatch(suffix -> Files.exists(Path.of(file + suffix)));
        SQLiteConfig config = new SQLiteConfig();
        config.setReadOnly(true);
        config.setBusyTimeout(BUSY_TIMEOUT_MILLIS);
        try (Connection connection =
                config.createConnection("jdbc:sqlite:" + file.toUri() + (opensAsImmutable ? "?immutable=1" : ""))) {
            connection.setAutoCommit(false);
            Optional<ImportRequest> state =
                    new BackendReader(new BackendTables(connection, "SELECT name FROM sqlite_master")).read(source);
            if (state.isPresent()) {
                requireIntact(connection);
            }
            if (!opensAsImmutable || lastModified.equals(Files.getLastModifiedTime(file))) {
                return state;
            }
        } catch (SQLException e) {
            if (!opensAsImmutable || lastModified.equals(Files.getLastModifiedTime(file))) {
                throw e;
            }
        }
        return readFile(file, source, /* isFirstAttempt= */ false);
    }

    /** Runs SQLite's integrity check, because a damaged page or index can hide rows without failing a query. */
    private static void requireIntact(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery("PRAGMA integrity_check(1)")) {
            if (result.next() && !"ok".equals(result.getString(1))) {
                throw new SQLException(
                        "the integrity check failed: " + result.getString(1).replace('\n', ' '));
            }
        }
    }

    private static Optional<ImportRequest> readMysql(Configuration c) {
        MysqlConnections backend = new MysqlConnections(StoreSettings.from(JournalSettingsMapper.config(c)
                        .withFallback(ConfigFactory.load())
                        .getConfig("quorate.journal.store"))
                .mysql());
        boolean wereTablesListed = false;
        try (Connection connection = backend.open();
                Statement statement = connection.createStatement()) {
            statement.execute("START TRANSACTION READ ONLY");
            BackendTables tables = new BackendTables(connection, "SHOW TABLES");
            wereTablesListed = true;
            return new BackendReader(tables).read(backend.name());
        } catch (SQLException e) {
            boolean isUnreachable =
                    !wereTablesListed || String.valueOf(e.getSQLState()).startsWith("08");
            throw new SourceException(
                    backend.name(),
                    String.valueOf(e.getMessage()).lines().findFirst().orElse("")
                            + (isUnreachable
                                    ? "; check the server and the MySQLOrchestrator settings"
                                    : "; check the table and the account's SELECT privilege"),
                    isUnreachable);
        }
    }
}
