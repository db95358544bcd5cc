package io.quorate.control.act.jobs;

/**
 * How a step ended.
 *
 * @param isDone false stops the job
 * @param message what the step did, or why it failed and what the operator can do
 */
public record StepResult(boolean isDone, String message) {

    public static StepResult done(String message) {
        return new StepResult(true, message);
    }

    public static StepResult stop(String reason) {
        return new StepResult(false, reason);
    }
}
