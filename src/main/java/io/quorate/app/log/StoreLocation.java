package io.quorate.app.log;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.quorate.app.settings.JournalSettingsMapper;
import io.quorate.app.settings.RaftSettingsMapper;
import io.quorate.config.Configuration;
import io.quorate.config.keys.BackendKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.RaftKeys;
import io.quorate.consensus.journal.mysql.MysqlConnections;
import io.quorate.consensus.journal.mysql.MysqlTables;
import io.quorate.consensus.journal.shared.SharedJournal;
import io.quorate.consensus.journal.sqlite.JournalFile;
import io.quorate.consensus.journal.store.Session;
import io.quorate.consensus.journal.store.StoreSettings;
import io.quorate.consensus.journal.store.UsedStreams;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Where a node with this configuration stores its state: a database, and either the Raft log or the non-Raft log in it.
 * Single nodes and nodes of a shared backend use the same non-Raft log.
 */
record StoreLocation(Configuration configuration) {

    private static final int UNKNOWN_DATABASE = 1049;
    private static final String RAFT_STREAM_PREFIX = "raft-log-";

    /** The locations that the configuration would have with another {@code BackendDB} or {@code RaftEnabled}. */
    List<StoreLocation> alternatives() {
        List<StoreLocation> locations = new ArrayList<>();
        if (isSet(BackendKeys.SQLITE3_DATA_FILE)) {
            StoreLocation singleNodeLocation = withBackend("sqlite", "single");
            locations.add(singleNodeLocation);
            // An earlier configuration may have set RaftDataDir to the directory of the data file. In that case the
            // Raft log and the non-Raft log are in the same SQLite file.
            locations.add(withBackend("sqlite", "raft")
                    .withRaftDataDir(JournalSettingsMapper.file(singleNodeLocation.configuration)
                            .resolveSibling(".")));
        }
        if (isSet(RaftKeys.RAFT_DATA_DIR)) {
            locations.add(withBackend("sqlite", "raft"));
        }
        if (isSet(BackendKeys.MYSQL_ORCHESTRATOR_DATABASE) && isSet(BackendKeys.MYSQL_ORCHESTRATOR_USER)) {
            locations.add(withBackend("mysql", "single"));
            locations.add(withBackend("mysql", "raft"));
        }
        Set<String> seenNames = new HashSet<>(Set.of(toString()));
        return locations.stream()
                .filter(location -> seenNames.add(location.toString()))
                .toList();
    }

    private boolean isSet(Key<String> key) {
        return !configuration.get(key).isEmpty();
    }

    private StoreLocation withBackend(String backend, String mode) {
        return new StoreLocation(
                configuration.with(BackendKeys.BACKEND_DB, backend).with(RaftKeys.LOG_MODE, mode));
    }

    private StoreLocation withRaftDataDir(Path raftDirectory) {
        return new StoreLocation(configuration.with(RaftKeys.RAFT_DATA_DIR, raftDirectory.toString()));
    }

    /** Names the database, for messages and as a map key. Locations in the same database have the same name. */
    String database() {
        return JournalSettingsMapper.isMysql(configuration)
                ? "the MySQL schema " + JournalSettingsMapper.description(configuration)
                : JournalSettingsMapper.file(configuration).normalize().toString();
    }

    /** Returns the journal streams in the database that contain data. Connects to the database, and changes nothing. */
    Set<String> usedStreams() throws SQLException {
        if (!JournalSettingsMapper.isMysql(configuration)) {
            return JournalFile.usedPersistenceIds(JournalSettingsMapper.file(configuration));
        }
        // Use a short read timeout: a backend that the node no longer uses may hang, and must not delay the start.
        Config journalConfig = JournalSettingsMapper.config(
                        configuration.with(BackendKeys.MYSQL_ORCHESTRATOR_READ_TIMEOUT_SECONDS, 5))
                .withFallback(ConfigFactory.load());
        StoreSettings settings = StoreSettings.from(journalConfig.getConfig("quorate.journal.store"));
        try (Connection connection = new MysqlConnections(settings.mysql()).open();
                Session session = new Session(connection)) {
            return MysqlTables.exists(session, "journal_event") ? UsedStreams.of(session) : Set.of();
        } catch (SQLException e) {
            if (e.getErrorCode() == UNKNOWN_DATABASE) {
                return Set.of();
            }
            throw e;
        }
    }

    boolean hasStreamIn(Set<String> streams) {
        return RaftSettingsMapper.isRaftMode(configuration)
                ? streams.stream().anyMatch(stream -> stream.startsWith(RAFT_STREAM_PREFIX))
                : streams.contains(SharedJournal.PERSISTENCE_ID);
    }

    @Override
    public String toString() {
        return database() + (RaftSettingsMapper.isRaftMode(configuration) ? " (with Raft)" : " (without Raft)");
    }
}
