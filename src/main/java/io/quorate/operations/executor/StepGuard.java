package io.quorate.operations.executor;

import java.util.Optional;

/** Asked before each step that changes a server: may we still? Called from any thread; must be quick. */
@FunctionalInterface
public interface StepGuard {

    /** Always open, for what needs no consent. */
    StepGuard OPEN = Optional::empty;

    /** Why not, as a sentence; empty while we may. */
    Optional<String> objection();

    /** Whether an objection may be over in a moment, without anything having changed; who can wait then does. */
    default boolean isInDoubt() {
        return false;
    }

    /** Why a step should no longer wait for a replica to catch up; it then fails with this reason. */
    default Optional<String> reasonToStopWaiting() {
        return Optional.empty();
    }

    /** Closed as soon as one of the two is. */
    default StepGuard and(StepGuard other) {
        StepGuard one = this;
        return new StepGuard() {
            @Override
            public Optional<String> objection() {
                return one.objection().or(other::objection);
            }

            @Override
            public boolean isInDoubt() {
                return mayBeOpen(one) && mayBeOpen(other);
            }

            @Override
            public Optional<String> reasonToStopWaiting() {
                return one.reasonToStopWaiting().or(other::reasonToStopWaiting);
            }

            private static boolean mayBeOpen(StepGuard fence) {
                return fence.isInDoubt() || fence.objection().isEmpty();
            }
        };
    }
}
