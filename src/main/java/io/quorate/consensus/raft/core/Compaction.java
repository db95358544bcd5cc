package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.log.Write;

/** Decides when a snapshot is due and how much of the log to discard after it (§7). */
final class Compaction {

    /**
     * The "log tail" consists of entries that are kept although the snapshot covers them. While a follower is catching
     * up, the leader keeps a tail up to this many times the usual length.
     */
    private static final int CATCH_UP_TAIL_FACTOR = 4;

    /** Limits the usual log tail to this multiple of {@code snapshotBytes}, because the log is kept in memory. */
    private static final int TAIL_BYTES_FACTOR = 4;

    private Compaction() {}

    static void onApplied(Step step, long index) {
        MutableState state = step.state;
        if (index > state.dispatchedIndex) {
            throw Invariants.violation(
                    state,
                    "entry " + index + " was applied, but the state machine was given entries only up to "
                            + state.dispatchedIndex);
        }
        state.appliedIndex = Math.max(state.appliedIndex, index);
        long snapshotIndex = state.durableState.snapshotIndex();
        step.out.wantsSnapshot = state.appliedIndex - snapshotIndex >= step.settings.snapshotEntries()
                || state.log().totalBytes(snapshotIndex + 1, state.appliedIndex) >= step.settings.snapshotBytes();
    }

    /**
     * Compacts the log after this node has stored a snapshot. Ignores a snapshot that is not newer than the current
     * one.
     */
    static void onSnapshotTaken(Step step, SnapshotMeta snapshot) {
        if (snapshot.index() <= step.state.durableState.snapshotIndex()) {
            return;
        }
        if (snapshot.index() > step.state.dispatchedIndex) {
            throw Invariants.violation(
                    step.state,
                    "a snapshot includes entry " + snapshot.index() + ", which the state machine has not been given");
        }
        step.state.appliedIndex = Math.max(step.state.appliedIndex, snapshot.index());
        long firstIndex = Math.max(step.state.log().firstIndex(), firstIndexToKeep(step, snapshot.index()));
        step.write(new Write.Compact(snapshot, firstIndex));
    }

    private static long firstIndexToKeep(Step step, long index) {
        long usualTailStart = tailStart(step, index, 1);
        if (!step.isLeader()) {
            return usualTailStart;
        }
        long slowestPeerNextIndex = step.leaderState().peers.values().stream()
                .filter(progress -> progress.hasRespondedWithin(step.raftTimeouts.election(), step.now))
                .mapToLong(progress -> progress.matchIndex + 1)
                .min()
                .orElse(usualTailStart);
        return Math.max(tailStart(step, index, CATCH_UP_TAIL_FACTOR), Math.min(usualTailStart, slowestPeerNextIndex));
    }

    /** The first index of a log tail that ends at {@code index} and is {@code factor} times the usual length. */
    private static long tailStart(Step step, long index, int factor) {
        long firstIndex = index + 1 - (long) factor * step.settings.retainedEntries();
        long bytes = (long) factor * TAIL_BYTES_FACTOR * step.settings.snapshotBytes();
        return step.state.log().firstIndexWithinByteLimit(firstIndex, index, bytes);
    }
}
