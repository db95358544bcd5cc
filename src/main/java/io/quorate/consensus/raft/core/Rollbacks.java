package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.log.LogPosition;
import io.quorate.consensus.raft.core.log.Write;
import io.quorate.consensus.raft.core.membership.Member;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.message.AppendRequest;
import io.quorate.consensus.raft.core.message.LogReport;
import java.util.List;
import java.util.Optional;

/**
 * Protects acknowledged entries from a node whose store was restored from an older copy. A node cannot detect the
 * restore from its own store. After every start it therefore compares its log with the log positions that the other
 * nodes report, before it takes part in an election.
 */
final class Rollbacks {

    /** After it starts, a node waits at most this many election timeouts for reports, because voters may be down. */
    static final int REPORT_WAIT_ELECTION_TIMEOUTS = 3;

    /**
     * For this many election timeouts after its start, a node votes only for a candidate whose log is as up to date as
     * every log that a voter has reported. The restriction expires because the node with the most up-to-date log may be
     * unable to win.
     */
    static final int VOTE_RESTRICTION_ELECTION_TIMEOUTS = 6;

    private Rollbacks() {}

    static LogReport report(MutableState state) {
        long committedTerm = state.log().termAt(state.commitIndex).orElse(0);
        return new LogReport(
                state.term(),
                LogPosition.endOf(state.log()),
                new LogPosition(committedTerm, state.commitIndex),
                state.leaderState.isEmpty()
                        ? List.of()
                        : state.leaderState.get().peers.values().stream()
                                .flatMap(progress -> progress.rolledBackIncarnation.stream())
                                .toList());
    }

    static void beginRejoin(Step step) {
        if (!step.isLeader()) {
            step.state.rejoin = Optional.of(Rejoin.begin(step.now));
        }
    }

    static void onReport(Step step, NodeId from, LogReport report) {
        MutableState state = step.state;
        state.highestReportedCommit = state.highestReportedCommit.max(report.committed());
        if (state.rejoin.isEmpty()) {
            return;
        }
        Rejoin rejoin = state.rejoin.get();
        if (!rejoin.reportingNodes().contains(from)) {
            blockVoteInTerm(step, report.term(), from + " is in term " + report.term());
        }
        boolean isVoter = state.configuration()
                .filter(configuration -> configuration.isVoter(from))
                .isPresent();
        state.rejoin = Optional.of(rejoin.withReport(from, isVoter ? report.last() : LogPosition.START));
    }

    /**
     * Handles this node's switch to a new incarnation (storage identity). The new incarnation is not in the
     * configuration yet, so a campaign that the old incarnation started must end.
     */
    static void onIncarnationRenewed(Step step) {
        MutableState state = step.state;
        if (state.role != Role.FOLLOWER) {
            Roles.stepDown(step, "this node has a new storage identity");
        }
        blockVoteInTerm(step, state.term(), "");
        beginRejoin(step);
    }

    /**
     * This node may have voted in this term and lost the record of that vote. Recording a vote for itself prevents a
     * second vote for another candidate.
     */
    private static void blockVoteInTerm(Step step, long term, String reason) {
        MutableState state = step.state;
        if (term > state.term()) {
            Roles.becomeFollower(step, term, Optional.empty(), reason);
        }
        if (term > 0 && term == state.term() && state.durableState.votedFor().isEmpty()) {
            step.write(new Write.HardState(term, Optional.of(step.self)));
        }
    }

    /**
     * Checks whether this node has caught up with the leader. The committed entry must be from the leader's own term,
     * because only then does the commit index cover all earlier terms (§5.4.2).
     */
    static void finishRejoinIfCaughtUp(Step step, AppendRequest request) {
        MutableState state = step.state;
        if (state.rejoin.isEmpty()) {
            return;
        }
        Rejoin rejoin = state.rejoin.get().withLeader(request.term(), request.commit());
        boolean caughtUp = state.commitIndex >= rejoin.target().index()
                && state.log().matches(state.commitIndex, request.term())
                && !LogPosition.endOf(state.log()).isBefore(state.highestReportedCommit);
        state.rejoin = caughtUp ? Optional.empty() : Optional.of(rejoin);
    }

    /**
     * Whether this node may vote for a candidate (possibly itself) whose log ends at the given position.
     * Refusing a candidate that lacks a committed entry delays no valid election: such a candidate can win only with
     * the vote of a node that has lost that entry.
     */
    static boolean mayVoteFor(Step step, LogPosition lastPosition) {
        MutableState state = step.state;
        if (lastPosition.isBefore(state.highestReportedCommit)) {
            return false;
        }
        if (state.rejoin.isEmpty() || state.configurationIndex() == 0) {
            return true;
        }
        Rejoin rejoin = state.rejoin.get();
        long waitedNanos = step.now - rejoin.startedAt();
        return (waitedNanos >= REPORT_WAIT_ELECTION_TIMEOUTS * step.raftTimeouts.election()
                        || hasAllReports(step, rejoin))
                && (waitedNanos >= VOTE_RESTRICTION_ELECTION_TIMEOUTS * step.raftTimeouts.election()
                        || !lastPosition.isBefore(rejoin.mostAdvancedPosition()));
    }

    private static boolean hasAllReports(Step step, Rejoin rejoin) {
        return step.state.configuration().orElseThrow().voters().stream()
                .filter(voter -> voter.incarnation().isPresent())
                .map(Member::id)
                .allMatch(id -> id.equals(step.self) || rejoin.reportingNodes().contains(id));
    }
}
