package io.quorate.consensus.journal.mysql;

import io.quorate.consensus.journal.store.JournalException;
import io.quorate.consensus.journal.store.OwnerIdentity;
import io.quorate.consensus.journal.store.Schema;
import io.quorate.consensus.journal.store.Session;
import io.quorate.consensus.journal.store.StoreSettings;
import java.sql.SQLException;
import java.util.List;

/**
 * The journal's tables on MySQL. Persistence IDs are binary columns, because a text collation would ignore trailing
 * spaces.
 */
public final class MysqlTables {

    /** Names no engine: the session's default is InnoDB, unless a shared backend selects NDB. */
    public static final String OPTIONS = " DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin ROW_FORMAT=DYNAMIC";

    private static final String METADATA_COLUMNS =
            " meta_ser_id INT NULL, meta_ser_manifest VARCHAR(1000) NULL, meta_payload LONGBLOB NULL,";

    static final List<String> CREATE_STATEMENTS = List.of(
            "CREATE TABLE IF NOT EXISTS journal_stream ("
                    + "id BIGINT NOT NULL PRIMARY KEY, persistence_id VARBINARY(" + Schema.MAX_ID_BYTES
                    + ") NOT NULL, highest_nr BIGINT NOT NULL, deleted_to BIGINT NOT NULL,"
                    + " UNIQUE KEY journal_stream_persistence_id (persistence_id))" + OPTIONS,
            "CREATE TABLE IF NOT EXISTS journal_event ("
                    + "stream_id BIGINT NOT NULL, sequence_nr BIGINT NOT NULL, previous_nr BIGINT NOT NULL,"
                    + " written_at BIGINT NOT NULL, writer VARCHAR(100) NOT NULL, manifest VARCHAR(1000) NOT NULL,"
                    + " ser_id INT NOT NULL, ser_manifest VARCHAR(1000) NOT NULL, payload LONGBLOB NOT NULL,"
                    + METADATA_COLUMNS
                    + " crc32c BIGINT NOT NULL, PRIMARY KEY (stream_id, sequence_nr))" + OPTIONS,
            "CREATE TABLE IF NOT EXISTS journal_snapshot ("
                    + "id BIGINT NOT NULL PRIMARY KEY, stream_id BIGINT NOT NULL, sequence_nr BIGINT NOT NULL,"
                    + " created_at BIGINT NOT NULL, ser_id INT NOT NULL, ser_manifest VARCHAR(1000) NOT NULL,"
                    + " size BIGINT NOT NULL," + METADATA_COLUMNS
                    + " crc32c BIGINT NOT NULL, UNIQUE KEY journal_snapshot_nr (stream_id, sequence_nr))" + OPTIONS,
            "CREATE TABLE IF NOT EXISTS journal_snapshot_chunk ("
                    + "snapshot_id BIGINT NOT NULL, no INT NOT NULL, bytes LONGBLOB NOT NULL,"
                    + " PRIMARY KEY (snapshot_id, no))" + OPTIONS,
            "CREATE TABLE IF NOT EXISTS journal_owner ("
                    + "id INT NOT NULL PRIMARY KEY, epoch BIGINT NOT NULL, holder VARCHAR(500) NOT NULL)" + OPTIONS,
            "INSERT IGNORE INTO journal_owner (id, epoch, holder) VALUES (1, 0, '')");

    private MysqlTables() {}

    /**
     * Creates the tables if necessary. Runs no DDL if the tables are complete, because DDL stalls a whole Galera
     * cluster.
     */
    public static void ensureCreated(String storeName, Session session, StoreSettings.Mysql settings)
            throws SQLException {
        if (!exists(session, "journal_schema_version") || !Schema.isCurrent(storeName, session)) {
            requireCreationAllowed(storeName, settings);
            Schema.ensureCreated(storeName, session, CREATE_STATEMENTS, OwnerIdentity.nowMillis());
        }
    }

    static void requireCreationAllowed(String storeName, StoreSettings.Mysql settings) {
        if (!settings.createSchema()) {
            throw new JournalException(storeName + " has no Quorate tables, and SkipOrchestratorDatabaseUpdate or"
                    + " PanicIfDifferentDatabaseDeploy forbids creating them. Start one node once with both set to false;"
                    + " --enable-database-update overrides SkipOrchestratorDatabaseUpdate.");
        }
    }

    public static boolean exists(Session session, String table) throws SQLException {
        return !session.query(
                        "SELECT 1 FROM information_schema.tables WHERE table_schema = DATABASE() AND table_name = ?",
                        row -> true,
                        table)
                .isEmpty();
    }
}
