package io.quorate.raft.sim;

import io.quorate.raft.core.Output;
import io.quorate.raft.core.RaftState;
import io.quorate.raft.core.log.DurableState;
import io.quorate.raft.core.membership.NodeId;
import io.quorate.raft.core.message.AppendResponse;
import io.quorate.raft.core.message.Message;
import io.quorate.raft.core.message.SnapshotAck;
import io.quorate.raft.core.message.VoteRequest;
import io.quorate.raft.core.message.VoteResponse;
import java.util.Optional;

/**
 * Checks that votes and acknowledgements are durable before they are sent, and that durable state never regresses
 * (§5.1, figure 2).
 */
final class DurabilityRules {

    void onStart(SimulatedMachine machine, RaftState state) {
        DurableState durable = machine.disk().durable();
        SimulationFailure.check(
                state.term() == durable.term() && state.votedFor().equals(durable.votedFor()),
                "a restart restores the durable state",
                () -> machine.id() + " starts with term " + state.term() + " and vote " + state.votedFor()
                        + ", its disk has term " + durable.term() + " and vote " + durable.votedFor());
        SimulationFailure.check(
                state.log().lastIndex() == durable.log().lastIndex()
                        && state.log().lastTerm() == durable.log().lastTerm(),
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
                () -> machine.id() + " had a snapshot at index " + before.snapshotIndex() + ", now " + after.snapshotIndex());
    }

    void onSend(SimulatedMachine machine, Output.Outbound outbound) {
        Message message = outbound.message();
        if (message instanceof VoteResponse vote && vote.granted() && !vote.preVote()) {
            requireVote(machine, vote.term(), outbound.to(), message);
        } else if (message instanceof VoteRequest request && !request.preVote()) {
            requireVote(machine, request.term(), machine.id(), message);
        } else if (message instanceof AppendResponse response && response.accepted()) {
            requireEntries(machine, response.term(), response.index(), message);
        } else if (message instanceof SnapshotAck ack && ack.installed()) {
            requireEntries(machine, ack.term(), ack.snapshotIndex(), message);
        }
    }

    private static void requireVote(SimulatedMachine machine, long term, NodeId candidate, Message message) {
        DurableState durable = machine.disk().durable();
        boolean isLaterTermDurable = durable.term() > term;
        boolean isVoteDurable = durable.term() == term && durable.votedFor().equals(Optional.of(candidate));
        require(isLaterTermDurable || isVoteDurable, machine, message, durable);
    }

    private static void requireEntries(SimulatedMachine machine, long term, long index, Message message) {
        DurableState durable = machine.disk().durable();
        boolean isLaterTermDurable = durable.term() > term;
        require(
                isLaterTermDurable || (durable.term() == term && durable.log().lastIndex() >= index),
                machine,
                message,
                durable);
    }

    private static void require(boolean holds, SimulatedMachine machine, Message message, DurableState durable) {
        SimulationFailure.check(
                holds,
                "votes and acknowledgements are durable before they are sent",
                () -> machine.id() + " sends " + message + " with term " + durable.term() + ", vote "
                        + durable.votedFor() + " and " + durable.log() + " on its disk");
    }
}
