package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.base.concurrent.Deadline;
import io.quorate.base.concurrent.Tasks;
import io.quorate.model.Verdict;
import java.time.Duration;

/**
 * Decides whether a step that changes a server may run. It is checked before each such step, from any thread, and must
 * not block.
 */
@FunctionalInterface
public interface StepGuard extends WriteClaim.Check {

    /** A guard that allows every step. */
    StepGuard ALLOW_ALL = Verdict::allowed;

    /**
     * How long a step waits for a majority to confirm this node's leadership. The value must be longer than the time
     * after which a leader without a majority steps down. It must be shorter than twice {@code Timeouts.grace}, which
     * is how long a step may overrun its timeout.
     */
    Duration LEADERSHIP_CONFIRMATION_TIMEOUT = Duration.ofSeconds(3);

    /** Whether a step may go on waiting for a replica to catch up. Otherwise the step fails with the reason. */
    default Verdict mayWait() {
        return Verdict.allowed();
    }

    /** Whether a step that has begun may at least set its server read-only. */
    default Verdict maySetReadOnly() {
        return check();
    }

    /** Returns a guard that allows a step only if both guards allow it. */
    default StepGuard and(StepGuard other) {
        StepGuard first = this;
        return new StepGuard() {
            @Override
            public Verdict check() {
                Verdict ofFirst = first.check();
                if (ofFirst.isRefused()) {
                    return ofFirst;
                }
                Verdict ofOther = other.check();
                return ofFirst.isAllowed() || ofOther.isRefused() ? ofOther : ofFirst;
            }

            @Override
            public Verdict mayWait() {
                return first.mayWait().and(other::mayWait);
            }

            @Override
            public Verdict maySetReadOnly() {
                return first.maySetReadOnly().and(other::maySetReadOnly);
            }
        };
    }

    /** As {@link #check}, but waits while the verdict is unknown, because a half-finished plan is worse than a late plan. */
    default Verdict awaitDecision(Tasks tasks) {
        Deadline deadline = tasks.deadline(LEADERSHIP_CONFIRMATION_TIMEOUT);
        Verdict verdict = check();
        while (verdict instanceof Verdict.Unknown && !deadline.isExpired()) {
            tasks.sleep(StepCalls.POLL_INTERVAL);
            verdict = check();
        }
        return verdict;
    }
}
