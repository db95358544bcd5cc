package io.quorate.consensus.journal.shared;

import io.quorate.consensus.journal.mysql.MysqlTables;
import io.quorate.consensus.journal.store.Session;
import java.sql.SQLException;

/**
 * The statements on {@code journal_lease}. Every transaction that changes the log first changes this row, so two
 * writers always conflict. On one server they conflict on the row lock. On different members of a Galera or Group
 * Replication cluster, one of them fails certification.
 */
public final class LeaseTable {

    static final String CREATE =
            "CREATE TABLE IF NOT EXISTS journal_lease (id INT NOT NULL PRIMARY KEY, epoch BIGINT NOT NULL,"
                    + " version BIGINT NOT NULL, holder VARCHAR(64) NOT NULL, successor VARCHAR(64) NOT NULL,"
                    + " millis BIGINT NOT NULL, log_hash BIGINT NOT NULL)" + MysqlTables.OPTIONS;

    static final String INSERT_INITIAL_ROW = "INSERT IGNORE INTO journal_lease VALUES (1, 0, 0, '', '', 0, 0)";

    /**
     * An SQL condition that is true only while the lease has the epoch that the writer binds as the parameter.
     * Statement-based replication evaluates the condition again on each replica. Late statements from a former primary
     * therefore change nothing on a server that has a newer epoch.
     */
    static final String EPOCH_CONDITION = "(SELECT epoch FROM journal_lease WHERE id = 1) = ?";

    /** Locks the rows in the order in which a writer does. */
    private static final String SELECT =
            "SELECT STRAIGHT_JOIN l.epoch, l.version, l.holder, l.successor, l.millis, o.epoch, s.highest_nr, l.log_hash"
                    + " FROM journal_lease l, journal_owner o, journal_stream s WHERE l.id = 1 AND o.id = 1 AND s.persistence_id = ?";

    private LeaseTable() {}

    /** Reads the lease and the end of the log as one commit left them. */
    public static Lease read(SharedStore store) {
        return store.run(session -> read(store, session));
    }

    static Lease read(SharedStore store, Session session) throws SQLException {
        return select(session, SELECT + store.consistentReadClause());
    }

    /** Like {@link #read(SharedStore)}, but takes no lock if the lease is unchanged, and so waits for no paused leader. */
    public static Lease poll(SharedStore store, Lease knownLease) {
        Lease lease = store.run(session -> select(session, SELECT));
        return store.hasConsistentReads() || lease.equals(knownLease) ? lease : read(store);
    }

    private static Lease select(Session session, String sql) throws SQLException {
        return session
                .query(
                        sql,
                        row -> new Lease(
                                row.getLong(1),
                                row.getLong(2),
                                row.getString(3),
                                row.getString(4),
                                row.getLong(5),
                                row.getLong(6),
                                new SharedLogPosition(row.getLong(7), row.getLong(8))),
                        SharedJournal.PERSISTENCE_ID)
                .stream()
                .findFirst()
                .orElseThrow(
                        () -> new SQLException("a row of journal_lease, journal_owner or journal_stream is missing"));
    }

    /** Begins an epoch. Returns false and changes nothing if the lease has changed since it was read. */
    public static boolean acquire(Session session, Lease expectedLease, Lease nextLease) throws SQLException {
        if (!select(session, SELECT + " FOR UPDATE").equals(expectedLease)) {
            return false;
        }
        session.update(
                "UPDATE journal_lease SET epoch = ?, version = ?, holder = ?, successor = '', millis = ?, log_hash = ? WHERE id = 1 AND epoch < ?",
                nextLease.epoch(),
                nextLease.version(),
                nextLease.holder(),
                nextLease.durationMillis(),
                nextLease.logEnd().hash(),
                nextLease.epoch());
        // Fences a node with LogMode single that has lost its named lock.
        session.update(
                "UPDATE journal_owner SET epoch = ?, holder = ? WHERE id = 1 AND " + EPOCH_CONDITION,
                nextLease.epoch(),
                "a node with LogMode shared",
                nextLease.epoch());
        return true;
    }

    /**
     * Stores the next version of the lease within an epoch. Returns false if another writer has changed the lease since
     * the previous version.
     */
    public static boolean advance(Session session, Lease nextLease) throws SQLException {
        return session.update(
                        "UPDATE journal_lease SET version = ?, holder = ?, successor = ?, log_hash = ? WHERE id = 1"
                                + " AND epoch = ? AND version = ? AND epoch = (SELECT o.epoch FROM journal_owner o WHERE o.id = 1 LOCK IN SHARE MODE)",
                        nextLease.version(),
                        nextLease.holder(),
                        nextLease.successor(),
                        nextLease.logEnd().hash(),
                        nextLease.epoch(),
                        nextLease.version() - 1)
                == 1;
    }
}
