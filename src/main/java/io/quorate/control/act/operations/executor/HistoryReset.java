package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.TransactionHistory;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Tasks;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Replaces a server's {@code gtid_executed} by resetting its binary logs and then setting {@code gtid_purged}. Between
 * those two statements {@code gtid_executed} is empty. The new GTID set is therefore saved first, and every later
 * failure message includes it, so that an operator can restore it.
 */
final class HistoryReset {

    private static final int ATTEMPTS = 5;
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final InstanceKey key;
    private final StatusSource status;
    private final TransactionHistory.Writer transactionHistory;
    private final Tasks tasks;
    private final StepStateStore stateStore;

    /** Reads the server's present state. */
    interface StatusSource {
        ReplicationStatus read() throws ServerException;
    }

    HistoryReset(
            InstanceKey key,
            StatusSource statusSource,
            TransactionHistory.Writer transactionHistory,
            Tasks tasks,
            StepStateStore stateStore) {
        this.key = key;
        this.status = statusSource;
        this.transactionHistory = transactionHistory;
        this.tasks = tasks;
        this.stateStore = stateStore;
    }

    /**
     * Removes these GTIDs from {@code gtid_executed} and keeps all others.
     *
     * @param gate admits the deletion of the binary logs, and returns the server as it has just been seen
     * @param beforeReset runs before each statement that empties {@code gtid_executed}
     */
    Optional<String> remove(GtidSet errant, Supplier<Checked<Instance>> gate, Runnable beforeReset)
            throws ServerException {
        Optional<GtidSet> executed = status.read().executed();
        if (executed.isEmpty()) {
            return Optional.of("its gtid_executed is unknown");
        }
        GtidSet retainedGtids = executed.get().subtract(errant);
        if (retainedGtids.equals(executed.get())) {
            return Optional.empty();
        }
        Optional<String> storeFailure = stateStore.storeGtidsToRestore(key, retainedGtids);
        return storeFailure
                .map(reason -> "failed to store the GTID set to restore: " + reason)
                .or(() -> reset(executed.get(), retainedGtids, gate, beforeReset))
                .or(() -> restoreOrDescribeFailure(retainedGtids));
    }

    /** Each attempt passes the gate. An attempt whose reply was lost has succeeded if no GTID is left. */
    private Optional<String> reset(
            GtidSet executed, GtidSet retainedGtids, Supplier<Checked<Instance>> gate, Runnable beforeReset) {
        String failure = "";
        for (int i = 0; i < ATTEMPTS; i++) {
            try {
                if (i > 0) {
                    tasks.sleep(RETRY_DELAY);
                    if (status.read().executed().filter(GtidSet::isEmpty).isPresent()) {
                        return Optional.empty();
                    }
                }
                Optional<Refusal> refusal = gate.get()
                        .check(server -> server.gtid().executed().equals(Optional.of(executed))
                                ? Optional.empty()
                                : Optional.of(Refusal.of(RefusalCode.WRONG_STATE, "its GTID set has just changed")))
                        .refusal();
                if (refusal.isPresent()) {
                    failure = refusal.get().message();
                    if (i == 0) {
                        stateStore.markGtidsRestored(key);
                        return Optional.of(failure);
                    }
                    break;
                }
                beforeReset.run();
                transactionHistory.reset();
                return Optional.empty();
            } catch (ServerException e) {
                failure = String.valueOf(e.getMessage());
            }
        }
        return Optional.of("its binary logs could not be reset: " + failure + "; if they were reset anyway, "
                + manualRemedy(retainedGtids));
    }

    private Optional<String> restoreOrDescribeFailure(GtidSet retainedGtids) {
        try {
            return restore(retainedGtids).map(reason -> reason + "; " + manualRemedy(retainedGtids));
        } catch (ServerException e) {
            return Optional.of(e.getMessage() + "; " + manualRemedy(retainedGtids));
        }
    }

    /** Sets {@code gtid_purged} on a server whose {@code gtid_executed} is empty. */
    Optional<String> restore(GtidSet retainedGtids) throws ServerException {
        GtidSet currentGtids = status.read().executed().orElse(retainedGtids);
        if (!currentGtids.isEmpty()) {
            return Optional.of("its gtid_executed is not empty: " + currentGtids.toLine());
        }
        Optional<String> failure = setPurged(retainedGtids);
        if (failure.isPresent()) {
            return failure;
        }
        GtidSet result = status.read().executed().orElse(currentGtids);
        if (result.contains(retainedGtids)) {
            stateStore.markGtidsRestored(key);
            return Optional.empty();
        }
        return Optional.of("its gtid_executed is " + result.toLine() + " instead of " + retainedGtids.toLine());
    }

    private static String manualRemedy(GtidSet retainedGtids) {
        return "restore its GTID set before starting replication: repeat the operation, or SET GLOBAL"
                + " gtid_purged = '" + retainedGtids.toLine() + "'";
    }

    /** Tries again only while the server shows no GTID. Returns the last failure; empty if the caller can check the result. */
    private Optional<String> setPurged(GtidSet gtids) {
        Optional<String> failure = Optional.empty();
        for (int i = 0; i < ATTEMPTS; i++) {
            if (i > 0) {
                tasks.sleep(RETRY_DELAY);
            }
            try {
                if (i == 0 || status.read().executed().filter(GtidSet::isEmpty).isPresent()) {
                    transactionHistory.setPurged(gtids);
                }
                return Optional.empty();
            } catch (ServerException e) {
                failure = Optional.of(String.valueOf(e.getMessage()));
            }
        }
        return failure;
    }
}
