package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.membership.NodeId;

/**
 * One run: bootstraps a cluster, injects faults under load, ends the faults, and checks that the cluster recovers. A
 * violated invariant ends the run with a {@link SimulationFailure}.
 */
final class Simulation {

    /** A leader must be elected within this time after the faults end. */
    private static final long ELECTION_DEADLINE = 10 * SimulationPlan.ELECTION_TIMEOUT.toNanos();

    /**
     * All operations must be answered, and all nodes must have the same state, within this time after the faults end.
     */
    private static final long CONVERGENCE_DEADLINE = 30 * SimulationPlan.ELECTION_TIMEOUT.toNanos();

    private final World world;
    private final Clients clients;
    private final Operator operator;
    private final FaultInjector faultInjector;
    private long eventCount;

    Simulation(SimulationPlan plan, BugInjector tampering) {
        world = new World(plan, tampering);
        for (int i = 1; i <= plan.voters() + plan.spares(); i++) {
            world.add(new SimulatedMachine(world, new NodeId("n" + i)));
        }
        clients = new Clients(world);
        operator = new Operator(world);
        faultInjector = new FaultInjector(world, operator);
    }

    /** The statistics of a successful run. */
    record Outcome(
            long eventCount,
            long answeredOperations,
            long committedEntries,
            long lastTerm,
            long membershipChanges,
            long rollbacks,
            long incarnationChanges) {}

    Outcome run() {
        new InitialBootstrap(world).begin();
        operator.scheduleNextAction();
        faultInjector.begin();
        for (int i = 0; i < world.plan().faultPhaseEvents(); i++) {
            step();
        }
        faultInjector.end();
        awaitRecovery();
        clients.checkLinearizability();
        return new Outcome(
                eventCount,
                clients.answeredOperationCount(),
                world.invariantChecker().commitRules().lastCommittedIndex(),
                lastTerm(),
                operator.completedChanges(),
                faultInjector.rollbackCount(),
                world.machines().stream()
                        .mapToLong(SimulatedMachine::incarnationChanges)
                        .sum());
    }

    private void step() {
        eventCount++;
        Schedule.Event event = world.schedule().advanceToNextEvent();
        world.trace().add(event);
        event.action().run();
        world.invariantChecker().afterEvent();
    }

    private void awaitRecovery() {
        long healedAt = world.schedule().now();
        while (!hasLeader()) {
            checkDeadline(healedAt, ELECTION_DEADLINE, "leader");
            step();
        }
        long electedAt = world.schedule().now();
        while (world.schedule().now() < electedAt + Schedule.SECOND) {
            step();
        }
        clients.stopNewOperations();
        while (!clients.areIdle() || world.areFaultsSuspended() || !new Convergence(world).isReached()) {
            checkDeadline(
                    healedAt, CONVERGENCE_DEADLINE, "convergence (all operations answered, same state on all nodes)");
            step();
        }
    }

    private void checkDeadline(long startedAt, long timeoutNanos, String expectedCondition) {
        SimulationFailure.check(
                world.schedule().now() - startedAt < timeoutNanos,
                "the cluster recovers after the faults end",
                () -> "no " + expectedCondition + " " + timeoutNanos / Schedule.SECOND + " s after the faults ended; "
                        + new Convergence(world) + "; " + clients);
    }

    private boolean hasLeader() {
        return world.machines().stream()
                .anyMatch(machine ->
                        machine.process().filter(RaftProcess::holdsLease).isPresent());
    }

    private long lastTerm() {
        return world.machines().stream()
                .flatMap(machine -> machine.process().stream())
                .mapToLong(raftProcess -> raftProcess.state().term())
                .max()
                .orElse(0);
    }

    long eventCount() {
        return eventCount;
    }

    Trace trace() {
        return world.trace();
    }
}
