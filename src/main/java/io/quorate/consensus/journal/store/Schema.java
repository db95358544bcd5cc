package io.quorate.consensus.journal.store;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;

/**
 * Creates the journal's tables and checks their version. Tables from a newer Quorate version cause an error and are
 * left unchanged. There is only one version so far, so there is no upgrade step.
 */
public final class Schema {

    /** Longest persistence id in UTF-8 bytes; MySQL's key column has this length. */
    public static final int MAX_ID_BYTES = 1000;

    static final int VERSION = 1;

    private static final String CREATE_VERSION_TABLE = "CREATE TABLE IF NOT EXISTS journal_schema_version ("
            + "version INTEGER NOT NULL PRIMARY KEY, created_at BIGINT NOT NULL)";

    private Schema() {}

    /**
     * Creates the tables if they are missing. The version is written last, so the call can be repeated after a crash.
     *
     * @param createStatements idempotent statements
     */
    public static void ensureCreated(String storeName, Session session, List<String> createStatements, long nowMillis)
            throws SQLException {
        session.execute(CREATE_VERSION_TABLE);
        if (!isCurrent(storeName, session)) {
            create(session, createStatements, nowMillis);
        }
    }

    /** Whether the tables are complete. The version table must exist. Throws if a newer program created them. */
    public static boolean isCurrent(String storeName, Session session) throws SQLException {
        int storedVersion = version(session);
        if (storedVersion > VERSION) {
            throw new JournalException("The journal in " + storeName + " has table version " + storedVersion
                    + "; this program supports versions up to " + VERSION
                    + ". Start the newer program that wrote the journal, or give this node its own journal.");
        }
        return storedVersion == VERSION;
    }

    private static int version(Session session) throws SQLException {
        ResultSet rows = session.prepare("SELECT MAX(version) FROM journal_schema_version")
                .executeQuery();
        try (rows) {
            return rows.next() ? rows.getInt(1) : 0;
        }
    }

    /** Runs an UPDATE that changes nothing. MySQL still locks the row and commits. */
    public static boolean touch(Session session) throws SQLException {
        return session.prepare("UPDATE journal_schema_version SET created_at = created_at WHERE version = " + VERSION)
                        .executeUpdate()
                >= 0;
    }

    private static void create(Session session, List<String> createStatements, long nowMillis) throws SQLException {
        for (String statement : createStatements) {
            session.execute(statement);
        }
        PreparedStatement insert =
                session.prepare("INSERT INTO journal_schema_version (version, created_at) VALUES (?, ?)");
        insert.setInt(1, VERSION);
        insert.setLong(2, nowMillis);
        insert.executeUpdate();
    }
}
