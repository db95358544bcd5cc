package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.log.Write;
import java.util.ArrayList;
import java.util.List;

/**
 * A machine's journal. Writes that arrive during a sync are queued and then synced as one atomic batch. A crash
 * keeps a prefix of the unacknowledged batches.
 */
final class SimulatedDisk {

    private DurableState durableState;
    private List<Write> syncingWrites = List.of();
    private List<Write> queuedWrites = new ArrayList<>();
    private long syncingToken;
    private long queuedToken;
    private boolean isSyncing;

    SimulatedDisk() {
        this(DurableState.EMPTY);
    }

    SimulatedDisk(DurableState durableState) {
        this.durableState = durableState;
    }

    /** The state that is certain to survive a crash. */
    DurableState durableState() {
        return durableState;
    }

    void queue(long token, List<Write> writes) {
        queuedWrites.addAll(writes);
        queuedToken = token;
    }

    boolean isSyncing() {
        return isSyncing;
    }

    /** Whether all writes are durable. */
    boolean isIdle() {
        return !isSyncing && queuedWrites.isEmpty();
    }

    /** Starts syncing the queued writes. */
    void beginSync() {
        isSyncing = true;
        syncingWrites = queuedWrites;
        syncingToken = queuedToken;
        queuedWrites = new ArrayList<>();
    }

    /** Completes the sync, and returns the token that is now durable. */
    long finishSync() {
        isSyncing = false;
        durableState = apply(durableState, syncingWrites);
        syncingWrites = List.of();
        return syncingToken;
    }

    boolean hasWritesAfter(long persistedToken) {
        return queuedToken > persistedToken;
    }

    /**
     * Simulates a crash, in which pending writes may be lost.
     *
     * @param survivingBatches how many pending batches become durable: 0, 1 (the batch being synced) or 2 (all)
     */
    void crash(int survivingBatches) {
        if (survivingBatches > 0) {
            durableState = apply(durableState, syncingWrites);
        }
        if (survivingBatches > 1) {
            durableState = apply(durableState, queuedWrites);
        }
        isSyncing = false;
        syncingWrites = List.of();
        queuedWrites = new ArrayList<>();
        syncingToken = 0;
        queuedToken = 0;
    }

    private static DurableState apply(DurableState before, List<Write> writes) {
        DurableState after = before;
        for (Write write : writes) {
            try {
                after = after.with(write);
            } catch (RuntimeException e) {
                throw new SimulationFailure(
                        "journal writes are in order",
                        "cannot apply a write to the durable state: " + e.getMessage(),
                        e);
            }
        }
        return after;
    }
}
