package io.quorate.control.act.jobs.rolling;

import io.quorate.model.Verdict;

/** Stops the job. The message tells the operator why, and what to do. */
final class StepFailed extends Exception {

    private static final long serialVersionUID = 1L;

    StepFailed(String reason) {
        super(reason, null, false, false);
    }

    static void unless(Verdict verdict) throws StepFailed {
        if (verdict instanceof Verdict.Objection objection) {
            throw new StepFailed(objection.reason());
        }
    }
}
