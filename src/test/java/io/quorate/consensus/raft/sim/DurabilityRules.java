package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.Output;
import io.quorate.consensus.raft.core.RaftState;
import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.message.AppendResponse;
import io.quorate.consensus.raft.core.message.Message;
import io.quorate.consensus.raft.core.message.SnapshotAck;
import io.quorate.consensus.raft.core.message.VoteRequest;
import io.quorate.consensus.raft.core.message.VoteResponse;
import java.util.Optional;

/**
 * Checks that votes and acknowledgements are durable before they are sent, and that durable state never regresses
 * (Raft paper §5.1, figure 2).
 */
final class DurabilityRules {

    void onStart(SimulatedMachine machine, RaftState state) {
        DurableState durableState = machine.disk().durableState();
        SimulationFailure.check(
                state.term() == durableState.term() && state.votedFor().equals(durableState.votedFor()),
                "a restart restores the durable state",
                () -> machine.id() + " starts with term " + state.term() + " and vote " + state.votedFor()
                        + ", its disk has term " + durableState.term() + " and vote " + durableState.votedFor());
        SimulationFailure.check(
                state.log().lastIndex() == durableState.log().lastIndex()
                        && state.log().lastTerm() == durableState.log().lastTerm(),
                "a restart restores the durable state",
                () -> machine.id() + " starts with a log that differs from the log on its disk");
    }

    void onSync(SimulatedMachine machine, DurableState before, DurableState after) {
        SimulationFailure.check(
                after.term() >= before.term(),
                "the term never decreases",
                () -> machine.id() + " had term " + before.term() + " on disk, now " + after.term());
        SimulationFailure.check(
                after.snapshotIndex() >= before.snapshotIndex(),
                "the snapshot index never decreases",
                () -> machine.id() + " had a snapshot at index " + before.snapshotIndex() + ", now "
                        + after.snapshotIndex());
    }

    void onSend(SimulatedMachine machine, Output.Outbound outbound) {
        Message message = outbound.message();
        if (message instanceof VoteResponse vote && vote.granted() && !vote.preVote()) {
            requireDurableVote(machine, vote.term(), outbound.to(), message);
        } else if (message instanceof VoteRequest request && !request.preVote()) {
            requireDurableVote(machine, request.term(), machine.id(), message);
        } else if (message instanceof AppendResponse response && response.accepted()) {
            requireDurableEntries(machine, response.term(), response.index(), message);
        } else if (message instanceof SnapshotAck ack && ack.installed()) {
            requireDurableEntries(machine, ack.term(), ack.snapshotIndex(), message);
        }
    }

    private static void requireDurableVote(SimulatedMachine machine, long term, NodeId candidate, Message message) {
        DurableState durableState = machine.disk().durableState();
        boolean isLaterTermDurable = durableState.term() > term;
        boolean isVoteDurable =
                durableState.term() == term && durableState.votedFor().equals(Optional.of(candidate));
        require(isLaterTermDurable || isVoteDurable, machine, message, durableState);
    }

    private static void requireDurableEntries(SimulatedMachine machine, long term, long index, Message message) {
        DurableState durableState = machine.disk().durableState();
        boolean isLaterTermDurable = durableState.term() > term;
        require(
                isLaterTermDurable
                        || (durableState.term() == term && durableState.log().lastIndex() >= index),
                machine,
                message,
                durableState);
    }

    private static void require(
            boolean condition, SimulatedMachine machine, Message message, DurableState durableState) {
        SimulationFailure.check(
                condition,
                "votes and acknowledgements are durable before they are sent",
                () -> machine.id() + " sends " + message + " with term " + durableState.term() + ", vote "
                        + durableState.votedFor() + " and " + durableState.log() + " on its disk");
    }
}
