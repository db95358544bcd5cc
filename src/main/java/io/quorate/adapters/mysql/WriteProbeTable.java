package io.quorate.adapters.mysql;

import io.quorate.model.TableName;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The table of the write probe, and its statements. The probe logs nothing and leaves nothing behind. */
public record WriteProbeTable(TableName name) {

    /** Undoes a setting of {@link #growthSql}, with which {@code SHOW STATUS} would need disk space. */
    public static final String RESET_SQL =
            "SET @id = NULL /*!80002 , SESSION internal_tmp_mem_storage_engine = DEFAULT */";

    private static final String MARKER = "/* quorate write probe */";
    private static final int DIGITS = 14;
    private static final int GROWTH_ROWS = DIGITS * DIGITS * DIGITS;
    private static final String GROWTH_TABLE = "quorate_growth_probe";

    /** Parses {@code schema.table}. Empty unless both parts consist of letters, digits, {@code _} and {@code $}. */
    public static Optional<WriteProbeTable> parse(String text) {
        return TableName.parse(text).map(WriteProbeTable::new);
    }

    /**
     * A batch that adds and deletes a row in one transaction. Unlike {@code INSERT}, {@code REPLACE ... SELECT} raises
     * none of the counters from which Quorate estimates failed inserts.
     */
    public List<String> commitSql(long lockWaitSeconds) {
        return List.of(
                unloggedSessionSql(lockWaitSeconds),
                "BEGIN",
                "REPLACE " + MARKER + " INTO " + this + " (id, written_at) SELECT 0, NOW(6)",
                "DELETE " + MARKER + " FROM " + this + " WHERE id = 0",
                "COMMIT " + MARKER + " AND NO CHAIN");
    }

    /**
     * A batch that fills a new table with 4 MB, which is the step by which InnoDB extends a large table.
     * The key of the last row overflows, so the server removes the table even if the client is gone: error 1690 means
     * success. Each row fits in a page, because MariaDB exits if it finds no space for a BLOB's own pages. Without
     * {@code REPLACE}, MariaDB would collect the rows in {@code tmpdir}, and so test the wrong volume.
     */
    public List<String> growthSql() {
        String digits = IntStream.range(0, DIGITS)
                .mapToObj(digit -> "SELECT " + digit + " AS n")
                .collect(Collectors.joining(" UNION ALL ", "(", ")"));
        return List.of(
                // Clients can exhaust the memory and the disk that MySQL's TempTable engine shares between sessions.
                unloggedSessionSql(1) + " /*!80002 , internal_tmp_mem_storage_engine = MEMORY */",
                "SET @id = " + (Long.MAX_VALUE - GROWTH_ROWS + 1),
                "CREATE " + MARKER + " TABLE " + new TableName(name.schema(), GROWTH_TABLE)
                        + " (id BIGINT PRIMARY KEY, filler VARBINARY(1500)) ENGINE = InnoDB"
                        + " REPLACE SELECT (@id := @id + 1) AS id, REPEAT('x', 1500) AS filler"
                        + " FROM " + digits + " a, " + digits + " b, " + digits + " c");
    }

    /** Starts each batch, so that no write can reach the server without it. */
    private static String unloggedSessionSql(long lockWaitSeconds) {
        return "SET SESSION sql_log_bin = 0, lock_wait_timeout = " + lockWaitSeconds;
    }

    /** Whether a statement in the process list is a write probe, from any node. */
    public static boolean isProbe(String statement) {
        return statement.contains(MARKER);
    }

    public String createSchemaSql() {
        return name.createSchemaSql();
    }

    public String createTableSql() {
        return "CREATE TABLE IF NOT EXISTS " + this
                + " (id INT PRIMARY KEY, written_at DATETIME(6) NOT NULL) ENGINE = InnoDB";
    }

    /** The quoted name for use in SQL. */
    @Override
    public String toString() {
        return name.toString();
    }
}
