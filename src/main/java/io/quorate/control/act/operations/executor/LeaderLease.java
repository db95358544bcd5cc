package io.quorate.control.act.operations.executor;

import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.model.Verdict;
import java.util.Optional;

/**
 * A guard that lets this node change servers only while it remains the leader. The lease is taken when an operation or
 * recovery begins, and ends when leadership changes or is lost.
 *
 * @param nodeName this node's name in the replicated log; empty if it was not the leader when the lease was taken
 */
public record LeaderLease(ReplicatedLog log, long epoch, Optional<String> nodeName) implements StepGuard {

    public static LeaderLease acquire(ReplicatedLog log) {
        Leadership leadership = log.leadership();
        return new LeaderLease(log, leadership.epoch(), leadership.isLeader() ? leadership.leader() : Optional.empty());
    }

    /** For work that reads the server and the state again before each change, and so may outlast an epoch. */
    public static StepGuard inAnyEpoch(ReplicatedLog log) {
        return () -> acquire(log).check();
    }

    @Override
    public Verdict check() {
        Leadership leadership = log.leadership();
        if (leadership.isLeader() && leadership.epoch() == epoch) {
            return Verdict.allowed();
        }
        if (isAwaitingConfirmation(leadership)) {
            // This happens after a pause, such as a long garbage collection.
            return Verdict.unknown("a majority has not confirmed this node's leadership");
        }
        return Verdict.refused(leadership
                .leader()
                .map(leader -> "leadership has changed, " + leader + " is now the leader")
                .orElse("this node is not the leader"));
    }

    private boolean isAwaitingConfirmation(Leadership leadership) {
        return !leadership.isLeader()
                && leadership.epoch() == epoch
                && nodeName.isPresent()
                && leadership.leader().equals(nodeName);
    }
}
