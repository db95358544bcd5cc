package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.Input;
import io.quorate.consensus.raft.core.Output;
import io.quorate.consensus.raft.core.RaftState;
import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.log.SnapshotMeta;

/** Checks Raft's invariants as events happen, with a global view of all machines. */
final class InvariantChecker {

    private final DurabilityRules durabilityRules;
    private final ElectionRules electionRules;
    private final LeaseRules leaseRules;
    private final LogRules logRules;
    private final CommitRules commitRules;
    private final MembershipRules membershipRules;
    private final StateRules stateRules;

    InvariantChecker(World world) {
        durabilityRules = new DurabilityRules();
        electionRules = new ElectionRules();
        leaseRules = new LeaseRules(world);
        logRules = new LogRules();
        commitRules = new CommitRules(world);
        membershipRules = new MembershipRules();
        stateRules = new StateRules(commitRules);
    }

    StateRules stateRules() {
        return stateRules;
    }

    CommitRules commitRules() {
        return commitRules;
    }

    void onStart(SimulatedMachine machine, RaftState state) {
        durabilityRules.onStart(machine, state);
        leaseRules.onStart(machine);
    }

    void onStep(SimulatedMachine machine, RaftState before, RaftState after, Input input, Output output) {
        electionRules.onStep(machine, before, after);
        leaseRules.onStep(machine, before, after, input, output);
        logRules.onStep(machine, before, after, output);
        membershipRules.onStep(machine, before, after, output);
        commitRules.onStep(machine, before, after);
    }

    void onSend(SimulatedMachine machine, Output.Outbound outbound) {
        durabilityRules.onSend(machine, outbound);
        electionRules.onSend(machine, outbound);
    }

    void onSync(SimulatedMachine machine, DurableState before, DurableState after) {
        durabilityRules.onSync(machine, before, after);
    }

    void onApply(
            SimulatedMachine machine,
            long previousAppliedIndex,
            Entry entry,
            RegisterStore store,
            String answer,
            boolean isFirstApplication) {
        stateRules.onApply(machine, previousAppliedIndex, entry, store, answer, isFirstApplication);
    }

    void onRestore(SimulatedMachine machine, SnapshotMeta meta, RegisterStore store) {
        stateRules.onRestore(machine, meta, store);
    }

    void afterEvent() {
        leaseRules.afterEvent();
    }
}
