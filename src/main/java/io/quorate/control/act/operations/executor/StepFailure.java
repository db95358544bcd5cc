package io.quorate.control.act.operations.executor;

import io.quorate.control.act.operations.plan.Checked;
import io.quorate.model.Verdict;

/** A step has not reached its goal, although its server has answered. The message is for an operator. */
public final class StepFailure extends Exception {

    private static final long serialVersionUID = 1L;

    public StepFailure(String reason) {
        super(reason, null, /* enableSuppression= */ true, /* writableStackTrace= */ false);
    }

    /** Fails the step if the rule does not allow it. */
    public static void require(Verdict verdict) throws StepFailure {
        if (verdict instanceof Verdict.Objection objection) {
            throw new StepFailure(objection.reason());
        }
    }

    /** Returns the value, or fails the step with the refusal. */
    public static <T> T require(Checked<T> checked) throws StepFailure {
        return checked.value()
                .orElseThrow(
                        () -> new StepFailure(checked.refusal().orElseThrow().message()));
    }

    public String reason() {
        return String.valueOf(getMessage());
    }
}
