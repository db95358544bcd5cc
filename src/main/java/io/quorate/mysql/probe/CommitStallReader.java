package io.quorate.mysql.probe;

import io.quorate.model.CommitStall;
import io.quorate.model.ServerVersion;
import io.quorate.mysql.sql.Row;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;

/** Recognizes commits that do not complete, from the states of the server's threads and from its errors. */
final class CommitStallReader {

    /**
     * The names of the commit state differ by version, and an explicit {@code COMMIT} has none on MySQL 5.7. A wait for
     * the backup lock or for a table counts only for DML, because a backup or a long query normally makes DDL wait.
     */
    private static final String QUERY = "SELECT state FROM %s.processlist WHERE time >= 1"
            + " AND command IN ('Query', 'Execute') AND (state LIKE 'Waiting for semi-sync%%'"
            + " OR state IN ('Waiting for disk space', 'Waiting for someone to free space',"
            + " 'waiting for handler commit', %s'Commit', 'Writing to binlog',"
            + " 'Waiting for commit lock', 'Waiting for global read lock')"
            + " OR LOWER(LEFT(info, 7)) = 'commit'"
            + " OR (state IN ('Waiting for backup lock', 'Waiting for table flush', 'Waiting for table metadata lock')"
            + " AND LOWER(LEFT(info, 6)) IN ('insert', 'update', 'delete', 'replac')))";

    /**
     * InnoDB logs MY-012145 each time it fails to extend a file. The client's error 1114 would prove less, because a full
     * {@code MEMORY} table causes it too.
     */
    static final String FULL_TABLES_QUERY = "SELECT COUNT(*) AS failures FROM performance_schema.error_log"
            + " WHERE error_code = 'MY-012145' AND logged >= NOW(6) - INTERVAL 5 SECOND";

    private CommitStallReader() {}

    static boolean areTablesFull(List<Row> rows) {
        return !rows.isEmpty() && rows.get(0).numberOrZero("failures") > 0;
    }

    /** MySQL 8 builds the table of {@code information_schema} on the data volume, so it hangs when that volume does. */
    static List<String> queries(ServerVersion version, boolean hasPerformanceSchema) {
        boolean isMySql8 = !version.isMariaDb() && version.isAtLeast(8, 0, 0);
        // MySQL 5.7 has no better state for a commit. It also covers the rollback of a statement, which can be long.
        String oldState = isMySql8 || version.isMariaDb() ? "" : "'query end', ";
        boolean prefersPerformanceSchema = hasPerformanceSchema && isMySql8 && version.isAtLeast(8, 0, 22);
        String fallback = QUERY.formatted("information_schema", oldState);
        return prefersPerformanceSchema
                ? List.of(QUERY.formatted("performance_schema", oldState), fallback)
                : List.of(fallback);
    }

    /** Empty while a commit waits for semi-sync, because all others then queue behind it. */
    static Optional<CommitStall> read(
            List<Row> threads, boolean isBinlogBlocked, boolean areTablesFull, boolean areInsertsFailing) {
        EnumSet<CommitStall> stalls = EnumSet.noneOf(CommitStall.class);
        for (Row thread : threads) {
            String state = thread.textOrEmpty("state");
            if (state.startsWith("Waiting for semi-sync")) {
                return Optional.empty();
            }
            stalls.add(classify(state));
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

    private static CommitStall classify(String state) {
        if (state.endsWith(" space")) {
            return CommitStall.DISK_FULL;
        }
        return state.endsWith(" lock") || state.endsWith(" flush") ? CommitStall.LOCK : CommitStall.STORAGE;
    }
}
