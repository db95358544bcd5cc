package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.Collection;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The shared state of one simulation run. */
final class World {

    private final SimulationPlan plan;
    private final BugInjector bugInjector;
    private final Schedule schedule = new Schedule();
    private final Trace trace = new Trace();
    private final Network network;
    private final InvariantChecker invariantChecker;
    private final NavigableMap<NodeId, SimulatedMachine> machines = new TreeMap<>();
    private boolean healed;
    private boolean areFaultsSuspended;

    World(SimulationPlan plan, BugInjector bugInjector) {
        this.plan = plan;
        this.bugInjector = bugInjector;
        this.network = new Network(schedule, plan);
        this.invariantChecker = new InvariantChecker(this);
    }

    SimulationPlan plan() {
        return plan;
    }

    BugInjector bugInjector() {
        return bugInjector;
    }

    Schedule schedule() {
        return schedule;
    }

    Trace trace() {
        return trace;
    }

    Network network() {
        return network;
    }

    InvariantChecker invariantChecker() {
        return invariantChecker;
    }

    void add(SimulatedMachine machine) {
        machines.put(machine.id(), machine);
    }

    SimulatedMachine machine(NodeId id) {
        SimulatedMachine machine = machines.get(id);
        if (machine == null) {
            throw new IllegalArgumentException("no machine " + id);
        }
        return machine;
    }

    Collection<SimulatedMachine> machines() {
        return Collections.unmodifiableCollection(machines.values());
    }

    /** Whether the faults have ended permanently. */
    boolean isHealed() {
        return healed;
    }

    /** Whether faults are suspended until a rolled-back node is readmitted. */
    boolean areFaultsSuspended() {
        return areFaultsSuspended;
    }

    void setFaultsSuspended(boolean isSuspended) {
        areFaultsSuspended = isSuspended;
        if (!isSuspended && !healed) {
            network.resumeFaults();
        }
    }

    void heal() {
        healed = true;
        network.heal();
    }
}
