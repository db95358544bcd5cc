package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.sql.Row;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The server's counters that show whether it serves its clients.
 *
 * @param refusedConnections also for lack of file descriptors or threads, while open connections still work
 * @param inserts the statements that tried to add rows, whether or not they succeeded
 * @param rollbacks the statements and transactions that a storage engine rolled back
 * @param lastLoggedAt the time of the last entry in the error log, in microseconds; 0 before MySQL 8.0.22
 */
record StatusCounters(long refusedConnections, long inserts, long rollbacks, long lastLoggedAt) {

    private enum Counter {
        REFUSED_CONNECTIONS,
        INSERTS,
        ROLLBACKS,
        LAST_LOGGED_AT
    }

    private static final Map<String, Counter> COUNTERS_BY_VARIABLE = Map.of(
            "Connection_errors_max_connections", Counter.REFUSED_CONNECTIONS,
            "Connection_errors_accept", Counter.REFUSED_CONNECTIONS,
            "Connection_errors_internal", Counter.REFUSED_CONNECTIONS,
            "Com_insert", Counter.INSERTS,
            "Com_insert_select", Counter.INSERTS,
            "Com_replace", Counter.INSERTS,
            "Com_load", Counter.INSERTS,
            "Handler_rollback", Counter.ROLLBACKS,
            "Error_log_latest_write", Counter.LAST_LOGGED_AT);

    static final String QUERY = COUNTERS_BY_VARIABLE.keySet().stream()
            .sorted()
            .collect(Collectors.joining("', '", "SHOW GLOBAL STATUS WHERE Variable_name IN ('", "')"));

    static StatusCounters of(List<Row> rows) {
        Map<Counter, Long> sums = new EnumMap<>(Counter.class);
        for (Row row : rows) {
            Counter counter = COUNTERS_BY_VARIABLE.get(row.textOrEmpty("variable_name"));
            if (counter != null) {
                sums.merge(counter, row.numberOrZero("value"), Long::sum);
            }
        }
        return new StatusCounters(
                sums.getOrDefault(Counter.REFUSED_CONNECTIONS, 0L),
                sums.getOrDefault(Counter.INSERTS, 0L),
                sums.getOrDefault(Counter.ROLLBACKS, 0L),
                sums.getOrDefault(Counter.LAST_LOGGED_AT, 0L));
    }

    /** The increase since an earlier reading. A decrease counts as zero, because a restart resets the counters. */
    StatusCounters since(StatusCounters earlier) {
        return new StatusCounters(
                Math.max(0, refusedConnections - earlier.refusedConnections),
                Math.max(0, inserts - earlier.inserts),
                Math.max(0, rollbacks - earlier.rollbacks),
                Math.max(0, lastLoggedAt - earlier.lastLoggedAt));
    }

    /**
     * An upper bound, because a server does not count errors by statement. {@code Com_rollback} cannot be subtracted,
     * because the empty rollbacks of a pool reach no storage engine. Updates are left out, since many change nothing.
     */
    long failedInserts() {
        return Math.min(inserts, rollbacks);
    }
}
