package io.quorate.raft.sim;

import io.quorate.raft.core.log.DurableState;
import io.quorate.raft.core.log.Write;
import java.util.ArrayList;
import java.util.List;

/**
 * A machine's journal. Writes that arrive during a sync are queued and then synced as one atomic batch. A crash
 * keeps a prefix of the unacknowledged batches.
 */
final class SimulatedDisk {

    private DurableState durable;
    private List<Write> syncing = List.of();
    private List<Write> collecting = new ArrayList<>();
    private long syncingToken;
    private long collectingToken;
    private boolean busy;

    SimulatedDisk() {
        this(DurableState.EMPTY);
    }

    SimulatedDisk(DurableState durable) {
        this.durable = durable;
    }

    /** The state that is certain to survive a crash. */
    DurableState durable() {
        return durable;
    }

    void collect(long token, List<Write> writes) {
        collecting.addAll(writes);
        collectingToken = token;
    }

    boolean isBusy() {
        return busy;
    }

    /** Whether all writes are durable. */
    boolean isIdle() {
        return !busy && collecting.isEmpty();
    }

    /** Starts syncing the queued writes. */
    void beginSync() {
        busy = true;
        syncing = collecting;
        syncingToken = collectingToken;
        collecting = new ArrayList<>();
    }

    /** Completes the sync, and returns the token that is now durable. */
    long finishSync() {
        busy = false;
        durable = apply(durable, syncing);
        syncing = List.of();
        return syncingToken;
    }

    boolean hasWritesAfter(long persistedToken) {
        return collectingToken > persistedToken;
    }

    /**
     * Discards the pending writes.
     *
     * @param batchesKept how many pending batches reach the disk anyway: 0, 1 (the batch being synced) or 2
     */
    void crash(int batchesKept) {
        if (batchesKept > 0) {
            durable = apply(durable, syncing);
        }
        if (batchesKept > 1) {
            durable = apply(durable, collecting);
        }
        busy = false;
        syncing = List.of();
        collecting = new ArrayList<>();
        syncingToken = 0;
        collectingToken = 0;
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
