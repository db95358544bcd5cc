package io.quorate.control.act.operations.executor;

import io.quorate.control.act.operations.plan.Step;
import java.time.Duration;
import java.time.Instant;

/** One attempted step and its outcome. */
public record StepReport(Step step, Instant startedAt, Duration duration, StepOutcome outcome) {

    /** Returns a line such as {@code db2:3306: stop replication: 3 ms} or {@code …: failed after 3 ms: reason}. */
    public String describe() {
        String prefix = step.key() + ": " + step.describe();
        if (outcome instanceof StepOutcome.Succeeded succeeded) {
            return prefix + ": " + duration.toMillis() + " ms"
                    + (succeeded.note().isEmpty() ? "" : "; " + succeeded.note());
        }
        String unknownEffectNote = outcome.isEffectUnknown() ? "; it may still have taken effect" : "";
        return prefix
                + (outcome.isRejectedByGuard() ? ": not started: " : ": failed after " + duration.toMillis() + " ms: ")
                + outcome.reason()
                + unknownEffectNote;
    }
}
