package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.message.VoteRequest;

/**
 * A voter rejects candidates while it has recently heard from a leader (end of §6, thesis §4.2.3). This keeps removed
 * and partitioned nodes from disrupting the cluster, and guarantees the leader a period in which no other node can be
 * elected (its lease, thesis §6.4.1).
 */
final class LeaderStickiness {

    private LeaderStickiness() {}

    static boolean forbidsVote(Step step, VoteRequest request) {
        MutableState state = step.state;
        if (isSoonAfterStart(step)) {
            return true;
        }
        if (isLeadershipTransfer(state, request)) {
            return false;
        }
        return step.isLeader()
                || (state.lastLeaderContactAt.isPresent()
                        && step.now - state.lastLeaderContactAt.getAsLong() < step.raftTimeouts.election());
    }

    /**
     * A restarted node has forgotten when it last heard from a leader, so it must not vote for one election timeout.
     */
    static boolean isSoonAfterStart(Step step) {
        return step.now - step.state.startedAt < step.raftTimeouts.election();
    }

    /**
     * Whether the candidate is campaigning because the leader transferred leadership to it. The request carries the
     * number of the leader's heartbeat round at the time of the transfer. If this node has seen a later round, the
     * leader has cancelled the transfer.
     */
    private static boolean isLeadershipTransfer(MutableState state, VoteRequest request) {
        return request.transfer().isPresent()
                && state.latestLeaderRound.roundIn(request.term() - 1)
                        <= request.transfer().getAsLong();
    }
}
