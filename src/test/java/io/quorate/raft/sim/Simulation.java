package io.quorate.raft.sim;

import io.quorate.raft.core.membership.NodeId;

/**
 * One run: bootstraps a cluster, injects faults under load, ends the faults, and checks that the cluster recovers. A
 * violated invariant ends the run with a {@link SimulationFailure}.
 */
final class Simulation {

    /** A leader must be elected within this time after the faults end. */
    private static final long ELECTION_DEADLINE = 10 * Plan.ELECTION_TIMEOUT.toNanos();

    /** All operations must be answered and all nodes equal within this time after the faults end. */
    private static final long CONVERGENCE_DEADLINE = 30 * Plan.ELECTION_TIMEOUT.toNanos();

    private final World world;
    private final Clients clients;
    private final Operator operator;
    private final Chaos chaos;
    private long events;

    Simulation(Plan plan, Tampering tampering) {
        world = new World(plan, tampering);
        for (int i = 1; i <= plan.voters() + plan.spares(); i++) {
            world.add(new Machine(world, new NodeId("n" + i)));
        }
        clients = new Clients(world);
        operator = new Operator(world);
        chaos = new Chaos(world, operator);
    }

    /** The statistics of a successful run. */
    record Outcome(
            long events, long answered, long committed, long lastTerm, long changes, long rollbacks, long renewals) {}

    Outcome run() {
        new InitialBootstrap(world).begin();
        operator.actLater();
        chaos.begin();
        for (int i = 0; i < world.plan().chaosEvents(); i++) {
            step();
        }
        chaos.end();
        awaitRecovery();
        clients.check();
        return new Outcome(
                events,
                clients.answered(),
                world.rules().commits().last(),
                lastTerm(),
                operator.done(),
                chaos.rollbacks(),
                world.machines().stream().mapToLong(Machine::renewals).sum());
    }

    private void step() {
        events++;
        Schedule.Event event = world.schedule().next();
        world.trace().add(event);
        event.action().run();
        world.rules().afterEvent();
    }

    private void awaitRecovery() {
        long healedAt = world.schedule().now();
        while (!hasLeader()) {
            checkDeadline(healedAt, ELECTION_DEADLINE, "leader");
            step();
        }
        long ledAt = world.schedule().now();
        while (world.schedule().now() < ledAt + Schedule.SECOND) {
            step();
        }
        clients.close();
        while (!clients.areIdle() || world.areFaultsSuspended() || !new Convergence(world).isReached()) {
            checkDeadline(healedAt, CONVERGENCE_DEADLINE, "convergence (all operations answered, all nodes equal)");
            step();
        }
    }

    private void checkDeadline(long since, long limit, String what) {
        SimulationFailure.check(
                world.schedule().now() - since < limit,
                "the cluster recovers after the faults end",
                () -> "no " + what + " " + limit / Schedule.SECOND + " s after the faults ended; " + new Convergence(world)
                        + "; " + clients);
    }

    private boolean hasLeader() {
        return world.machines().stream()
                .anyMatch(machine ->
                        machine.replica().filter(RaftProcess::holdsLease).isPresent());
    }

    private long lastTerm() {
        return world.machines().stream()
                .flatMap(machine -> machine.replica().stream())
                .mapToLong(raftProcess -> raftProcess.state().term())
                .max()
                .orElse(0);
    }

    long events() {
        return events;
    }

    Trace trace() {
        return world.trace();
    }
}
