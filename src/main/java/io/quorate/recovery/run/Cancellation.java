package io.quorate.recovery.run;

import io.quorate.operations.executor.StepGuard;
import java.util.Optional;

/** A fence that one closes for good. Safe for use by several threads. */
public final class Cancellation implements StepGuard {

    private volatile Optional<String> reason = Optional.empty();

    public void close(String because) {
        reason = Optional.of(because);
    }

    @Override
    public Optional<String> objection() {
        return reason;
    }
}
