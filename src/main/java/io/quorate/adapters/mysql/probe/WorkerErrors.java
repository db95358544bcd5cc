package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.sql.Row;
import io.quorate.model.ReplicationError;
import java.util.List;

/**
 * Finds out why a parallel applier stopped. MySQL's replica status then shows only that a worker failed. The worker's
 * own message, which names the transaction and the cause, is in the performance schema.
 */
final class WorkerErrors {

    /** Ignores error 1756, which means that a worker stopped because another worker failed. */
    static final String QUERY = "SELECT channel_name, last_error_number, last_error_message"
            + " FROM performance_schema.replication_applier_status_by_worker"
            + " WHERE last_error_number NOT IN (0, 1756) ORDER BY last_error_timestamp";

    private final List<Row> workers;

    /** @param workers the rows of {@link #QUERY}; empty if it was not sent, or failed */
    WorkerErrors(List<Row> workers) {
        this.workers = workers;
    }

    static boolean isFromCoordinator(String errorMessage) {
        return errorMessage.startsWith("Coordinator stopped because");
    }

    /**
     * Replaces the coordinator's message with that of the first worker that failed with the same error number. Returns
     * any other error unchanged.
     */
    ReplicationError explain(String channel, ReplicationError sqlError) {
        if (!isFromCoordinator(sqlError.message())) {
            return sqlError;
        }
        return workers.stream()
                .filter(worker -> worker.textOrEmpty("channel_name").equals(channel)
                        && worker.numberOrZero("last_error_number") == sqlError.number())
                .findFirst()
                .map(worker -> new ReplicationError(sqlError.number(), worker.textOrEmpty("last_error_message")))
                .orElse(sqlError);
    }
}
