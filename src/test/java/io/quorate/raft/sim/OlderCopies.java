package io.quorate.raft.sim;

import io.quorate.raft.core.RaftState;
import io.quorate.raft.core.membership.Configuration;
import io.quorate.raft.core.membership.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Copies disks now and then, and puts a copy back. A rollback is detectable only if the node reaches the others soon after
 * its start, so all other faults end with it, and none begins until the node is readmitted.
 */
final class OlderCopies {

    private static final long UNTIL_READMITTED = 30 * Plan.ELECTION_TIMEOUT.toNanos();

    /** After the victim's start; less than the time for which it waits for reports. */
    private static final long LATEST_CONTACT = 2_500 * Schedule.MILLI;

    private final World world;
    private final Operator operator;
    private final Runnable endOtherFaults;
    private final Dice dice;
    private final List<Machine.Copy> copies = new ArrayList<>();
    private long restored;

    OlderCopies(World world, Operator operator, Runnable endOtherFaults) {
        this.world = world;
        this.operator = operator;
        this.endOtherFaults = endOtherFaults;
        this.dice = new Dice(world.plan().seed(), "copies");
    }

    long restored() {
        return restored;
    }

    void copyLater() {
        world.schedule().in(dice.around(200 * Schedule.MILLI), "chaos", "copies", () -> {
            Machine machine = dice.pick(List.copyOf(world.machines()));
            if (machine.disk().durable().log().lastIndex() > 1) {
                copies.add(machine.copy());
            }
            copyLater();
        });
    }

    void restore(Machine victim, List<Machine> lagging) {
        List<Machine.Copy> own = copies.stream()
                .filter(copy -> copy.incarnation().equals(victim.incarnation()))
                .toList();
        boolean affordable =
                settledConfiguration().filter(c -> c.isVoter(victim.id())).isPresent();
        if (own.isEmpty() || !affordable || world.isHealed() || world.isCalm()) {
            return;
        }
        restored++;
        world.calm(true);
        endOtherFaults.run();
        world.network().heal();
        victim.rollBack(dice.pick(own));
        long downtime = dice.between(0, 3 * Schedule.SECOND);
        double restarts = dice.pick(List.of(0.0, 0.5, 1.0));
        for (Machine other : world.machines()) {
            if (other != victim && !lagging.contains(other) && dice.chance(restarts)) {
                other.crash();
                world.schedule()
                        .in(
                                downtime + dice.between(0, LATEST_CONTACT),
                                other.id().text(),
                                "restarts",
                                other::startIfDown);
            }
        }
        world.schedule().in(downtime, victim.id().text(), "starts from a copy", () -> {
            victim.startIfDown();
            connectLate(victim.id(), dice.pick(List.copyOf(world.machines())).id());
            awaitReadmission(victim, world.schedule().now());
        });
    }

    private void connectLate(NodeId victim, NodeId other) {
        world.network().cut(other, victim);
        world.schedule().in(dice.between(0, LATEST_CONTACT), "chaos", "connects", () -> {
            world.network().uncut(other, victim);
            world.network().heal();
        });
    }

    private void awaitReadmission(Machine victim, long since) {
        world.schedule().in(3 * Schedule.SECOND, "chaos", "awaits readmission", () -> {
            boolean ready = victim.replica()
                    .filter(replica -> replica.state().whyNotReady().isEmpty())
                    .isPresent();
            if (ready && settledConfiguration().isPresent()) {
                world.calm(false);
                return;
            }
            SimulationFailure.unless(
                    world.schedule().now() - since < UNTIL_READMITTED,
                    "a rolled-back node is readmitted",
                    () -> victim.id() + " is still not ready; " + new Agreement(world));
            awaitReadmission(victim, since);
        });
    }

    /** The leader's configuration, if it is committed and every member votes with its present disk. */
    private Optional<Configuration> settledConfiguration() {
        return world.machines().stream()
                .filter(Machine::isRunning)
                .flatMap(machine -> machine.replica().stream())
                .filter(Replica::holdsLease)
                .map(Replica::state)
                .filter(state -> state.configurationIndex() <= state.commitIndex())
                .findFirst()
                .flatMap(RaftState::configuration)
                .filter(configuration -> operator.needsNoRepair(configuration));
    }
}
