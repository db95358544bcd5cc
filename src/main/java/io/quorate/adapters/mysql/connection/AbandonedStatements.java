package io.quorate.adapters.mysql.connection;

import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlErrors;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the statements that timed out on one server, so that they are not sent again while they still run. A server
 * thread that waits for a mutex notices neither a closed socket nor {@code KILL}, and keeps its connection slot.
 * Repeating its statement would therefore use up {@code max_connections}. Thread-safe.
 */
final class AbandonedStatements {

    private static final int COMPARED_CHARACTERS = 100;

    private final Map<Long, List<String>> batchesByConnectionId = new ConcurrentHashMap<>();

    void add(long connectionId, List<String> batch) {
        batchesByConnectionId.put(connectionId, List.copyOf(batch));
    }

    /**
     * The abandoned statements that are still running, listed once for each connection that runs them. The server is
     * queried only if there are abandoned statements that are not yet known to have ended.
     */
    List<String> stillRunning(Session session) throws SQLException {
        Map<Long, List<String>> endedBatches = new HashMap<>(batchesByConnectionId);
        List<String> stillRunning = new ArrayList<>();
        for (Row thread : queryActiveThreads(session, endedBatches.keySet())) {
            List<String> batch = endedBatches.remove(thread.numberOrZero("id"));
            if (batch != null) {
                stillRunning.addAll(
                        matchingStatements(batch, thread.textOrEmpty("info").strip()));
            }
        }
        endedBatches.forEach(batchesByConnectionId::remove);
        return stillRunning;
    }

    /**
     * The statements of the batch that match what the process list shows. If none matches, the whole batch is returned,
     * because inside a stored routine the process list shows the routine's statement.
     */
    private static List<String> matchingStatements(List<String> batch, String info) {
        List<String> matching = batch.stream()
                .filter(sql -> info.regionMatches(0, sql, 0, Math.min(sql.length(), COMPARED_CHARACTERS)))
                .toList();
        return matching.isEmpty() ? batch : matching;
    }

    private static List<Row> queryActiveThreads(Session session, Set<Long> ids) throws SQLException {
        if (ids.isEmpty()) {
            return List.of();
        }
        try {
            // Not information_schema.processlist, which MySQL 8 builds on a volume that may have stalled.
            List<List<Row>> results = session.queryAll(List.of(
                    "SELECT CONNECTION_ID() AS id, SUBSTRING_INDEX(USER(), '@', 1) AS user", "SHOW PROCESSLIST"));
            Row self = results.get(0).isEmpty() ? Row.of() : results.get(0).get(0);
            return results.get(1).stream()
                    .filter(row ->
                            ids.contains(row.numberOrZero("id")) && row.numberOrZero("id") != self.numberOrZero("id"))
                    .filter(row -> row.text("info").isPresent()
                            && row.textOrEmpty("user").equals(self.textOrEmpty("user")))
                    .toList();
        } catch (SQLException e) {
            if (!SqlErrors.leavesConnectionUsable(e)) {
                throw e;
            }
            return List.of();
        }
    }
}
