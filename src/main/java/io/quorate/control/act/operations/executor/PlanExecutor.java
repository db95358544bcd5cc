package io.quorate.control.act.operations.executor;

import io.quorate.base.concurrent.Tasks;
import io.quorate.control.act.gate.WriteGate;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.Position;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs plans stage by stage, with the servers of a stage in parallel. The {@code StepGuard} is checked before each step
 * that changes a server. No further stage starts after the guard has rejected a step, or after a step with
 * {@code FailurePolicy.ABORT} has failed. A step that exceeds its time limit is aborted and counts as failed.
 *
 * <p>A plan may refer to binlog coordinates that an earlier plan of the same executor has read. Thread-safe.
 */
public final class PlanExecutor {

    private final ServerWriters writers;
    private final Tasks tasks;
    private final Timeouts timeouts;
    private final StepStateStore stateStore;
    private final StepResults results = new StepResults();

    public PlanExecutor(ServerWriters writers, Tasks tasks) {
        this(writers, tasks, Timeouts.DEFAULT, StepStateStore.NONE);
    }

    /** @param stateStore stores what the next leader needs to finish or undo a step */
    public PlanExecutor(ServerWriters writers, Tasks tasks, StepStateStore stateStore) {
        this(writers, tasks, Timeouts.DEFAULT, stateStore);
    }

    PlanExecutor(ServerWriters writers, Tasks tasks, Timeouts timeouts, StepStateStore stateStore) {
        this.writers = writers;
        this.tasks = tasks;
        this.timeouts = timeouts;
        this.stateStore = stateStore;
    }

    /**
     * Blocks until the plan has ended. Failed steps are reported, not thrown.
     *
     * @param listener receives each step as it ends, on any thread; must not block or throw
     */
    public PlanReport run(Plan plan, StepGuard guard, Consumer<StepReport> listener) {
        return run(plan, guard, listener, Eraser.NONE, WriteGate.closed());
    }

    /** Runs a plan that may delete a server's data or binary logs, or make a server writable. */
    public PlanReport run(Plan plan, StepGuard guard, Consumer<StepReport> listener, Eraser eraser, WriteGate gate) {
        gate.expect(plan);
        ServerStepsRun.Context context = new ServerStepsRun.Context(
                writers, tasks, timeouts, guard, listener, results.forNextPlan(), stateStore, eraser, gate, plan);
        PlanReport report = runStages(plan, context);
        List<ServerSteps> remainingSteps = plan.finallySteps().stream()
                .filter(steps -> !haveAllStepsSucceeded(steps, report))
                .toList();
        if (remainingSteps.isEmpty() || !report.mayContinue().isAllowed()) {
            return report;
        }
        List<ServerStepsReport> finallyReports =
                tasks.inParallel(remainingSteps, steps -> new ServerStepsRun(steps, context).run());
        return new PlanReport(report.servers(), context.results().statuses(), finallyReports);
    }

    /**
     * Returns the end coordinates of the server's binary log as last read by a plan of this executor; empty if no plan
     * has read them.
     */
    public Optional<BinlogCoordinates> lastReadLogEnd(InstanceKey server) {
        return results.resolve(new Position.EndOfLog(server));
    }

    private PlanReport runStages(Plan plan, ServerStepsRun.Context context) {
        PlanReport report = new PlanReport(List.of(), Map.of());
        for (Stage stage : plan.stages()) {
            List<ServerStepsReport> stageReports = tasks.inParallel(
                    stage.stepsPerServer(), stage.maxConcurrency(), steps -> new ServerStepsRun(steps, context).run());
            report = report.then(new PlanReport(stageReports, context.results().statuses()));
            if (!report.ranToCompletion()) {
                break;
            }
        }
        return report;
    }

    private static boolean haveAllStepsSucceeded(ServerSteps serverSteps, PlanReport report) {
        List<Step> completedSteps = report.servers().stream()
                .flatMap(s -> s.steps().stream())
                .filter(s -> s.outcome().isSuccessful())
                .map(StepReport::step)
                .toList();
        return completedSteps.containsAll(serverSteps.steps());
    }
}
