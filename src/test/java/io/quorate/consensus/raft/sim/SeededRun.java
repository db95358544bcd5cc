package io.quorate.consensus.raft.sim;

import java.util.Optional;

/** The result of running one seed. */
record SeededRun(long seed, Optional<Simulation.Outcome> outcome, Optional<Failure> failure) {

    /**
     * A violated invariant.
     *
     * @param invariant the invariant's name
     * @param eventNumber the number of the event that violated it
     * @param report the trace, the plan and how to reproduce the run
     */
    record Failure(String invariant, long eventNumber, String report) {}

    static SeededRun of(long seed, int faultPhaseEvents, BugInjector tampering) {
        return of(SimulationPlan.of(seed, faultPhaseEvents), tampering);
    }

    static SeededRun of(SimulationPlan plan, BugInjector tampering) {
        Simulation simulation = new Simulation(plan, tampering);
        try {
            return new SeededRun(plan.seed(), Optional.of(simulation.run()), Optional.empty());
        } catch (SimulationFailure e) {
            return failed(plan, simulation, e.invariant(), e);
        } catch (RuntimeException | AssertionError e) {
            return failed(plan, simulation, "no unexpected exception", e);
        }
    }

    private static SeededRun failed(SimulationPlan plan, Simulation simulation, String invariant, Throwable e) {
        Failure failure = new Failure(invariant, simulation.eventCount(), report(plan, simulation, e));
        return new SeededRun(plan.seed(), Optional.empty(), Optional.of(failure));
    }

    private static String report(SimulationPlan plan, Simulation simulation, Throwable e) {
        StringBuilder text = new StringBuilder();
        text.append("seed ").append(plan.seed()).append(", event ").append(simulation.eventCount());
        text.append("\n").append(e instanceof SimulationFailure ? e.getMessage() : e.toString());
        text.append("\n\nthe last events:\n").append(simulation.trace());
        text.append("\n\n")
                .append(plan.voters())
                .append(" voters, ")
                .append(plan.spares())
                .append(" spares");
        text.append(", ").append(plan.settings());
        text.append("\nfaults:\n");
        plan.faults().stream()
                .sorted()
                .forEach(fault -> text.append("  ")
                        .append(fault)
                        .append(": ")
                        .append(fault.description())
                        .append('\n'));
        Throwable cause = e.getCause() == null ? e : e.getCause();
        for (StackTraceElement frame : cause.getStackTrace()) {
            if (frame.getClassName().startsWith("io.quorate.consensus.raft.core")) {
                text.append("  at ").append(frame).append('\n');
            }
        }
        text.append("to reproduce: -Dsimulation.firstSeed=")
                .append(plan.seed())
                .append(" -Dsimulation.seeds=1 -Dsimulation.events=")
                .append(plan.faultPhaseEvents());
        return text.append("\nseed ")
                .append(plan.seed())
                .append(": ")
                .append(e.getMessage())
                .toString();
    }
}
