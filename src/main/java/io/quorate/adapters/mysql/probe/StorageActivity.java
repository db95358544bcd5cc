package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.WriteProbeTable;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The server's counters of completed writes to its logs and data files. They tell a stalled disk from a busy one: a
 * large commit keeps them rising.
 *
 * @param hasPendingWrite false if the server counts pending writes, and has none
 */
public record StorageActivity(Map<String, Long> counters, boolean hasPendingWrite) {
    private static final String STATUS = "SHOW GLOBAL STATUS WHERE Variable_name IN ('Innodb_data_written',"
            + " 'Innodb_data_fsyncs', 'Innodb_os_log_written', 'Innodb_os_log_fsyncs', 'Innodb_pages_written',"
            + " 'Innodb_lsn_flushed', 'Binlog_bytes_written', 'Innodb_data_pending_writes',"
            + " 'Innodb_data_pending_fsyncs', 'Innodb_os_log_pending_writes', 'Innodb_os_log_pending_fsyncs')";

    /** MySQL has no status variable for its binary log, and hides the log's position during a large commit. */
    private static final String BINLOG_WRITES = "SELECT event_name AS variable_name, sum_number_of_bytes_write AS value"
            + " FROM performance_schema.file_summary_by_event_name WHERE event_name = 'wait/io/file/sql/binlog'";

    public StorageActivity {
        counters = Map.copyOf(counters);
    }

    /** Needs no disk on the server. */
    public static StorageActivity read(Session session) throws SQLException {
        return of(session.query(STATUS), BlockageReader.queryIfAllowed(session, BINLOG_WRITES));
    }

    static StorageActivity of(List<Row> status, List<Row> binlogWrites) {
        Map<String, Long> counters = new TreeMap<>();
        Map<String, Long> pending = new TreeMap<>();
        for (List<Row> rows : List.of(status, binlogWrites)) {
            for (Row row : rows) {
                String name = row.textOrEmpty("variable_name");
                (name.contains("_pending_") ? pending : counters).put(name, row.numberOrZero("value"));
            }
        }
        // MariaDB 10.8 and later do not count the pending writes of the redo log.
        return new StorageActivity(
                counters,
                !pending.containsKey("Innodb_os_log_pending_writes")
                        || pending.values().stream().anyMatch(count -> count > 0));
    }

    /** Whether no write has completed since the earlier reading. */
    public boolean hasStoodStillSince(StorageActivity earlier) {
        return hasPendingWrite && counters.containsKey("Innodb_os_log_written") && counters.equals(earlier.counters);
    }

    /**
     * Whether only the disk can be holding up a write probe. Its {@code COMMIT} bypasses the binary log and needs no row
     * lock, and the server names any other wait in the thread's state.
     *
     * @param threads the result of {@code SHOW FULL PROCESSLIST}
     */
    public static boolean isProbeCommitting(List<Row> threads, String user) {
        return threads.stream().noneMatch(CommitStallReader::waitsForSemiSync)
                && threads.stream()
                        .anyMatch(thread -> thread.textOrEmpty("user").equals(user)
                                && WriteProbeTable.isProbe(thread.textOrEmpty("info"))
                                && thread.textOrEmpty("info").strip().startsWith("COMMIT")
                                && !thread.textOrEmpty("state").startsWith("Waiting "));
    }
}
