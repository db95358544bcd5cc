package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.WriteClaim;
import java.util.Optional;

/**
 * Decides whether a step that changes a server may run. It is checked before each such step, from any thread, and must
 * not block.
 */
@FunctionalInterface
public interface StepGuard extends WriteClaim.Check {

    /** A guard that allows every step. */
    StepGuard ALLOW_ALL = Optional::empty;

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
}
