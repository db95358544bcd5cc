package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.log.LogPosition;
import io.quorate.consensus.raft.core.log.Write;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.Member;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.message.VoteRequest;
import io.quorate.consensus.raft.core.message.VoteResponse;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The candidate's side of an election: timeout, pre-vote, campaign and vote count (§5.2, thesis §9.6). {@link Votes} is
 * the voter's side.
 */
final class Elections {

    private Elections() {}

    /** Starts a pre-vote after an election timeout without contact from a leader (thesis §9.6). */
    static void onTick(Step step) {
        MutableState state = step.state;
        if (step.isLeader() || step.now - state.electionDeadline < 0) {
            return;
        }
        step.resetElectionDeadline();
        if (state.role == Role.CANDIDATE && !state.durability.isTermDurable()) {
            // The vote requests have not been sent yet, because this node's own vote is not on disk.
            return;
        }
        if (mayCampaign(step)) {
            startPreVote(step);
        } else if (state.role != Role.FOLLOWER || state.leader.isPresent()) {
            Roles.becomeFollower(
                    step, state.term(), Optional.empty(), "no contact with the leader for an election timeout");
        }
    }

    /**
     * Drops the random part of the timeout when the leader seems dead. The voters then campaign in the order of the
     * configuration, a heartbeat apart. The election timeout itself stays, because the hint may be wrong and the
     * leader's lease depends on that timeout. The leader's next message restores the random part.
     */
    static void onUnreachable(Step step, NodeId node) {
        MutableState state = step.state;
        if (state.role != Role.FOLLOWER
                || !state.leader.equals(Optional.of(node))
                || state.lastLeaderContactAt.isEmpty()
                || !step.isVoter()) {
            return;
        }
        long rank = state.configuration().orElseThrow().voters().stream()
                .filter(voter -> !voter.id().equals(node))
                .takeWhile(voter -> !step.isSelf(voter))
                .count();
        // Another voter may have received the last heartbeat slightly later, and would refuse its vote.
        long margin = step.raftTimeouts.heartbeat() / 10;
        state.electionDeadline = state.lastLeaderContactAt.getAsLong()
                + step.raftTimeouts.election()
                + margin
                + rank * step.raftTimeouts.heartbeat();
    }

    /**
     * Starts an election at once and without a pre-vote, at the leader's request (thesis §3.10). The request is
     * ignored if this node has seen a heartbeat round later than {@code round}: the leader has then cancelled the
     * transfer and may rely on its lease again. The request is also ignored just after a restart, because this node
     * may have forgotten such a round.
     */
    static void onTimeoutNow(Step step, NodeId from, long round) {
        boolean isFromLeader = step.state.leader.filter(from::equals).isPresent();
        boolean isValid = step.state.latestLeaderRound.roundIn(step.state.term()) <= round
                && !LeaderStickiness.isSoonAfterStart(step);
        if (isFromLeader && isValid && step.state.role == Role.FOLLOWER && mayCampaign(step)) {
            step.state.transferRound = OptionalLong.of(round);
            campaign(step, "the leader is transferring leadership");
        }
    }

    /**
     * Vote requests are sent once the candidate's own vote is on disk, so the election timeout restarts at that point.
     */
    static void onPersisted(Step step, boolean wasTermDurable) {
        if (step.state.role == Role.CANDIDATE) {
            if (!wasTermDurable && step.state.durability.isTermDurable()) {
                step.resetElectionDeadline();
            }
            countVotes(step);
        }
    }

    static void onVoteResponse(Step step, NodeId from, Incarnation incarnation, VoteResponse response) {
        MutableState state = step.state;
        boolean isForCurrentElection = response.preVote()
                ? state.role == Role.PRE_CANDIDATE && response.term() == state.term() + 1
                : state.role == Role.CANDIDATE && response.term() == state.term();
        if (isForCurrentElection && response.granted() && step.isAdmitted(from, incarnation)) {
            state.votes.add(from);
            countVotes(step);
        }
    }

    /** Counts the votes. The candidate's own vote counts only once it is on disk. */
    static void countVotes(Step step) {
        MutableState state = step.state;
        Configuration configuration = state.configuration().orElseThrow();
        if (state.role == Role.PRE_CANDIDATE && configuration.isMajority(member -> hasVoteFrom(step, member))) {
            campaign(step, "a majority would vote for this node");
        } else if (state.role == Role.CANDIDATE
                && state.durability.isTermDurable()
                && configuration.isMajority(member -> hasVoteFrom(step, member))) {
            Roles.becomeLeader(step, "elected in term " + state.term());
        }
    }

    /**
     * Whether this node may start an election. It must be a voter whose current incarnation (storage identity) is in
     * the configuration, and must not be abstaining. A voter whose removal is not known to be committed may also
     * campaign, without counting its own vote, because it may be the only node that can win (thesis §4.2.2).
     */
    private static boolean mayCampaign(Step step) {
        if (!Rollbacks.mayVoteFor(step, LogPosition.endOf(step.state.log()))) {
            return false;
        }
        OptionalLong abstainUntil = step.state.abstainUntil;
        boolean isAbstaining = abstainUntil.isPresent() && step.now - abstainUntil.getAsLong() < 0;
        return !isAbstaining && (step.isVoter() || step.isVoterIn(step.state.fallbackConfiguration()));
    }

    private static boolean hasVoteFrom(Step step, Member member) {
        return step.isSelf(member) || step.state.votes.contains(member.id());
    }

    private static void startPreVote(Step step) {
        MutableState state = step.state;
        state.role = Role.PRE_CANDIDATE;
        state.leader = Optional.empty();
        state.votes.clear();
        state.transferRound = OptionalLong.empty();
        step.out.leadershipChangeReason = "no contact with the leader for an election timeout";
        requestVotes(step, state.term() + 1, /* preVote= */ true);
        countVotes(step);
    }

    private static void campaign(Step step, String reason) {
        MutableState state = step.state;
        state.role = Role.CANDIDATE;
        state.leader = Optional.empty();
        state.votes.clear();
        step.out.leadershipChangeReason = reason;
        state.campaignCount++;
        step.resetElectionDeadline();
        step.write(new Write.HardState(state.term() + 1, Optional.of(step.self)));
        requestVotes(step, state.term(), /* preVote= */ false);
    }

    private static void requestVotes(Step step, long term, boolean preVote) {
        MutableState state = step.state;
        VoteRequest request = new VoteRequest(
                term, preVote, state.log().lastIndex(), state.log().lastTerm(), state.transferRound);
        for (Member voter : state.configuration().orElseThrow().voters()) {
            if (voter.id().equals(step.self)) {
                continue;
            }
            if (preVote) {
                step.out.sendNow(voter.id(), request);
            } else {
                step.out.sendAfterPersist(voter.id(), request);
            }
        }
    }
}
