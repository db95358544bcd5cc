package io.quorate.consensus.raft.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Runs a range of seeds. The system properties {@code simulation.seeds}, {@code simulation.firstSeed} and
 * {@code simulation.events} (the number of events per seed during which faults are injected) override the test's
 * values.
 */
final class SimulationSeries {

    /** The series stops after this many failures, which is enough to see whether they have a common cause. */
    private static final int MAX_FAILURES = 8;

    private final long firstSeed;
    private final int seeds;
    private final int faultPhaseEvents;
    private final List<SeededRun> failedRuns = new ArrayList<>();
    private long runs;
    private long events;
    private long answeredOperations;
    private long committedEntries;
    private long terms;
    private long membershipChanges;
    private long rollbacks;
    private long incarnationChanges;

    SimulationSeries(long firstSeed, int seeds, int faultPhaseEvents) {
        this.firstSeed = Long.getLong("simulation.firstSeed", firstSeed);
        this.seeds = Integer.getInteger("simulation.seeds", seeds);
        this.faultPhaseEvents = Integer.getInteger("simulation.events", faultPhaseEvents);
    }

    SimulationSeries run() {
        return run(plan -> plan);
    }

    SimulationSeries runWithRollbacks() {
        return run(plan -> plan.with(Fault.ROLLBACK));
    }

    private SimulationSeries run(UnaryOperator<SimulationPlan> planModifier) {
        for (long seed = firstSeed; seed < firstSeed + seeds && failedRuns.size() < MAX_FAILURES; seed++) {
            SeededRun run =
                    SeededRun.of(planModifier.apply(SimulationPlan.of(seed, faultPhaseEvents)), BugInjector.NONE);
            run.outcome().ifPresent(this::addToTotals);
            if (run.failure().isPresent()) {
                failedRuns.add(run);
            }
        }
        return this;
    }

    private void addToTotals(Simulation.Outcome outcome) {
        runs++;
        events += outcome.eventCount();
        answeredOperations += outcome.answeredOperations();
        committedEntries += outcome.committedEntries();
        terms += outcome.lastTerm();
        membershipChanges += outcome.membershipChanges();
        rollbacks += outcome.rollbacks();
        incarnationChanges += outcome.incarnationChanges();
    }

    long rollbacks() {
        return rollbacks;
    }

    /** How often a node took a new incarnation (storage identity) because a leader detected its rolled-back disk. */
    long incarnationChanges() {
        return incarnationChanges;
    }

    long runs() {
        return runs;
    }

    long events() {
        return events;
    }

    /** The first failure's report and one line for each further failure; empty if all seeds passed. */
    String failureReport() {
        StringBuilder text = new StringBuilder();
        for (SeededRun run : failedRuns) {
            SeededRun.Failure failure = run.failure().orElseThrow();
            String report = failure.report();
            text.append(text.isEmpty() ? report : report.substring(report.lastIndexOf("\nseed ")));
        }
        return text.toString();
    }

    @Override
    public String toString() {
        return runs + " seeds from " + firstSeed + ": " + events + " events, " + terms + " terms, " + committedEntries
                + " entries committed, " + answeredOperations + " operations answered, " + membershipChanges
                + " membership changes, "
                + rollbacks + " rollbacks, " + incarnationChanges + " new incarnations, " + failedRuns.size()
                + " failures";
    }
}
