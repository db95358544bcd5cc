package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.model.LockWait;
import io.quorate.model.ServerVersion;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the sessions whose locks make writers wait. Sends no query unless a write waits or has run for long. */
final class LockWaitReader {

    private static final int MAX_HOLDERS = 3;

    private static final Comparator<Row> OLDEST_FIRST = Comparator.comparingLong(row -> -row.numberOrZero("time"));

    private static final String METADATA_LOCK_HOLDERS = "SELECT DISTINCT t.processlist_id AS id"
            + " FROM (SELECT DISTINCT object_type, object_schema, object_name FROM performance_schema.metadata_locks"
            + " WHERE lock_status = 'PENDING') w JOIN performance_schema.metadata_locks h"
            + " ON h.object_type = w.object_type AND h.object_schema <=> w.object_schema AND h.object_name <=> w.object_name"
            + " JOIN performance_schema.threads t ON t.thread_id = h.owner_thread_id WHERE h.lock_status = 'GRANTED'";

    /** InnoDB reports {@code trx_wait_started} in the system time zone. */
    private static final String LONGEST_ROW_LOCK_WAIT = "SELECT MAX(TIMESTAMPDIFF(SECOND, trx_wait_started,"
            + " CONVERT_TZ(UTC_TIMESTAMP(), '+00:00', 'SYSTEM'))) AS seconds FROM information_schema.innodb_trx";

    private static final String ROW_LOCK_HOLDERS = "SELECT trx_mysql_thread_id AS id FROM information_schema.innodb_trx"
            + " WHERE trx_state != 'LOCK WAIT' AND trx_id IN ";

    private final Session session;
    private final ServerVersion version;
    private final List<String> blockedStatements;

    LockWaitReader(Session session, ServerVersion version, List<String> blockedStatements) {
        this.session = session;
        this.version = version;
        this.blockedStatements = blockedStatements;
    }

    /** @param threads the result of {@link ProbeQuery#WAITING_COMMITS} */
    Optional<LockWait> read(List<Row> threads) throws SQLException {
        long seconds = threads.stream()
                .filter(CommitStallReader::waitsForLock)
                // The time is that of the statement, which takes the commit lock only at its end.
                .mapToLong(thread -> thread.textOrEmpty("state").equals(CommitStallReader.COMMIT_LOCK_STATE)
                        ? 1
                        : thread.numberOrZero("time"))
                .max()
                .orElse(0);
        if (seconds > 0) {
            return Optional.of(readHolders(/* isRowLock= */ false, seconds));
        }
        return threads.stream().anyMatch(CommitStallReader::isWrite) ? readRowLockWait() : Optional.empty();
    }

    private Optional<LockWait> readRowLockWait() throws SQLException {
        long seconds = query(LONGEST_ROW_LOCK_WAIT).stream()
                .mapToLong(row -> row.numberOrZero("seconds"))
                .sum();
        if (seconds < LockWait.LONG_WAIT.toSeconds()) {
            return Optional.empty();
        }
        return Optional.of(readHolders(/* isRowLock= */ true, seconds));
    }

    /** @param seconds how long the wait is known to have lasted */
    LockWait readHolders(boolean isRowLock, long seconds) throws SQLException {
        String blockers = !version.isMariaDb() && version.isAtLeast(8, 0, 0)
                ? "blocking_engine_transaction_id FROM performance_schema.data_lock_waits"
                : "blocking_trx_id FROM information_schema.innodb_lock_waits";
        String holdersQuery = isRowLock ? ROW_LOCK_HOLDERS + "(SELECT " + blockers + ")" : METADATA_LOCK_HOLDERS;
        Set<Long> ids =
                query(holdersQuery).stream().map(row -> row.numberOrZero("id")).collect(Collectors.toSet());
        List<Row> sessions = query("SHOW PROCESSLIST").stream()
                .filter(row -> Set.of("Sleep", "Query", "Execute").contains(row.textOrEmpty("command")))
                .filter(row -> !row.textOrEmpty("state").startsWith("Waiting for "))
                .toList();
        List<LockWait.Holder> holders = firstOf(sessions.stream()
                .filter(row -> ids.contains(row.numberOrZero("id")))
                .sorted(OLDEST_FIRST));
        if (!holders.isEmpty()) {
            return new LockWait(isRowLock, seconds, holders, /* areHoldersKnown= */ true);
        }
        // The likeliest holder sent its last statement just before the first writer began to wait.
        Stream<Row> candidates = sessions.stream()
                .filter(row -> row.numberOrZero("time") >= seconds)
                .sorted(OLDEST_FIRST.reversed());
        return new LockWait(isRowLock, seconds, firstOf(candidates), /* areHoldersKnown= */ false);
    }

    private static List<LockWait.Holder> firstOf(Stream<Row> sessions) {
        return sessions.limit(MAX_HOLDERS)
                .map(row -> new LockWait.Holder(row.numberOrZero("id"), row.textOrEmpty("user")))
                .toList();
    }

    private List<Row> query(String sql) throws SQLException {
        return blockedStatements.contains(sql) ? List.of() : BlockageReader.queryIfAllowed(session, sql);
    }
}
