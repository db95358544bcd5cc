package io.quorate.consensus.raft.actor.storage;

import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.log.Log;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import java.util.Optional;

/**
 * Decides whether a node whose newest snapshot is unreadable can start from an older snapshot, or from none. It can if
 * the log continues from that point. The node then loses only its commit index, which the leader sends again.
 */
public final class SnapshotFallback {

    private SnapshotFallback() {}

    /**
     * Returns the state to start from, or empty if the log does not reach back far enough.
     *
     * @param olderSnapshot the newest readable snapshot; empty if there is none
     */
    public static Optional<DurableState> startingState(
            DurableState durableState, Optional<SnapshotMeta> olderSnapshot) {
        Log log = durableState.log();
        boolean isContiguous = olderSnapshot
                .map(meta -> log.matches(meta.index(), meta.term()))
                .orElse(log.baseIndex() == 0);
        return isContiguous
                ? Optional.of(new DurableState(durableState.term(), durableState.votedFor(), olderSnapshot, log))
                : Optional.empty();
    }
}
