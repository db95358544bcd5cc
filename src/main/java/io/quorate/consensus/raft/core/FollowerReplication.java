package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.log.Log;
import io.quorate.consensus.raft.core.log.Write;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.message.AppendRequest;
import io.quorate.consensus.raft.core.message.AppendResponse;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The follower's side of log replication: the AppendEntries receiver in figure 2 of the Raft paper. */
final class FollowerReplication {

    /**
     * The heartbeat round to put in a response to a leader of an earlier term. The request's round must not be echoed:
     * if that node becomes the leader again, it could mistake the old round for a round of its new term, and assume a
     * lease that was never granted.
     */
    static final long NO_ROUND = 0;

    private FollowerReplication() {}

    static void onAppend(Step step, NodeId from, AppendRequest request) {
        MutableState state = step.state;
        if (request.term() < state.term()) {
            step.out.sendNow(from, new AppendResponse(state.term(), false, 0, 0, NO_ROUND));
            return;
        }
        onLeaderContact(step, from, request.term(), request.round());
        AppendRequest trimmedRequest = withoutCompacted(state.log(), request);
        if (!state.log().matches(trimmedRequest.prevIndex(), trimmedRequest.prevTerm())) {
            if (trimmedRequest.prevIndex() <= state.commitIndex) {
                throw Invariants.violation(
                        state, "the log of " + from + " conflicts with committed entry " + trimmedRequest.prevIndex());
            }
            Rollbacks.finishRejoinIfCaughtUp(step, request);
            reject(step, from, trimmedRequest);
            return;
        }
        append(step, trimmedRequest);
        long verifiedIndex =
                trimmedRequest.prevIndex() + trimmedRequest.entries().size();
        Commitment.updateFromLeader(step, Math.min(request.commit(), verifiedIndex));
        Rollbacks.finishRejoinIfCaughtUp(step, request);
        accept(step, from, request, verifiedIndex);
    }

    /** Handles a message from the current leader: becomes its follower and restarts the election timeout. */
    static void onLeaderContact(Step step, NodeId from, long term, long round) {
        MutableState state = step.state;
        if (term == state.term()
                && state.leader.filter(leader -> !leader.equals(from)).isPresent()) {
            throw Invariants.violation(
                    state, from + " claims to be the leader in the same term as " + state.leader.get());
        }
        if (term > state.term() || state.role != Role.FOLLOWER || !state.leader.equals(Optional.of(from))) {
            Roles.becomeFollower(step, term, Optional.of(from), from + " is the leader in term " + term);
        }
        state.latestLeaderRound = state.latestLeaderRound.max(term, round);
        state.lastLeaderContactAt = OptionalLong.of(step.now);
        state.campaignCount = 0;
        step.resetElectionDeadline();
    }

    /**
     * Drops the entries of the request that this node has already compacted into a snapshot. Those entries are
     * committed, so they match the leader's.
     */
    private static AppendRequest withoutCompacted(Log log, AppendRequest request) {
        long baseIndex = log.baseIndex();
        if (request.prevIndex() >= baseIndex) {
            return request;
        }
        int compactedCount = (int)
                Math.min(baseIndex - request.prevIndex(), request.entries().size());
        boolean reachesBaseIndex = request.prevIndex() + compactedCount == baseIndex;
        return new AppendRequest(
                request.term(),
                baseIndex,
                log.termAt(baseIndex).orElseThrow(),
                reachesBaseIndex
                        ? request.entries()
                                .subList(compactedCount, request.entries().size())
                        : List.of(),
                request.commit(),
                request.round());
    }

    /**
     * Truncates the log only at the first conflicting term, so that a duplicate or late request cannot undo a newer
     * one.
     */
    private static void append(Step step, AppendRequest request) {
        Log log = step.state.log();
        List<Entry> entries = request.entries();
        int matchingCount = 0;
        while (matchingCount < entries.size()
                && log.matches(
                        entries.get(matchingCount).index(),
                        entries.get(matchingCount).term())) {
            matchingCount++;
        }
        if (matchingCount == entries.size()) {
            return;
        }
        long from = entries.get(matchingCount).index();
        if (from <= step.state.commitIndex) {
            throw Invariants.violation(step.state, "entry " + from + " is committed and would be overwritten");
        }
        step.write(new Write.Splice(from, entries.subList(matchingCount, entries.size())));
    }

    /**
     * Acknowledges entries only after they are on disk. A heartbeat is answered at once, with the index that is already
     * durable.
     */
    private static void accept(Step step, NodeId from, AppendRequest request, long verifiedIndex) {
        MutableState state = step.state;
        long matchIndex = Math.max(verifiedIndex, state.commitIndex);
        if (request.entries().isEmpty() && state.durability.isTermDurable()) {
            long durableIndex = Math.min(matchIndex, state.durability.index());
            step.out.sendNow(from, new AppendResponse(state.term(), true, durableIndex, 0, request.round()));
        } else {
            step.out.sendAfterPersist(from, new AppendResponse(state.term(), true, matchIndex, 0, request.round()));
        }
    }

    /** Tells the leader the last index at which the logs may still match (end of §5.3). */
    private static void reject(Step step, NodeId from, AppendRequest request) {
        Log log = step.state.log();
        long hintIndex = log.lastWithTermAtMost(request.prevIndex() - 1, request.prevTerm());
        long term = log.termAt(hintIndex).orElseThrow();
        AppendResponse response = new AppendResponse(step.state.term(), false, hintIndex, term, request.round());
        if (step.state.durability.isTermDurable()) {
            step.out.sendNow(from, response);
        } else {
            step.out.sendAfterPersist(from, response);
        }
    }
}
