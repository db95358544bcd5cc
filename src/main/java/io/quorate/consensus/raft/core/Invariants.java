package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.log.Log;
import java.util.function.Supplier;

/**
 * The invariants that are checked after every step, in production too. A node that violates one must stop, because
 * continuing could destroy acknowledged writes.
 */
final class Invariants {

    private Invariants() {}

    static void check(MutableState before, MutableState after) {
        require(after, after.term() >= before.term(), () -> "the term decreased from " + before.term());
        require(
                after,
                after.term() > before.term()
                        || before.durableState.votedFor().isEmpty()
                        || before.durableState.votedFor().equals(after.durableState.votedFor()),
                () -> "the vote changed within the term");
        require(
                after,
                after.commitIndex >= before.commitIndex,
                () -> "the commit index decreased from " + before.commitIndex);
        checkIndexOrder(after);
        checkCommittedUnchanged(before, after);
        checkLeaderAppendOnly(before, after);
    }

    /** Creates an exception that includes the node's role, term and log position. */
    static IllegalStateException violation(MutableState state, String description) {
        return new IllegalStateException(
                "Raft invariant violated on a " + state.role + " of term " + state.term() + " (last log index "
                        + state.log().lastIndex() + ", commit index " + state.commitIndex + "): " + description);
    }

    private static void checkIndexOrder(MutableState after) {
        Log log = after.log();
        require(after, after.commitIndex <= log.lastIndex(), () -> "the commit index exceeds the last log index");
        require(
                after,
                after.appliedIndex <= after.dispatchedIndex,
                () -> "the applied index exceeds the last index sent to the state machine");
        require(
                after,
                after.dispatchedIndex <= after.commitIndex,
                () -> "uncommitted entries were sent to the state machine");
        require(
                after,
                after.durableState.snapshotIndex() <= after.commitIndex,
                () -> "the snapshot index exceeds the commit index");
        require(
                after,
                after.durability.index() <= log.lastIndex(),
                () -> "the durable index exceeds the last log index");
        require(
                after,
                log.baseIndex() <= after.appliedIndex || log.baseIndex() == after.durableState.snapshotIndex(),
                () -> "entries were discarded before they were applied");
    }

    /** The local part of Leader Completeness (figure 3): a committed entry never changes its term. */
    private static void checkCommittedUnchanged(MutableState before, MutableState after) {
        long index = before.commitIndex;
        long term = before.log().termAt(index).orElse(0);
        boolean isUnchanged = index < after.log().baseIndex() || after.log().matches(index, term);
        require(after, isUnchanged, () -> "committed entry " + index + " of term " + term + " was overwritten");
    }

    /** A leader never overwrites or deletes entries of its own log (figure 3, leader append-only). */
    private static void checkLeaderAppendOnly(MutableState before, MutableState after) {
        require(
                after,
                (after.role == Role.LEADER) == after.leaderState.isPresent(),
                () -> "the role and the leader state disagree");
        if (before.role == Role.LEADER && after.role == Role.LEADER && before.term() == after.term()) {
            Log log = before.log();
            boolean isLastEntryKept =
                    log.lastIndex() < after.log().baseIndex() || after.log().matches(log.lastIndex(), log.lastTerm());
            require(after, isLastEntryKept, () -> "the leader's last entry " + log.lastIndex() + " was overwritten");
        }
    }

    /** Takes the message as a supplier because this runs several times in each step. */
    private static void require(MutableState state, boolean condition, Supplier<String> message) {
        if (!condition) {
            throw violation(state, message.get());
        }
    }
}
