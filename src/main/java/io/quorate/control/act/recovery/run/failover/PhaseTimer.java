package io.quorate.control.act.recovery.run.failover;

import io.quorate.base.concurrent.Tasks;
import io.quorate.control.act.recovery.run.RecoveryActivity;
import io.quorate.control.act.recovery.run.RecoveryContext;
import java.time.Duration;

/** Tracks the phase of a failover: checks each transition, and reports each phase's duration to the metrics. */
final class PhaseTimer {

    private final Tasks tasks;
    private final RecoveryActivity activity;
    private FailoverPhase current = FailoverPhase.RESUME;
    private long startedNanos;

    PhaseTimer(RecoveryContext context) {
        this.tasks = context.tasks();
        this.activity = context.services().activity();
    }

    void start() {
        startedNanos = tasks.nanoTime();
    }

    FailoverPhase current() {
        return current;
    }

    void enter(FailoverPhase next) {
        if (!current.canTransitionTo(next)) {
            throw new IllegalStateException("Internal error: phase " + next + " cannot follow " + current);
        }
        stop();
        current = next;
    }

    /** Ends the current phase. */
    void stop() {
        long now = tasks.nanoTime();
        activity.phaseEnded(current.name(), Duration.ofNanos(now - startedNanos));
        startedNanos = now;
    }
}
