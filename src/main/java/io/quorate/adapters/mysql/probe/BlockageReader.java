package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SessionRunner;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.Blockage;
import io.quorate.model.LockWait;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds the locks and long transactions that block a replica. A check is skipped if the server does not support it or
 * the account lacks the privilege.
 */
public final class BlockageReader {

    /**
     * Lists global read locks, backup locks and table locks. The result is empty if metadata locks are not
     * instrumented, which is the default before MySQL 8.0.
     */
    static final String HELD_LOCKS = "SELECT DISTINCT object_type FROM performance_schema.metadata_locks"
            + " WHERE lock_status = 'GRANTED' AND ((object_type IN ('GLOBAL', 'BACKUP LOCK') AND lock_type = 'SHARED')"
            + " OR (object_type = 'TABLE' AND lock_type IN ('SHARED_READ_ONLY', 'SHARED_NO_READ_WRITE')))";

    /**
     * Lists pending {@code STOP REPLICA} statements, and appliers that are waiting or running DDL. The {@code time}
     * column is not used, because for an applier it holds the age of the event being applied. Instead, DDL counts as
     * long-running if two consecutive reads show it.
     */
    private static final String BLOCKED_THREADS_QUERY = "SELECT user, state FROM information_schema.processlist"
            + " WHERE info LIKE 'STOP SLAVE%' OR info LIKE 'STOP REPLICA%' OR (user = 'system user'"
            + " AND (state LIKE 'Waiting for %lock' OR state LIKE 'Waiting for semi-sync ACK%'"
            + " OR state IN ('Waiting for table flush', 'Waiting for disk space',"
            + " 'altering table', 'copy to tmp table')))";

    /**
     * Finds an applier transaction that waits for a lock or has run for more than two seconds. An idle applier with an
     * open transaction is excluded, because it only waits for the remaining events and can be stopped. InnoDB reports
     * {@code trx_started} in the system time zone.
     */
    private static final String APPLIER_TRANSACTIONS_QUERY =
            "SELECT t.trx_state AS state FROM information_schema.innodb_trx t"
                    + " JOIN information_schema.processlist p ON p.id = t.trx_mysql_thread_id WHERE p.user = 'system user'"
                    + " AND (t.trx_state = 'LOCK WAIT' OR (t.trx_started"
                    + " < CONVERT_TZ(UTC_TIMESTAMP(), '+00:00', 'SYSTEM') - INTERVAL 2 SECOND"
                    + " AND p.state NOT LIKE 'Waiting for %' AND p.state NOT LIKE '%has read all relay log%'))"
                    + " ORDER BY t.trx_state = 'LOCK WAIT' DESC LIMIT 1";

    private static final int LOCK_WAIT_TIMEOUT = 1205;

    private final SessionRunner calls;
    private final ServerProfile.Source script;
    private final Runnable disconnect;

    /** @param disconnect closes the connection that {@code calls} uses */
    public BlockageReader(SessionRunner calls, ServerProfile.Source script, Runnable disconnect) {
        this.calls = calls;
        this.script = script;
        this.disconnect = disconnect;
    }

    /**
     * Confirms a blockage with a second read, because short lock waits are normal. The pause between the reads is
     * longer than the 100 ms for which InnoDB caches its transaction list.
     */
    public Optional<Blockage> read(boolean hasBacklog) throws ServerException {
        if (readOnce(hasBacklog).isEmpty()) {
            return Optional.empty();
        }
        calls.call(session -> session.query("DO SLEEP(0.12)"));
        return readOnce(hasBacklog);
    }

    /** The sessions for whose lock the applier waits; empty if it waits for no lock. */
    public Optional<LockWait> readLockWait() throws ServerException {
        return calls.call(session -> {
            boolean waitsForMetadataLock = queryIfAllowed(session, BLOCKED_THREADS_QUERY).stream()
                    .anyMatch(thread -> thread.textOrEmpty("user").equals("system user")
                            && thread.textOrEmpty("state").matches("Waiting for (.* lock|table flush)"));
            boolean waitsForRowLock = !waitsForMetadataLock
                    && Row.firstOf(queryIfAllowed(session, APPLIER_TRANSACTIONS_QUERY))
                            .equals(Optional.of("LOCK WAIT"));
            return waitsForMetadataLock || waitsForRowLock
                    ? Optional.of(new LockWaitReader(
                                    session, script.loadProfile(session).version(), List.of())
                            .readHolders(waitsForRowLock, /* seconds= */ 1))
                    : Optional.empty();
        });
    }

    private Optional<Blockage> readOnce(boolean hasBacklog) throws ServerException {
        Optional<Blockage> applierBlockage = calls.call(session -> findApplierBlockage(session, hasBacklog));
        if (applierBlockage.isPresent()) {
            return applierBlockage;
        }
        if (!calls.call(session -> script.loadProfile(session).version().isMariaDb())) {
            return calls.call(session -> heldLock(queryIfAllowed(session, HELD_LOCKS)));
        }
        return detectGlobalReadLock();
    }

    private static Optional<Blockage> findApplierBlockage(Session session, boolean hasBacklog) throws SQLException {
        Optional<Blockage> threadBlockage = queryIfAllowed(session, BLOCKED_THREADS_QUERY).stream()
                .map(BlockageReader::classifyThread)
                .min(Comparator.naturalOrder());
        if (threadBlockage.isPresent() || !hasBacklog) {
            return threadBlockage;
        }
        return Row.firstOf(queryIfAllowed(session, APPLIER_TRANSACTIONS_QUERY))
                .map(state -> state.equals("LOCK WAIT") ? Blockage.APPLIER_WAITING : Blockage.LONG_TRANSACTION);
    }

    private static Blockage classifyThread(Row thread) {
        if (!thread.textOrEmpty("user").equals("system user")) {
            return Blockage.STOP_PENDING;
        }
        String state = thread.textOrEmpty("state");
        if (state.startsWith("Waiting for semi-sync")) {
            return Blockage.SEMI_SYNC_WAIT;
        }
        return state.startsWith("Waiting") ? Blockage.APPLIER_WAITING : Blockage.LONG_TRANSACTION;
    }

    /** @param rows of {@link #HELD_LOCKS} */
    static Optional<Blockage> heldLock(List<Row> rows) {
        if (rows.isEmpty()) {
            return Optional.empty();
        }
        return rows.stream()
                .map(row -> switch (row.textOrEmpty("object_type")) {
                    case "GLOBAL" -> Blockage.GLOBAL_READ_LOCK;
                    case "BACKUP LOCK" -> Blockage.BACKUP_LOCK;
                    default -> Blockage.TABLE_LOCK;
                })
                .min(Comparator.naturalOrder());
    }

    /**
     * Detects a global read lock on MariaDB, which by default does not list metadata locks. The test rolls back an
     * empty XA transaction, which needs the commit lock but no privilege, and writes nothing. If the rollback fails,
     * only a disconnect ends that transaction.
     */
    private Optional<Blockage> detectGlobalReadLock() throws ServerException {
        String xid = SqlText.quote("quorate-" + System.nanoTime());
        try {
            calls.call(session -> session.queryAll(List.of(
                    "XA START " + xid, "XA END " + xid, "SET STATEMENT lock_wait_timeout = 0 FOR XA ROLLBACK " + xid)));
            return Optional.empty();
        } catch (ServerException e) {
            disconnect.run();
            if (e.errorNumber() == 0) {
                throw e;
            }
            return e.errorNumber() == LOCK_WAIT_TIMEOUT ? Optional.of(Blockage.GLOBAL_READ_LOCK) : Optional.empty();
        }
    }

    static List<Row> queryIfAllowed(Session session, String query) throws SQLException {
        try {
            return session.query(query);
        } catch (SQLException e) {
            if (SqlErrors.leavesConnectionUsable(e)) {
                return List.of();
            }
            throw e;
        }
    }
}
