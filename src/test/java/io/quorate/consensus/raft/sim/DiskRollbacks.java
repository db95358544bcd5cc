package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.RaftState;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Copies disks periodically and restores old copies. A rollback is detectable only if the node reaches its peers soon
 * after its start. A rollback therefore ends all other faults, and no new fault begins until the node is readmitted.
 */
final class DiskRollbacks {

    private static final long READMISSION_TIMEOUT = 30 * SimulationPlan.ELECTION_TIMEOUT.toNanos();

    /**
     * The longest time from the start of a rolled-back node until it can reach a peer. It is shorter than the time
     * that a starting node waits for its peers' log reports.
     */
    private static final long MAX_CONTACT_DELAY = 2_500 * Schedule.MILLI;

    private final World world;
    private final Operator operator;
    private final Runnable endOtherFaults;
    private final SeededRandom random;
    private final List<SimulatedMachine.DiskCopy> copies = new ArrayList<>();
    private long rollbackCount;

    DiskRollbacks(World world, Operator operator, Runnable endOtherFaults) {
        this.world = world;
        this.operator = operator;
        this.endOtherFaults = endOtherFaults;
        this.random = new SeededRandom(world.plan().seed(), "copies");
    }

    long rollbackCount() {
        return rollbackCount;
    }

    void scheduleNextCopy() {
        world.schedule().runAfter(random.exponential(200 * Schedule.MILLI), "chaos", "copies a disk", () -> {
            SimulatedMachine machine = random.pick(List.copyOf(world.machines()));
            if (machine.disk().durableState().log().lastIndex() > 1) {
                copies.add(machine.copyDisk());
            }
            scheduleNextCopy();
        });
    }

    void rollBackIfPossible(SimulatedMachine victim, List<SimulatedMachine> laggingMachines) {
        List<SimulatedMachine.DiskCopy> victimCopies = copies.stream()
                .filter(copy -> copy.incarnation().equals(victim.incarnation()))
                .toList();
        boolean isVoterOfStableCluster = stableConfiguration()
                .filter(configuration -> configuration.isVoter(victim.id()))
                .isPresent();
        if (victimCopies.isEmpty() || !isVoterOfStableCluster || world.isHealed() || world.areFaultsSuspended()) {
            return;
        }
        rollbackCount++;
        world.setFaultsSuspended(true);
        endOtherFaults.run();
        world.network().heal();
        victim.rollBack(random.pick(victimCopies));
        long downtime = random.between(0, 3 * Schedule.SECOND);
        double restartProbability = random.pick(List.of(0.0, 0.5, 1.0));
        for (SimulatedMachine other : world.machines()) {
            if (other != victim && !laggingMachines.contains(other) && random.chance(restartProbability)) {
                other.crash();
                world.schedule()
                        .runAfter(
                                downtime + random.between(0, MAX_CONTACT_DELAY),
                                other.id().text(),
                                "restarts",
                                other::startIfDown);
            }
        }
        world.schedule().runAfter(downtime, victim.id().text(), "starts from a copy", () -> {
            victim.startIfDown();
            delayConnection(
                    victim.id(), random.pick(List.copyOf(world.machines())).id());
            awaitReadmission(victim, world.schedule().now());
        });
    }

    private void delayConnection(NodeId victim, NodeId other) {
        world.network().cut(other, victim);
        world.schedule().runAfter(random.between(0, MAX_CONTACT_DELAY), "chaos", "restores a link", () -> {
            world.network().undoCut(other, victim);
            world.network().heal();
        });
    }

    private void awaitReadmission(SimulatedMachine victim, long startedAt) {
        world.schedule().runAfter(3 * Schedule.SECOND, "chaos", "awaits readmission", () -> {
            boolean ready = victim.process()
                    .filter(raftProcess -> raftProcess.state().notReadyReason().isEmpty())
                    .isPresent();
            if (ready && stableConfiguration().isPresent()) {
                world.setFaultsSuspended(false);
                return;
            }
            SimulationFailure.check(
                    world.schedule().now() - startedAt < READMISSION_TIMEOUT,
                    "a rolled-back node is readmitted",
                    () -> victim.id() + " is still not ready; " + new Convergence(world));
            awaitReadmission(victim, startedAt);
        });
    }

    /** The leader's configuration, if it is committed, has at least three voters and needs no repair. */
    private Optional<Configuration> stableConfiguration() {
        return world.machines().stream()
                .filter(SimulatedMachine::isRunning)
                .flatMap(machine -> machine.process().stream())
                .filter(RaftProcess::holdsLease)
                .map(RaftProcess::state)
                .filter(state -> state.configurationIndex() <= state.commitIndex())
                .findFirst()
                .flatMap(RaftState::configuration)
                .filter(configuration -> operator.hasEnoughVotersAndNeedsNoChange(configuration));
    }
}
