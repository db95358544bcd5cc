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
    void remove(GtidSet errant, Supplier<Checked<Instance>> gate, Runnable beforeReset)
            throws ServerException, StepFailure {
        GtidSet executed = readExecuted();
        GtidSet retainedGtids = executed.subtract(errant);
        if (retainedGtids.equals(executed)) {
            return;
        }
        stateStore.storeGtidsToRestore(key, retainedGtids);
        reset(executed, retainedGtids, gate, beforeReset);
        try {
            restore(retainedGtids);
        } catch (ServerException | StepFailure e) {
            throw new StepFailure(e.getMessage() + "; " + manualRemedy(retainedGtids));
        }
    }

    private GtidSet readExecuted() throws ServerException, StepFailure {
        return status.read().executed().orElseThrow(() -> new StepFailure("its gtid_executed is unknown"));
    }

    /** Each attempt passes the gate. An attempt whose reply was lost has succeeded if no GTID is left. */
    private void reset(GtidSet executed, GtidSet retainedGtids, Supplier<Checked<Instance>> gate, Runnable beforeReset)
            throws StepFailure {
        String failure = "";
        for (int i = 0; i < ATTEMPTS; i++) {
            try {
                if (i > 0) {
                    tasks.sleep(RETRY_DELAY);
                    if (status.read().executed().filter(GtidSet::isEmpty).isPresent()) {
                        return;
                    }
                }
                Optional<Refusal> refusal = gate.get()
                        .check(server -> server.executedGtids().equals(Optional.of(executed))
                                ? Optional.empty()
                                : Optional.of(Refusal.of(RefusalCode.WRONG_STATE, "its GTID set has just changed")))
                        .refusal();
                if (refusal.isPresent()) {
                    failure = refusal.get().message();
                    if (i == 0) {
                        stateStore.markGtidsRestored(key);
                        throw new StepFailure(failure);
                    }
                    break;
                }
                beforeReset.run();
                transactionHistory.reset();
                return;
            } catch (ServerException e) {
                failure = String.valueOf(e.getMessage());
            }
        }
        throw new StepFailure("its binary logs could not be reset: " + failure + "; if they were reset anyway, "
                + manualRemedy(retainedGtids));
    }

    /** Sets {@code gtid_purged} on a server whose {@code gtid_executed} is empty. */
    void restore(GtidSet retainedGtids) throws ServerException, StepFailure {
        GtidSet currentGtids = readExecuted();
        if (!currentGtids.isEmpty()) {
            throw new StepFailure("its gtid_executed is not empty: " + currentGtids.toLine());
        }
        setPurged(retainedGtids);
        GtidSet result = readExecuted();
        if (!result.contains(retainedGtids)) {
            throw new StepFailure("its gtid_executed is " + result.toLine() + " instead of " + retainedGtids.toLine());
        }
        stateStore.markGtidsRestored(key);
    }

    private static String manualRemedy(GtidSet retainedGtids) {
        return "restore its GTID set before starting replication: repeat the operation, or SET GLOBAL"
                + " gtid_purged = '" + retainedGtids.toLine() + "'";
    }

    /** Tries again only while the server shows no GTID. The caller checks the result. */
    private void setPurged(GtidSet gtids) throws StepFailure {
        for (int attempt = 1; ; attempt++) {
            try {
                if (attempt == 1
                        || status.read().executed().filter(GtidSet::isEmpty).isPresent()) {
                    transactionHistory.setPurged(gtids);
                }
                return;
            } catch (ServerException e) {
                if (attempt == ATTEMPTS) {
                    throw new StepFailure(String.valueOf(e.getMessage()));
                }
            }
            tasks.sleep(RETRY_DELAY);
        }
    }
}
