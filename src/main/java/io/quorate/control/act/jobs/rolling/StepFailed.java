package io.quorate.control.act.jobs.rolling;

import java.util.Optional;

/** Stops the job. The message tells the operator why, and what to do. */
final class StepFailed extends Exception {

    private static final long serialVersionUID = 1L;

    StepFailed(String reason) {
        super(reason, null, false, false);
    }

    static void throwIfPresent(Optional<String> reason) throws StepFailed {
        if (reason.isPresent()) {
            throw new StepFailed(reason.get());
        }
    }
}
