package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.WriteProbeTable;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.model.CommitStall;
import io.quorate.model.LockWait;
import io.quorate.model.ServerVersion;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Recognizes commits that do not complete, from the states of the server's threads and from its errors. */
final class CommitStallReader {

    /** A wait for a row lock has no state of its own, so every long statement is listed. */
    private static final String QUERY = "SELECT id, time, state, LEFT(info, 1000) AS info FROM %s.processlist"
            + " WHERE time >= 1 AND command IN ('Query', 'Execute') AND (state LIKE 'Waiting for %%'"
            + " OR state IN ('waiting for handler commit', 'Commit', 'Writing to binlog')"
            + " OR LOWER(LEFT(info, 7)) = 'commit' OR time >= " + LockWait.LONG_WAIT.toSeconds() + ")";

    /** MySQL 5.7's {@code query end} is left out, because it also covers the rollback of a statement. */
    private static final Set<String> COMMIT_STATES =
            Set.of("waiting for handler commit", "Commit", "Writing to binlog");

    static final String COMMIT_LOCK_STATE = "Waiting for commit lock";

    /** DML, after any comments. A backup or a long query normally makes DDL wait. */
    private static final Pattern WRITE = Pattern.compile(
            "(?is)(?>\\s+|/\\*.*?\\*/|(?:--|#)[^\\n]*)*+"
                    + "(?:insert|update|delete|replace|load|commit|with\\b.*\\)\\s*(?:update|delete)|select\\b.*\\bfor\\s+update)\\b");

    /**
     * InnoDB logs MY-012144, with the file's name, each time it fails to extend a file. Temporary tablespaces and the
     * copy that a schema change builds do not count. The client's error 1114 would prove less, because a full
     * {@code MEMORY} table causes it too.
     */
    static final String FULL_TABLES_QUERY = "SELECT COUNT(*) AS failures FROM performance_schema.error_log"
            + " WHERE error_code = 'MY-012144' AND logged >= NOW(6) - INTERVAL 5 SECOND"
            + " AND (data LIKE '%.ibd,%' OR data LIKE '%/ibdata%' OR data LIKE '%/undo%' OR data LIKE '%.ibu,%')"
            + " AND data NOT LIKE '%#sql%' AND (data LIKE '%number 28.%' OR data LIKE '%number 122.%')";

    private CommitStallReader() {}

    static boolean areTablesFull(List<Row> rows) {
        return !rows.isEmpty() && rows.get(0).numberOrZero("failures") > 0;
    }

    /** MySQL 8 builds the table of {@code information_schema} on the data volume, so it hangs when that volume does. */
    static List<String> queries(ServerVersion version, boolean hasPerformanceSchema) {
        boolean isMySql8 = !version.isMariaDb() && version.isAtLeast(8, 0, 0);
        boolean prefersPerformanceSchema = hasPerformanceSchema && isMySql8 && version.isAtLeast(8, 0, 22);
        String fallback = QUERY.formatted("information_schema");
        return prefersPerformanceSchema ? List.of(QUERY.formatted("performance_schema"), fallback) : List.of(fallback);
    }

    /** Empty while a commit waits for semi-sync, because all others then queue behind it. */
    static Optional<CommitStall> read(
            List<Row> threads, boolean isBinlogBlocked, boolean areTablesFull, boolean areInsertsFailing) {
        EnumSet<CommitStall> stalls = EnumSet.noneOf(CommitStall.class);
        for (Row thread : threads) {
            if (waitsForSemiSync(thread)) {
                return Optional.empty();
            }
            if (isCommitting(thread)) {
                stalls.add(CommitStall.STORAGE);
            } else if (waitsForLock(thread)) {
                stalls.add(CommitStall.LOCK);
            } else if (waitsForSpace(thread) && isWrite(thread)) {
                // While the binary log is not blocked, the file may be a temporary one.
                stalls.add(isBinlogBlocked ? CommitStall.DISK_FULL : CommitStall.STORAGE);
            }
        }
        if (isBinlogBlocked) {
            stalls.add(CommitStall.BINARY_LOG);
        }
        if (areTablesFull) {
            stalls.add(CommitStall.TABLES_FULL);
        }
        if (areInsertsFailing) {
            stalls.add(CommitStall.INSERTS_FAIL);
        }
        return stalls.isEmpty() ? Optional.empty() : Optional.of(Collections.min(stalls));
    }

    /** Whether a commit waits for the disk or for semi-sync. */
    static boolean hasWaitingCommit(List<Row> threads) {
        return threads.stream().anyMatch(thread -> isCommitting(thread) || waitsForSemiSync(thread));
    }

    /** Whether a client's write waits for a lock on a table or on the whole server. */
    static boolean waitsForLock(Row thread) {
        String state = thread.textOrEmpty("state");
        return state.startsWith("Waiting for ")
                && (state.endsWith(" lock") || state.endsWith(" flush"))
                && isWrite(thread)
                && !WriteProbeTable.isProbe(thread.textOrEmpty("info"));
    }

    static boolean waitsForSpace(Row thread) {
        return thread.textOrEmpty("state").endsWith(" space");
    }

    static boolean isWrite(Row thread) {
        return WRITE.matcher(thread.textOrEmpty("info")).lookingAt();
    }

    static boolean waitsForSemiSync(Row thread) {
        return thread.textOrEmpty("state").startsWith("Waiting for semi-sync");
    }

    /** An explicit {@code COMMIT} has no state of its own on MySQL 5.7. */
    private static boolean isCommitting(Row thread) {
        String state = thread.textOrEmpty("state");
        return COMMIT_STATES.contains(state)
                || (thread.textOrEmpty("info").strip().equalsIgnoreCase("commit") && !state.startsWith("Waiting for "));
    }
}
