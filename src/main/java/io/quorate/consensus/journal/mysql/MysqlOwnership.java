package io.quorate.consensus.journal.mysql;

import io.quorate.consensus.journal.store.JournalDamagedException;
import io.quorate.consensus.journal.store.JournalInUseException;
import io.quorate.consensus.journal.store.OwnerIdentity;
import io.quorate.consensus.journal.store.Session;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ensures that only one process writes a MySQL journal, with two mechanisms:
 *
 * <ul>
 *   <li>A named lock ({@code GET_LOCK}) on a dedicated connection prevents a second process from starting. The lock
 *       is released when the connection closes, so a dead process does not block its successor.
 *   <li>The epoch in {@code journal_owner} fences an owner that lost its named lock without noticing. Each new owner
 *       increments it, and every write transaction checks it.
 * </ul>
 *
 * <p>For the writer's thread only.
 */
final class MysqlOwnership {

    private static final Logger LOG = LoggerFactory.getLogger(MysqlOwnership.class);

    /** How long to wait for the lock of a process that was just killed: the server takes a moment to notice. */
    private static final int LOCK_WAIT_SECONDS = 1;

    private final String storeName;
    private final MysqlConnections connections;
    private final String identity = OwnerIdentity.describe();
    private @Nullable Session lock;

    /** Quoted as an SQL literal. */
    private String lockName = "''";

    private long epoch;

    MysqlOwnership(String storeName, MysqlConnections connections) {
        this.storeName = storeName;
        this.connections = connections;
    }

    /** Takes the named lock, or throws {@link JournalInUseException}. Returns the session that holds it. */
    Session lock() throws SQLException {
        Connection connection = connections.openForWriting();
        boolean isAcquired = false;
        try {
            Session session = new Session(connection);
            lockName = lockName(session.queryText("SELECT DATABASE()"));
            if (!session.queryText("SELECT GET_LOCK(" + lockName + ", " + LOCK_WAIT_SECONDS + ")")
                    .equals("1")) {
                throw JournalInUseException.heldBy(storeName, describeLockHolder(session));
            }
            lock = session;
            isAcquired = true;
            return session;
        } finally {
            if (!isAcquired) {
                MysqlConnections.abort(connection);
            }
        }
    }

    /** Lock names are global to the server and limited to 64 characters, so the name uses a hash of the schema name. */
    static String lockName(String schema) {
        return "'quorate-journal-" + UUID.nameUUIDFromBytes(schema.getBytes(StandardCharsets.UTF_8)) + "'";
    }

    private String describeLockHolder(Session session) throws SQLException {
        String connectionId = session.queryText("SELECT IS_USED_LOCK(" + lockName + ")");
        String holder;
        try {
            holder = session.queryText("SELECT holder FROM journal_owner WHERE id = 1");
        } catch (SQLException e) {
            // The holder has not created the tables yet.
            holder = "another process";
        }
        return holder + " (server connection " + connectionId + ")";
    }

    /** Takes ownership with a new epoch. The tables must exist, and this process must hold the lock. */
    void beginEpoch() throws SQLException {
        Session session = lockSession();
        PreparedStatement update =
                session.prepare("UPDATE journal_owner SET epoch = epoch + 1, holder = ? WHERE id = 1");
        update.setString(1, identity);
        update.executeUpdate();
        epoch = Long.parseLong(session.queryText("SELECT epoch FROM journal_owner WHERE id = 1"));
        session.connection().commit();
    }

    /** Call at the start of a write transaction. Its row lock blocks a takeover until the transaction ends. */
    void verifyEpoch(Session session) throws SQLException {
        ResultSet rows = session.prepare("SELECT epoch, holder FROM journal_owner WHERE id = 1 LOCK IN SHARE MODE")
                .executeQuery();
        try (rows) {
            if (!rows.next()) {
                throw JournalDamagedException.inDatabase(storeName, "the row of journal_owner is missing", null);
            }
            if (rows.getLong(1) != epoch) {
                throw JournalInUseException.takenOverBy(storeName, rows.getString(2));
            }
        }
    }

    /**
     * Keeps the lock's connection alive. If the connection was lost, takes the lock again, and throws if another
     * process now holds the lock.
     */
    void renew() throws SQLException {
        Session session = lock;
        if (session != null && isHeldBy(session)) {
            return;
        }
        close();
        verifyEpoch(lock());
        lockSession().connection().commit();
        LOG.info("Reacquired the journal lock after its connection was lost [{}]", storeName);
    }

    private boolean isHeldBy(Session session) {
        try {
            String lockCheckResult =
                    session.queryText("SELECT COALESCE(IS_USED_LOCK(" + lockName + ") = CONNECTION_ID(), 0)");
            session.connection().commit();
            return lockCheckResult.equals("1");
        } catch (SQLException e) {
            LOG.debug("Journal's lock connection is broken", e);
            return false;
        }
    }

    private Session lockSession() {
        Session session = lock;
        if (session == null) {
            throw new IllegalStateException("The lock of " + storeName + " is not held");
        }
        return session;
    }

    /** Releases the lock, so that the next process need not wait for the server to notice the disconnect. */
    void close() {
        Session session = lock;
        lock = null;
        if (session == null) {
            return;
        }
        try {
            session.queryText("SELECT RELEASE_LOCK(" + lockName + ")");
            session.connection().close();
        } catch (SQLException e) {
            LOG.debug("Lock connection is broken; the server releases the lock automatically", e);
            MysqlConnections.abort(session.connection());
        }
    }
}
