package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.sql.Row;
import java.util.List;
import java.util.Map;

/**
 * Counts each semi-sync replica of a source once. For a second after a replica has reconnected, MySQL also counts the dump
 * thread of its previous connection, which would look like a client that Quorate does not monitor. Used by one thread at a time.
 */
final class SemiSyncClients {

    /** One row for each semi-sync dump thread. A replica sets these variables before it asks for the binary log. */
    static final String QUERY =
            "SELECT MAX(IF(v.variable_name LIKE '%uuid', CAST(v.variable_value AS CHAR), '')) AS uuid"
                    + " FROM performance_schema.threads t JOIN performance_schema.user_variables_by_thread v USING (thread_id)"
                    + " WHERE t.processlist_command LIKE 'Binlog Dump%' AND v.variable_name IN"
                    + " ('replica_uuid', 'slave_uuid', 'rpl_semi_sync_replica', 'rpl_semi_sync_slave')"
                    + " GROUP BY t.thread_id HAVING MAX(v.variable_name LIKE 'rpl%')";

    private int lastCount;

    /** The query reads the variables of every session, so it is sent only if the count has risen. */
    boolean mayIncludeRepeats(Map<ProbeQuery, List<Row>> results) {
        return reportedCount(results) > Math.max(1, lastCount);
    }

    void remember(Map<ProbeQuery, List<Row>> results) {
        lastCount = count(reportedCount(results), results.getOrDefault(ProbeQuery.SEMI_SYNC_CLIENTS, List.of()));
    }

    /**
     * @param threads the rows of {@link #QUERY}. They are ignored if they lack a client, which the performance schema may do.
     */
    static int count(int reportedCount, List<Row> threads) {
        if (threads.size() < reportedCount) {
            return reportedCount;
        }
        List<String> uuids = threads.stream()
                .map(row -> row.textOrEmpty("uuid"))
                .filter(uuid -> !uuid.isEmpty())
                .toList();
        long repeats = uuids.size() - uuids.stream().distinct().count();
        return (int) Math.min(reportedCount, threads.size() - repeats);
    }

    private static int reportedCount(Map<ProbeQuery, List<Row>> results) {
        return SemiSyncReader.read(Row.of(), results.getOrDefault(ProbeQuery.SEMI_SYNC_STATUS, List.of()), 0)
                .sourceClients();
    }
}
