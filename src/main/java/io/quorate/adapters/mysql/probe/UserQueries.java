package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.UserQuery;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.InstanceKey;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the configured queries in one round trip. A query that failed is sent separately in each probe until it
 * succeeds, so that it cannot abort the batch. Meanwhile its last result is kept, except for the lag, which would be
 * stale. Used by one thread at a time.
 */
final class UserQueries {

    private static final Logger LOG = LoggerFactory.getLogger(UserQueries.class);

    private final InstanceKey key;
    private final Map<UserQuery, String> queries = new EnumMap<>(UserQuery.class);
    private final Map<UserQuery, String> lastResults = new EnumMap<>(UserQuery.class);
    private final Map<UserQuery, String> errors = new EnumMap<>(UserQuery.class);

    /** @param key used only in messages */
    UserQueries(InstanceKey key, Map<UserQuery, String> configuredQueries) {
        this.key = key;
        configuredQueries.forEach((userQuery, query) -> {
            String text = SqlText.withoutTerminator(query);
            if (userQuery != UserQuery.REPLICATION_CREDENTIALS && !text.isEmpty()) {
                queries.put(userQuery, text);
            }
        });
    }

    /**
     * Returns the result of each query that has one.
     *
     * @param blockedStatements statements that are still running on abandoned connections; they count as failed
     * @throws SQLException only if the connection is lost
     */
    Map<UserQuery, String> run(Session session, List<String> blockedStatements) throws SQLException {
        List<UserQuery> batch = new ArrayList<>();
        List<UserQuery> unbatchedQueries = new ArrayList<>();
        queries.forEach((userQuery, query) -> {
            if (blockedStatements.contains(query)) {
                recordFailure(userQuery, "an earlier execution timed out and is still running");
            } else {
                (mayReturnSeveralResults(query) || errors.containsKey(userQuery) ? unbatchedQueries : batch)
                        .add(userQuery);
            }
        });
        if (batch.size() == 1 || !runBatch(session, batch)) {
            unbatchedQueries.addAll(batch);
        }
        for (UserQuery userQuery : unbatchedQueries) {
            runSeparately(session, userQuery);
        }
        return new EnumMap<>(lastResults);
    }

    /** The error of each query that failed in the last run. */
    Map<UserQuery, String> errors() {
        return errors;
    }

    /**
     * Whether the query may return several result sets. Such a query is sent separately, because it would misalign the
     * results of the other queries in the batch.
     */
    private static boolean mayReturnSeveralResults(String query) {
        return query.indexOf(';') >= 0 || query.regionMatches(true, 0, "call", 0, 4);
    }

    private boolean runBatch(Session session, List<UserQuery> userQueries) throws SQLException {
        if (userQueries.isEmpty()) {
            return true;
        }
        try {
            List<List<Row>> results =
                    session.queryAll(userQueries.stream().map(this::query).toList());
            for (int i = 0; i < results.size(); i++) {
                storeResult(userQueries.get(i), results.get(i));
            }
            return true;
        } catch (SQLException e) {
            if (!SqlErrors.leavesConnectionUsable(e)) {
                throw e;
            }
            return false;
        }
    }

    private void runSeparately(Session session, UserQuery userQuery) throws SQLException {
        try {
            storeResult(userQuery, session.query(query(userQuery)));
        } catch (SQLException e) {
            if (!SqlErrors.leavesConnectionUsable(e)) {
                throw e;
            }
            recordFailure(userQuery, SqlErrors.serverText(e));
        }
    }

    private void recordFailure(UserQuery userQuery, String reason) {
        if (errors.put(userQuery, reason) == null) {
            LOG.warn("[{}] failed to run [{}]: [{}]", key, userQuery.key(), reason);
        }
        if (!userQuery.keepsLastResultOnFailure()) {
            lastResults.remove(userQuery);
        }
    }

    private String query(UserQuery userQuery) {
        return queries.getOrDefault(userQuery, "");
    }

    private void storeResult(UserQuery userQuery, List<Row> rows) {
        errors.remove(userQuery);
        Optional<String> result = Row.firstOf(rows);
        if (result.isPresent()) {
            lastResults.put(userQuery, result.get());
        } else {
            lastResults.remove(userQuery);
        }
    }
}
