package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides whether a step that changes a server may run. It is checked before each such step, from any thread, and must
 * not block.
 */
@FunctionalInterface
public interface StepGuard extends WriteClaim.Check {

    /** A guard that allows every step. */
    StepGuard ALLOW_ALL = Optional::empty;

    /**
     * How long a step waits for a majority to confirm this node's leadership. The value must be longer than the time
     * after which a leader without a majority steps down. It must be shorter than twice {@code Timeouts.grace}, which
     * is how long a step may overrun its timeout.
     */
    Duration LEADERSHIP_CONFIRMATION_TIMEOUT = Duration.ofSeconds(3);

    /** Why the step must not run; empty if it may. */
    @Override
    Optional<String> rejectionReason();

    /**
     * Whether the current rejection may be temporary, so that the caller should wait briefly and check again.
     */
    default boolean isRejectionTemporary() {
        return false;
    }

    /**
     * Returns why a step should stop waiting for a replica to catch up; empty if the wait may continue. The step fails
     * with the returned reason.
     */
    default Optional<String> reasonToStopWaiting() {
        return Optional.empty();
    }

    /** Why a step that has begun may not even set its server read-only; empty if it may. */
    default Optional<String> reasonNotToSetReadOnly() {
        return rejectionReason();
    }

    /** Returns a guard that allows a step only if both guards allow it. */
    default StepGuard and(StepGuard other) {
        StepGuard first = this;
        return new StepGuard() {
            @Override
            public Optional<String> rejectionReason() {
                return first.rejectionReason().or(other::rejectionReason);
            }

            @Override
            public boolean isRejectionTemporary() {
                return allowsNowOrMayAllowLater(first) && allowsNowOrMayAllowLater(other);
            }

            @Override
            public Optional<String> reasonToStopWaiting() {
                return first.reasonToStopWaiting().or(other::reasonToStopWaiting);
            }

            @Override
            public Optional<String> reasonNotToSetReadOnly() {
                return first.reasonNotToSetReadOnly().or(other::reasonNotToSetReadOnly);
            }

            private static boolean allowsNowOrMayAllowLater(StepGuard guard) {
                return guard.isRejectionTemporary() || guard.rejectionReason().isEmpty();
            }
        };
    }

    /** As {@link #rejectionReason}, but waits for a temporary rejection to end, because a half-finished plan is worse than a late plan. */
    default Optional<String> awaitDecision(Tasks tasks) {
        Deadline deadline = tasks.deadline(LEADERSHIP_CONFIRMATION_TIMEOUT);
        Optional<String> reason = rejectionReason();
        while (reason.isPresent() && isRejectionTemporary() && !deadline.isExpired()) {
            tasks.sleep(StepCalls.POLL_INTERVAL);
            reason = rejectionReason();
        }
        return reason;
    }
}
