package io.quorate.operations.executor;

import io.quorate.concurrent.Tasks;
import io.quorate.model.InstanceKey;
import io.quorate.model.ThreadState;
import io.quorate.model.gtid.GtidSet;
import io.quorate.mysql.ReplicationStatus;
import io.quorate.mysql.TransactionHistory;
import io.quorate.mysql.sql.ServerException;
import java.time.Duration;
import java.util.Optional;

/**
 * Replaces a server's {@code gtid_executed} by resetting its binary logs and then setting {@code gtid_purged}. Between
 * those two statements {@code gtid_executed} is empty. The new GTID set is therefore stored first, and every later
 * failure message includes it, so that an operator can restore it.
 */
final class HistoryReset {

    private static final int ATTEMPTS = 5;
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final InstanceKey key;
    private final StatusSource status;
    private final TransactionHistory history;
    private final Tasks tasks;
    private final StepStateStore stateStore;

    /** Reads the server's present state. */
    interface StatusSource {
        ReplicationStatus read() throws ServerException;
    }

    HistoryReset(
            InstanceKey key, StatusSource status, TransactionHistory history, Tasks tasks, StepStateStore stateStore) {
        this.key = key;
        this.status = status;
        this.history = history;
        this.tasks = tasks;
        this.stateStore = stateStore;
    }

    /** Removes these GTIDs from {@code gtid_executed} and keeps all others. */
    Optional<String> remove(GtidSet errant) throws ServerException {
        ReplicationStatus now = status.read();
        Optional<GtidSet> executed = now.executed();
        if (executed.isEmpty()) {
            return Optional.of("its gtid_executed is unknown");
        }
        if (isReplicating(now)) {
            return Optional.of("replication is running");
        }
        GtidSet kept = executed.get().subtract(errant);
        if (kept.equals(executed.get())) {
            return Optional.empty();
        }
        Optional<String> storeFailure = stateStore.storeGtidsToRestore(key, kept);
        return storeFailure.isPresent()
                ? storeFailure.map(why -> "failed to store the GTID set to restore: " + why)
                : replace(kept);
    }

    private static boolean isReplicating(ReplicationStatus status) {
        return status.channels().stream()
                .anyMatch(c -> c.ioThread() != ThreadState.STOPPED || c.sqlThread() != ThreadState.STOPPED);
    }

    private Optional<String> replace(GtidSet kept) {
        return attempt(() -> history.reset())
                .map(why -> "its binary logs could not be reset: " + why + "; if they were reset anyway, " + manualRemedy(kept))
                .or(() -> restoreOrExplain(kept));
    }

    private Optional<String> restoreOrExplain(GtidSet kept) {
        try {
            return restore(kept).map(why -> why + "; " + manualRemedy(kept));
        } catch (ServerException e) {
            return Optional.of(e.getMessage() + "; " + manualRemedy(kept));
        }
    }

    /** Sets {@code gtid_purged} on a server whose {@code gtid_executed} is empty. */
    Optional<String> restore(GtidSet kept) throws ServerException {
        GtidSet present = status.read().executed().orElse(kept);
        if (!present.isEmpty()) {
            return Optional.of("its gtid_executed is not empty: " + present.toLine());
        }
        Optional<String> failure = attempt(() -> history.setPurged(kept));
        if (failure.isPresent()) {
            return failure;
        }
        GtidSet result = status.read().executed().orElse(present);
        if (result.contains(kept)) {
            stateStore.gtidsRestored(key);
            return Optional.empty();
        }
        return Optional.of("its gtid_executed is " + result.toLine() + " instead of " + kept.toLine());
    }

    private static String manualRemedy(GtidSet kept) {
        return "restore its GTID set before starting replication: repeat the operation, or SET GLOBAL"
                + " gtid_purged = '" + kept.toLine() + "'";
    }

    private interface Statement {
        void run() throws ServerException;
    }

    /** Retries the statement. Returns the last failure; empty on success. */
    private Optional<String> attempt(Statement statement) {
        Optional<String> failure = Optional.empty();
        for (int i = 0; i < ATTEMPTS; i++) {
            if (i > 0) {
                tasks.sleep(RETRY_DELAY);
            }
            try {
                statement.run();
                return Optional.empty();
            } catch (ServerException e) {
                failure = Optional.of(String.valueOf(e.getMessage()));
            }
        }
        return failure;
    }
}
