package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.UserQuery;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.model.BinlogStart;
import io.quorate.model.CommitStall;
import io.quorate.model.LockWait;
import io.quorate.model.ServerVersion;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The raw results of one probe.
 *
 * @param results the results of the built-in queries; a query that was skipped or failed is absent
 * @param userResults the results of the configured queries; a query without a result is absent
 * @param uptime the uptime of the server process
 * @param refusesClients whether the server has recently refused clients at its connection limit
 * @param errors the error messages of the failed queries, keyed by description or configuration key
 */
public record ProbeRows(
        ServerVersion version,
        Map<ProbeQuery, List<Row>> results,
        Map<UserQuery, String> userResults,
        Duration uptime,
        boolean refusesClients,
        Optional<BinlogStart> binlogStart,
        Map<String, String> errors,
        Optional<CommitStall> commitStall,
        Optional<LockWait> lockWait) {

    Row variables() {
        return firstRow(ProbeQuery.VARIABLES);
    }

    /** A row without columns if the result is missing or empty. */
    Row firstRow(ProbeQuery query) {
        List<Row> rows = rows(query);
        return rows.isEmpty() ? Row.of() : rows.get(0);
    }

    List<Row> rows(ProbeQuery query) {
        return results.getOrDefault(query, List.of());
    }

    boolean hasResult(ProbeQuery query) {
        return results.containsKey(query);
    }

    Optional<String> result(UserQuery userQuery) {
        return Optional.ofNullable(userResults.get(userQuery));
    }
}
