package io.quorate.raft.sim;

import io.quorate.raft.core.Input;
import io.quorate.raft.core.Output;
import io.quorate.raft.core.RaftState;
import io.quorate.raft.core.log.DurableState;
import io.quorate.raft.core.log.Entry;
import io.quorate.raft.core.log.SnapshotMeta;

/** Checks Raft's invariants as events happen, with a global view of all machines. */
final class Rules {

    private final DurabilityRules durability;
    private final ElectionRules elections;
    private final LeaseRules leases;
    private final LogRules logs;
    private final CommitRules commits;
    private final MembershipRules memberships;
    private final StateRules states;

    Rules(World world) {
        durability = new DurabilityRules();
        elections = new ElectionRules();
        leases = new LeaseRules(world);
        logs = new LogRules();
        commits = new CommitRules(world);
        memberships = new MembershipRules();
        states = new StateRules(commits);
    }

    StateRules states() {
        return states;
    }

    CommitRules commits() {
        return commits;
    }

    void onStart(SimulatedMachine machine, RaftState state) {
        durability.onStart(machine, state);
        leases.onStart(machine);
    }

    void onStep(SimulatedMachine machine, RaftState before, RaftState after, Input input, Output output) {
        elections.onStep(machine, before, after);
        leases.onStep(machine, before, after, input, output);
        logs.onStep(machine, before, after, output);
        memberships.onStep(machine, before, after, output);
        commits.onStep(machine, before, after);
    }

    void onSend(SimulatedMachine machine, Output.Outbound outbound) {
        durability.onSend(machine, outbound);
        elections.onSend(machine, outbound);
    }

    void onSync(SimulatedMachine machine, DurableState before, DurableState after) {
        durability.onSync(machine, before, after);
    }

    void onApply(
            SimulatedMachine machine,
            long indexBefore,
            Entry entry,
            RegisterStore store,
            String answer,
            boolean firstEffect) {
        states.onApply(machine, indexBefore, entry, store, answer, firstEffect);
    }

    void onRestore(SimulatedMachine machine, SnapshotMeta meta, RegisterStore store) {
        states.onRestore(machine, meta, store);
    }

    void afterEvent() {
        leases.afterEvent();
    }
}
