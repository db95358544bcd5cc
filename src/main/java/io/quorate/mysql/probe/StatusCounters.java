package io.quorate.mysql.probe;

import io.quorate.mysql.sql.Row;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The server's counters that show whether it serves its clients.
 *
 * @param refusedConnections also for lack of file descriptors or threads, while open connections still work
 * @param inserts the statements that tried to add rows, whether or not they succeeded
 * @param rollbacks the statements and transactions that a storage engine rolled back
 * @param requestedRollbacks the {@code ROLLBACK} statements of clients
 * @param lastLoggedAt the time of the last entry in the error log, in microseconds; 0 before MySQL 8.0.22
 */
record StatusCounters(
        long refusedConnections, long inserts, long rollbacks, long requestedRollbacks, long lastLoggedAt) {

    private enum Counter {
        REFUSED_CONNECTIONS(
                "Connection_errors_max_connections", "Connection_errors_accept", "Connection_errors_internal"),
        INSERTS("Com_insert", "Com_insert_select", "Com_replace"),
        ROLLBACKS("Handler_rollback"),
        REQUESTED_ROLLBACKS("Com_rollback"),
        LAST_LOGGED_AT("Error_log_latest_write");

        @SuppressWarnings("ImmutableEnumChecker") // Set.of returns an immutable set.
        private final Set<String> variables;

        Counter(String... variables) {
            this.variables = Set.of(variables);
        }

        long sumOf(List<Row> rows) {
            long sum = 0;
            for (Row row : rows) {
                sum += variables.contains(row.textOrEmpty("variable_name")) ? row.numberOrZero("value") : 0;
            }
            return sum;
        }
    }

    static final String QUERY = Arrays.stream(Counter.values())
            .flatMap(counter -> counter.variables.stream())
            .sorted()
            .collect(Collectors.joining("', '", "SHOW GLOBAL STATUS WHERE Variable_name IN ('", "')"));

    static StatusCounters of(List<Row> rows) {
        return new StatusCounters(
                Counter.REFUSED_CONNECTIONS.sumOf(rows),
                Counter.INSERTS.sumOf(rows),
                Counter.ROLLBACKS.sumOf(rows),
                Counter.REQUESTED_ROLLBACKS.sumOf(rows),
                Counter.LAST_LOGGED_AT.sumOf(rows));
    }

    /** The increase since an earlier reading. A decrease counts as zero, because a restart resets the counters. */
    StatusCounters since(StatusCounters earlier) {
        return new StatusCounters(
                Math.max(0, refusedConnections - earlier.refusedConnections),
                Math.max(0, inserts - earlier.inserts),
                Math.max(0, rollbacks - earlier.rollbacks),
                Math.max(0, requestedRollbacks - earlier.requestedRollbacks),
                Math.max(0, lastLoggedAt - earlier.lastLoggedAt));
    }

    /** An estimate, because a server does not count errors by statement. Updates are left out, since many change nothing. */
    long failedInserts() {
        return Math.min(inserts, Math.max(0, rollbacks - requestedRollbacks));
    }
}
