package io.quorate.model;

import java.time.Duration;

/**
 * A connection that prevents a server from being set read-only.
 *
 * @param connectionId the ID for {@code KILL}
 * @param account {@code user@host}
 * @param minDuration a lower bound on how long the activity has lasted; zero if the server does not report it
 */
public record BusyClient(long connectionId, String account, Activity activity, Duration minDuration) {

    public enum Activity {
        /** A transaction that has changed rows and is running a statement. */
        WRITES,
        /** A transaction that has changed rows and is waiting for its client. */
        IDLE_TRANSACTION,
        /** {@code LOCK TABLES … WRITE}. */
        TABLE_LOCKS
    }
}
