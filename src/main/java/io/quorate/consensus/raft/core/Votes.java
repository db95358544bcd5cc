package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.log.Log;
import io.quorate.consensus.raft.core.log.LogPosition;
import io.quorate.consensus.raft.core.log.Write;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.message.VoteRequest;
import io.quorate.consensus.raft.core.message.VoteResponse;
import java.util.Optional;

/**
 * The voter's side of an election (§5.2, §5.4.1). A node responds even if it is not a voter in its own configuration,
 * because the candidate may have a newer configuration.
 */
final class Votes {

    private Votes() {}

    static void onRequest(Step step, NodeId from, VoteRequest request) {
        if (!Rollbacks.mayVoteFor(step, new LogPosition(request.lastTerm(), request.lastIndex()))) {
            step.out.sendNow(from, new VoteResponse(step.state.term(), request.preVote(), /* granted= */ false));
        } else if (request.preVote()) {
            onPreVote(step, from, request);
        } else {
            onVote(step, from, request);
        }
    }

    /**
     * Answers a pre-vote request without changing any state, not even the term.
     * A refusal carries this node's term, so that a candidate with an old term can
     * catch up.
     */
    private static void onPreVote(Step step, NodeId from, VoteRequest request) {
        MutableState state = step.state;
        boolean granted = request.term() > state.term()
                && !LeaderStickiness.forbidsVote(step, request)
                && isUpToDate(state.log(), request);
        long term = granted ? request.term() : state.term();
        step.out.sendNow(from, new VoteResponse(term, /* preVote= */ true, granted));
    }

    private static void onVote(Step step, NodeId from, VoteRequest request) {
        MutableState state = step.state;
        if (request.term() < state.term() || LeaderStickiness.forbidsVote(step, request)) {
            step.out.sendNow(from, new VoteResponse(state.term(), /* preVote= */ false, /* granted= */ false));
            return;
        }
        if (request.term() > state.term()) {
            Roles.becomeFollower(step, request.term(), Optional.empty(), from + " campaigns in term " + request.term());
        }
        boolean canVote = state.durableState
                .votedFor()
                .filter(votedFor -> !votedFor.equals(from))
                .isEmpty();
        boolean granted = canVote && state.leader.isEmpty() && isUpToDate(state.log(), request);
        if (granted && state.durableState.votedFor().isEmpty()) {
            step.write(new Write.HardState(state.term(), Optional.of(from)));
            step.resetElectionDeadline();
        }
        step.out.sendAfterPersist(from, new VoteResponse(state.term(), /* preVote= */ false, granted));
    }

    /** The log with the later last term is more up to date; with the same last term, the longer one (§5.4.1). */
    private static boolean isUpToDate(Log ownLog, VoteRequest request) {
        return request.lastTerm() > ownLog.lastTerm()
                || (request.lastTerm() == ownLog.lastTerm() && request.lastIndex() >= ownLog.lastIndex());
    }
}
