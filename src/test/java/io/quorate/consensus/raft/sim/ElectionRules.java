package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.Output;
import io.quorate.consensus.raft.core.RaftState;
import io.quorate.consensus.raft.core.Role;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.message.AppendRequest;
import io.quorate.consensus.raft.core.message.VoteRequest;
import io.quorate.consensus.raft.core.message.VoteResponse;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that each term has at most one leader (Raft paper §5.2), and that each voter votes once per term, even
 * across restarts.
 */
final class ElectionRules {

    private record VoterInTerm(NodeId id, Incarnation incarnation, long term) {}

    private final Map<Long, NodeId> leadersByTerm = new HashMap<>();
    private final Map<VoterInTerm, NodeId> votes = new HashMap<>();

    void onStep(SimulatedMachine machine, RaftState before, RaftState after) {
        SimulationFailure.check(
                after.term() >= before.term(),
                "the term never decreases",
                () -> machine.id() + " goes from term " + before.term() + " to " + after.term());
        if (after.role() == Role.LEADER) {
            recordLeader(machine, after.term());
            if (before.role() != Role.LEADER || before.term() != after.term()) {
                checkMajority(machine, after);
            }
        }
    }

    private void recordLeader(SimulatedMachine machine, long term) {
        NodeId previousLeader = leadersByTerm.putIfAbsent(term, machine.id());
        SimulationFailure.check(
                previousLeader == null || previousLeader.equals(machine.id()),
                "one leader per term",
                () -> machine.id() + " leads in term " + term + ", in which " + previousLeader
                        + " was already the leader");
    }

    /** Only votes from the configuration's voters count, and only with the incarnations that it names. */
    private void checkMajority(SimulatedMachine machine, RaftState leader) {
        Configuration configuration = leader.configuration().orElseThrow();
        SimulationFailure.check(
                configuration.isMajority(member -> member.incarnation()
                        .map(incarnation -> votes.get(new VoterInTerm(member.id(), incarnation, leader.term())))
                        .filter(machine.id()::equals)
                        .isPresent()),
                "a leader has the votes of a majority",
                () -> machine.id() + " leads in term " + leader.term() + " without the votes of a majority of "
                        + configuration);
    }

    void onSend(SimulatedMachine machine, Output.Outbound outbound) {
        if (outbound.message() instanceof VoteResponse vote && vote.granted() && !vote.preVote()) {
            recordVote(machine, vote.term(), outbound.to());
        } else if (outbound.message() instanceof VoteRequest request && !request.preVote()) {
            recordVote(machine, request.term(), machine.id());
        } else if (outbound.message() instanceof AppendRequest append) {
            recordLeader(machine, append.term());
        }
    }

    private void recordVote(SimulatedMachine machine, long term, NodeId candidate) {
        NodeId previousCandidate =
                votes.putIfAbsent(new VoterInTerm(machine.id(), machine.incarnation(), term), candidate);
        SimulationFailure.check(
                previousCandidate == null || previousCandidate.equals(candidate),
                "one vote per term",
                () -> machine.id() + " votes for " + candidate + " in term " + term + " after voting for "
                        + previousCandidate);
    }
}
