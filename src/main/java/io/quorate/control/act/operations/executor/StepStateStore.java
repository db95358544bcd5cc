package io.quorate.control.act.operations.executor;

import io.quorate.control.act.gate.WriteGate;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.GtidsOff;
import io.quorate.model.InstanceKey;
import io.quorate.model.Verdict;
import io.quorate.model.gtid.GtidSet;

/** Stores the state that this node, or a later leader, needs to finish or undo a step. Methods may block. */
public interface StepStateStore {

    /** A store that saves nothing, for plans that do not reset a server's GTID history. */
    StepStateStore NONE = new StepStateStore() {};

    /** Durably stores the GTID set that must be restored after the server's binary logs are reset. */
    default void storeGtidsToRestore(InstanceKey key, GtidSet retainedGtids) throws StepFailure {
        throw new StepFailure("this plan has no store for step state");
    }

    /** The server's GTID set is restored, so the stored copy can be deleted. */
    default void markGtidsRestored(InstanceKey key) {}

    /**
     * Durably stores the replica's original {@code replica_net_timeout}. Returns false if that failed; the caller must
     * not lower the timeout then.
     */
    default boolean storeNetTimeout(InstanceKey replica, long seconds) {
        return false;
    }

    default void markNetTimeoutRestored(InstanceKey replica) {}

    default WriteGate.Journal superReadOnlyJournal() {
        return _ -> Verdict.unknown("this plan has no store for step state");
    }

    /** A failure is ignored, because applying the relay logs matters more than restoring the setting. */
    default void storeGtidsOff(InstanceKey replica, GtidsOff entry) {}

    /** Durably records that the replica is about to skip a transaction. No probe may have seen the error yet. */
    default void storeSkippedError(InstanceKey replica, int errorNumber) throws StepFailure {}

    /** Durably records that the replica's I/O thread is about to be stopped, and is to run again. */
    default void storeReconnect(InstanceKey replica, InstanceKey source, long netTimeoutSeconds) throws StepFailure {
        throw new StepFailure("this plan has no store for step state");
    }

    default void markReconnected(InstanceKey replica) {}

    /** Records that coordinates in the binary logs of two servers are equivalent. */
    default void recordEquivalence(
            InstanceKey firstServer,
            BinlogCoordinates firstCoordinates,
            InstanceKey secondServer,
            BinlogCoordinates secondCoordinates) {}
}
