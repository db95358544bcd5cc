package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.Input;
import io.quorate.consensus.raft.core.Output;
import io.quorate.consensus.raft.core.RaftState;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.message.AppendRequest;
import io.quorate.consensus.raft.core.message.SnapshotChunk;
import io.quorate.consensus.raft.core.message.VoteRequest;
import io.quorate.consensus.raft.core.message.VoteResponse;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that two nodes never hold a lease at the same time. Also checks the rule that guarantees this: a voter
 * grants no vote until one election timeout has passed since its last leader contact or restart (Raft thesis §4.2.3,
 * §6.4.1).
 */
final class LeaseRules {

    /** The time of each voter's last leader contact or start, on its own clock. */
    private final Map<NodeId, Long> lastLeaderContact = new HashMap<>();

    private final World world;

    LeaseRules(World world) {
        this.world = world;
    }

    void onStart(SimulatedMachine machine) {
        lastLeaderContact.put(machine.id(), machine.clock().nanos());
    }

    void onStep(SimulatedMachine machine, RaftState before, RaftState after, Input input, Output output) {
        if (!(input instanceof Input.Received received)) {
            return;
        }
        if (received.message() instanceof VoteRequest request
                && request.transfer().isEmpty()) {
            output.sendNow().forEach(outbound -> checkVote(machine, outbound));
            output.sendAfterPersist().forEach(outbound -> checkVote(machine, outbound));
        } else if (isLeaderContact(received, after)) {
            lastLeaderContact.put(machine.id(), machine.clock().nanos());
        }
    }

    private static boolean isLeaderContact(Input.Received received, RaftState after) {
        boolean isFromLeader =
                received.message() instanceof AppendRequest || received.message() instanceof SnapshotChunk;
        return isFromLeader && received.message().term() == after.term();
    }

    private void checkVote(SimulatedMachine machine, Output.Outbound outbound) {
        if (outbound.message() instanceof VoteResponse vote && vote.granted()) {
            long nanosSinceLeaderContact = machine.clock().nanos() - lastLeaderContact.getOrDefault(machine.id(), 0L);
            SimulationFailure.check(
                    nanosSinceLeaderContact >= SimulationPlan.ELECTION_TIMEOUT.toNanos(),
                    "no vote soon after leader contact or a restart",
                    () -> machine.id() + " answers " + vote + " to " + outbound.to() + " "
                            + nanosSinceLeaderContact / Schedule.MILLI
                            + " ms after its last leader contact or its start");
        }
    }

    void afterEvent() {
        NodeId leaseHolder = null;
        for (SimulatedMachine machine : world.machines()) {
            if (machine.isRunning()
                    && machine.process().filter(RaftProcess::holdsLease).isPresent()) {
                NodeId previousHolder = leaseHolder;
                SimulationFailure.check(
                        previousHolder == null,
                        "one lease at a time",
                        () -> machine.id() + " and " + previousHolder + " both hold a lease");
                leaseHolder = machine.id();
            }
        }
    }
}
