package io.quorate.operations.executor;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import java.util.Optional;

/**
 * Where steps write down what others need later: one that takes a server's history away, what the server shall count as
 * executed, for whoever has to finish it. Called on a blocking thread.
 */
public interface StepStateStore {

    /** Of plans that take no history away. */
    StepStateStore NONE = new StepStateStore() {};

    /**
     * Returns when what was written outlives this node.
     *
     * @return why it could not be written; empty when it was
     */
    default Optional<String> keep(InstanceKey key, GtidSet kept) {
        return Optional.of("this plan has no store for step state");
    }

    /** The server has its history; what was written is needed no longer. */
    default void finished(InstanceKey key) {}

    /** Commits the original {@code replica_net_timeout}; false if that failed, and then the value must not be lowered. */
    default boolean keepNetTimeout(InstanceKey replica, long seconds) {
        return false;
    }

    default void netTimeoutRestored(InstanceKey replica) {}

    /** A place in one server's log and a place in another's were shown to be the same. */
    default void areSame(InstanceKey one, BinlogCoordinates at, InstanceKey other, BinlogCoordinates otherAt) {}
}
