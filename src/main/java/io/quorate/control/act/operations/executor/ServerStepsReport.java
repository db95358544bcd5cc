package io.quorate.control.act.operations.executor;

import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The result of one server's steps in one stage.
 *
 * @param steps the attempted steps, in order; only the last can have failed
 * @param rollback the rollback steps attempted after a failure
 */
public record ServerStepsReport(ServerSteps serverSteps, List<StepReport> steps, List<StepReport> rollback) {

    public ServerStepsReport {
        steps = List.copyOf(steps);
        rollback = List.copyOf(rollback);
    }

    public InstanceKey key() {
        return serverSteps.key();
    }

    /** The step that failed; empty if none did. */
    public Optional<StepReport> failure() {
        return steps.stream().filter(s -> !s.outcome().isSuccessful()).findFirst();
    }

    public boolean isSuccessful() {
        return failure().isEmpty() && steps.size() == serverSteps.steps().size();
    }

    /** Whether a failure was followed by a complete, successful rollback. */
    public boolean isRolledBack() {
        return !rollback.isEmpty()
                && rollback.size() == serverSteps.rollback().size()
                && rollback.stream().allMatch(s -> s.outcome().isSuccessful());
    }

    /** Whether a step of the given type succeeded. */
    public boolean hasCompleted(Class<? extends Step> stepType) {
        return steps.stream()
                .anyMatch(s -> stepType.isInstance(s.step()) && s.outcome().isSuccessful());
    }

    /** Describes the server's state for an operator: the steps that succeeded, failed and did not start. */
    public String describeState() {
        List<StepReport> completedSteps =
                steps.stream().filter(s -> s.outcome().isSuccessful()).toList();
        List<Step> notStarted =
                serverSteps.steps().subList(steps.size(), serverSteps.steps().size());
        StringBuilder text = new StringBuilder(failure()
                .map(StepReport::describe)
                .orElse(key() + ": " + (notStarted.isEmpty() ? "all done" : "not started")));
        if (!completedSteps.isEmpty()) {
            text.append("; done before: ")
                    .append(join(completedSteps.stream().map(StepReport::step).toList()));
        }
        if (!notStarted.isEmpty()) {
            text.append("; not done: ").append(join(notStarted));
        }
        List<Step> rolledBack = rollback.stream()
                .filter(s -> s.outcome().isSuccessful())
                .map(StepReport::step)
                .toList();
        if (!rolledBack.isEmpty()) {
            text.append("; rollback: ").append(join(rolledBack));
        }
        rollback.stream()
                .filter(s -> !s.outcome().isSuccessful())
                .findFirst()
                .ifPresent(s -> text.append("; also failed: ").append(s.describe()));
        return text.toString();
    }

    private static String join(List<Step> steps) {
        return steps.stream().map(Step::describe).collect(Collectors.joining(", "));
    }
}
