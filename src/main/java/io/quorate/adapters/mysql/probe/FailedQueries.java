package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.sql.SqlErrors;
import java.sql.SQLException;
import java.util.EnumMap;
import java.util.Map;

/**
 * Tracks the probe queries whose last attempt failed. The next probe sends each of them outside the batch. A
 * non-essential query that the server denies or does not support is paused for a minute. Used by one thread at a time.
 */
final class FailedQueries {

    private record Failure(String message, boolean pausesQuery, long failedAtNanos) {}

    private final Map<ProbeQuery, Failure> failures = new EnumMap<>(ProbeQuery.class);

    /** Records a failure. Returns true if the query was not already marked as failed. */
    boolean add(ProbeQuery query, SQLException error) {
        boolean isPermanent = SqlErrors.isAccessDenied(error) || SqlErrors.isUnknownToServer(error);
        Failure failure =
                new Failure(String.valueOf(error.getMessage()), isPermanent && !query.isEssential(), System.nanoTime());
        return failures.put(query, failure) == null;
    }

    void remove(ProbeQuery query) {
        failures.remove(query);
    }

    void clear() {
        failures.clear();
    }

    boolean contains(ProbeQuery query) {
        return failures.containsKey(query);
    }

    boolean isPaused(ProbeQuery query) {
        Failure failure = failures.get(query);
        return failure != null
                && failure.pausesQuery()
                && System.nanoTime() - failure.failedAtNanos()
                        < ServerProfile.infrequentQueryInterval().toNanos();
    }

    /** Adds each error message under the description of its query. */
    void addErrorsTo(Map<String, String> errors) {
        failures.forEach((query, failure) -> errors.put(query.description(), failure.message()));
    }
}
