package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.Input;
import io.quorate.consensus.raft.core.Output;
import io.quorate.consensus.raft.core.RaftState;
import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.log.Write;
import java.util.List;

/**
 * Hooks through which a mutation test injects a bug into the code around the Raft core. The defaults change nothing.
 * The invariant checks see the altered behaviour, not the core's original output.
 */
interface BugInjector {

    BugInjector NONE = new BugInjector() {};

    /** Replaces the core's input. */
    default Input input(RaftState state, Input input) {
        return input;
    }

    /** Replaces the core's output. */
    default Output output(RaftState before, RaftState after, Input input, Output output) {
        return output;
    }

    /** Replaces the writes that reach the disk. */
    default List<Write> writes(List<Write> writes) {
        return writes;
    }

    /** Replaces the state that a node loads at a restart. */
    default DurableState recoveredState(DurableState durableState) {
        return durableState;
    }

    /** Whether an entry is given to the state machine a second time. */
    default boolean appliesTwice(long index) {
        return false;
    }

    /** Whether the state machine remembers answered requests, so that a retry is not applied again. */
    default boolean deduplicatesRequests() {
        return true;
    }

    /** Whether the node claims leadership. */
    default boolean claimsLeadership(RaftProcess raftProcess, long nowNanos) {
        return raftProcess.state().holdsLeaseAt(nowNanos);
    }

    default boolean readsUseReadIndex() {
        return true;
    }

    /** Whether a read waits until its read index is applied. */
    default boolean readsWaitForApply() {
        return true;
    }

    /** Whether a snapshot is labelled with an earlier index than its content reflects. */
    default boolean labelsSnapshotsWithPreviousIndex() {
        return false;
    }
}
