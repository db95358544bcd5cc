package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.Input;
import io.quorate.consensus.raft.core.log.RequestId;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.linearizability.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Injects faults and ends them. */
final class FaultInjector {

    /** A fault that is listed twice is chosen twice as often. */
    private static final List<Fault> INJECTABLE_FAULTS = List.of(
            Fault.SLOW_LINK,
            Fault.PARTITION,
            Fault.PARTITION,
            Fault.ONE_WAY_PARTITION,
            Fault.CRASH,
            Fault.CRASH,
            Fault.CRASH_ALL,
            Fault.SLOW_DISK,
            Fault.FAILING_DISK,
            Fault.PAUSE,
            Fault.WALL_CLOCK_SKEW,
            Fault.SLOW_APPLIER,
            Fault.WIPE,
            Fault.LEADERSHIP_TRANSFER,
            Fault.ABSTAIN,
            Fault.UNREACHABLE_HINTS);

    private static final class ActiveFault {
        private final Runnable undo;
        private boolean isEnded;

        ActiveFault(Runnable undo) {
            this.undo = undo;
        }

        void end() {
            if (!isEnded) {
                isEnded = true;
                undo.run();
            }
        }
    }

    private final World world;
    private final Operator operator;
    private final SeededRandom random;
    private final Partitions partitions;
    private final DiskRollbacks diskRollbacks;
    private final List<Fault> enabledFaults;
    private final List<ActiveFault> activeFaults = new ArrayList<>();
    private final long meanFaultInterval;
    private long burstCommandCount;

    FaultInjector(World world, Operator operator) {
        this.world = world;
        this.operator = operator;
        this.random = new SeededRandom(world.plan().seed(), "faults");
        this.partitions = new Partitions(world, random);
        this.diskRollbacks = new DiskRollbacks(world, operator, this::endActiveFaults);
        this.enabledFaults =
                INJECTABLE_FAULTS.stream().filter(world.plan()::has).toList();
        this.meanFaultInterval = random.between(150, 1_500) * Schedule.MILLI;
    }

    void begin() {
        if (world.plan().has(Fault.ROLLBACK)) {
            diskRollbacks.scheduleNextCopy();
            scheduleNextRollback();
        }
        scheduleNextFault();
    }

    long rollbackCount() {
        return diskRollbacks.rollbackCount();
    }

    private void scheduleNextFault() {
        world.schedule().runAfter(random.exponential(meanFaultInterval), "chaos", "injects a fault", () -> {
            if (!world.isHealed() && !enabledFaults.isEmpty()) {
                do {
                    inject(random.pick(enabledFaults));
                } while (random.chance(0.2));
                scheduleNextFault();
            }
        });
    }

    /** Prefers leaders, because faults matter most there. */
    private SimulatedMachine pickVictim() {
        List<SimulatedMachine> leaders = world.machines().stream()
                .filter(machine ->
                        machine.process().filter(RaftProcess::isLeader).isPresent())
                .toList();
        return !leaders.isEmpty() && random.chance(0.4)
                ? random.pick(leaders)
                : random.pick(List.copyOf(world.machines()));
    }

    private void inject(Fault fault) {
        if (world.areFaultsSuspended()) {
            return;
        }
        SimulatedMachine machine = pickVictim();
        world.trace()
                .add("                " + fault + " is injected (target of a single-node fault: " + machine.id() + ")");
        switch (fault) {
            case PARTITION -> {
                undoAfter(random.between(200, 6_000), partitions.randomPartition());
                sendCommandBurst();
            }
            case ONE_WAY_PARTITION -> {
                undoAfter(random.between(200, 4_000), partitions.oneWayPartition(machine.id()));
                sendCommandBurst();
            }
            case SLOW_LINK -> slowDownLinks(machine.id());
            case CRASH -> crash(machine, random.between(0, 4_000));
            case CRASH_ALL ->
                world.machines().forEach(crashingMachine -> crash(crashingMachine, random.between(0, 1_000)));
            case SLOW_DISK -> {
                machine.setMeanSyncTime(random.between(20, 1_500) * Schedule.MILLI);
                undoAfter(
                        random.between(500, 5_000),
                        () -> machine.setMeanSyncTime(world.plan().syncMillis() * Schedule.MILLI));
            }
            case FAILING_DISK -> machine.failNextSync();
            case PAUSE -> pause(machine);
            case WALL_CLOCK_SKEW -> machine.clock().jumpWallClock(random.between(-7_200_000, 7_200_000));
            case SLOW_APPLIER -> {
                machine.setMeanApplyTime(random.between(10, 800) * Schedule.MILLI);
                undoAfter(random.between(500, 4_000), () -> machine.setMeanApplyTime(0));
            }
            case WIPE -> wipe(machine);
            case LEADERSHIP_TRANSFER -> transferLeadership(machine);
            case ABSTAIN ->
                machine.deliver(
                        "abstains",
                        raftProcess -> raftProcess.step(new Input.Abstain(
                                Duration.ofMillis(random.between(100, 3_000)).toNanos())));
            case UNREACHABLE_HINTS -> sendUnreachableHint(machine);
            default -> throw new IllegalArgumentException(fault + " cannot be injected at random");
        }
    }

    private void undoAfter(long millis, Runnable undo) {
        ActiveFault fault = new ActiveFault(undo);
        activeFaults.add(fault);
        world.schedule().runAfter(millis * Schedule.MILLI, "chaos", "ends a fault", () -> {
            fault.end();
            activeFaults.remove(fault);
        });
    }

    /** Sends extra commands to every node in the leader role, so that logs diverge by more than one entry. */
    private void sendCommandBurst() {
        for (SimulatedMachine machine : world.machines()) {
            boolean isLeader = machine.process().filter(RaftProcess::isLeader).isPresent();
            for (int i = isLeader ? random.nextInt(8) : 0; i > 0; i--) {
                Optional<String> value = Optional.of("noise-" + ++burstCommandCount);
                RegisterCommand command = new RegisterCommand(Operation.Kind.WRITE, "noise", value, Optional.empty());
                Request request = new Request(command, value.map(RequestId::new), answer -> {});
                machine.deliver("burst", request, raftProcess -> raftProcess.handleRequest(request));
            }
        }
    }

    private void slowDownLinks(NodeId node) {
        List<Link> slowLinks = new ArrayList<>();
        for (SimulatedMachine other : world.machines()) {
            if (random.chance(0.5)) {
                slowLinks.add(world.network().link(node, other.id()));
                slowLinks.add(world.network().link(other.id(), node));
            }
        }
        slowLinks.forEach(Link::beginSlowdown);
        undoAfter(random.between(500, 5_000), () -> slowLinks.forEach(Link::endSlowdown));
    }

    private void crash(SimulatedMachine machine, long downtimeMillis) {
        if (machine.isUp()) {
            machine.crash();
            undoAfter(downtimeMillis, machine::startIfDown);
        }
    }

    private void pause(SimulatedMachine machine) {
        if (machine.isRunning()) {
            machine.pause();
            undoAfter(random.chance(0.2) ? random.between(1_000, 10_000) : random.between(100, 2_500), () -> {
                if (machine.isPaused()) {
                    machine.resume();
                }
            });
        }
    }

    private void wipe(SimulatedMachine machine) {
        if (operator.canTolerateDiskLoss()) {
            machine.wipe();
            undoAfter(random.between(0, 2_000), machine::startIfDown);
        }
    }

    /**
     * Schedules the rollback of one node's disk to an earlier copy. A minority of the nodes is isolated first, so that
     * those nodes lack entries and the rolled-back node might wrongly elect one of them.
     */
    private void scheduleNextRollback() {
        world.schedule().runAfter(random.exponential(Schedule.SECOND), "chaos", "prepares a rollback", () -> {
            if (world.isHealed()) {
                return;
            }
            long lagMillis = random.between(200, 900);
            List<SimulatedMachine> laggingMachines = new ArrayList<>(world.machines());
            random.shuffle(laggingMachines);
            laggingMachines
                    .subList(world.areFaultsSuspended() ? 0 : (world.plan().voters() - 1) / 2, laggingMachines.size())
                    .clear();
            laggingMachines.forEach(machine -> undoAfter(lagMillis + 1, partitions.isolate(machine.id())));
            world.schedule().runAfter(lagMillis * Schedule.MILLI, "chaos", "rolls back", () -> {
                diskRollbacks.rollBackIfPossible(pickVictim(), laggingMachines);
                scheduleNextRollback();
            });
        });
    }

    private void transferLeadership(SimulatedMachine targetMachine) {
        Optional<NodeId> target = random.chance(0.5) ? Optional.of(targetMachine.id()) : Optional.empty();
        world.machines().stream()
                .filter(SimulatedMachine::isRunning)
                .filter(machine ->
                        machine.process().filter(RaftProcess::isLeader).isPresent())
                .findFirst()
                .ifPresent(leader -> {
                    leader.deliver(
                            "transfers leadership", target, raftProcess -> raftProcess.transferLeadership(target));
                    if (world.plan().has(Fault.PARTITION) && random.chance(0.5)) {
                        isolateSoon(leader.id());
                    }
                });
    }

    /** Isolates the old leader before it hears from its successor. */
    private void isolateSoon(NodeId node) {
        world.schedule().runAfter(random.between(5, 30) * Schedule.MILLI, "chaos", "isolates", node, () -> {
            if (!world.isHealed() && !world.areFaultsSuspended()) {
                undoAfter(random.between(200, 3_000), partitions.isolate(node));
            }
        });
    }

    private void sendUnreachableHint(SimulatedMachine reportedMachine) {
        SimulatedMachine receiver = random.pick(List.copyOf(world.machines()));
        if (receiver != reportedMachine) {
            receiver.deliver(
                    "hint",
                    reportedMachine.id(),
                    raftProcess -> raftProcess.step(new Input.Unreachable(reportedMachine.id())));
        }
    }

    /** Ends all faults permanently. */
    void end() {
        endActiveFaults();
        world.heal();
    }

    private void endActiveFaults() {
        List.copyOf(activeFaults).forEach(ActiveFault::end);
        activeFaults.clear();
        world.machines().forEach(SimulatedMachine::cancelSyncFailureAndStart);
    }
}
