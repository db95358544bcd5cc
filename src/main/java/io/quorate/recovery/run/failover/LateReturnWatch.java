package io.quorate.recovery.run.failover;

import io.quorate.model.InstanceKey;
import io.quorate.operations.plan.Plan;
import io.quorate.recovery.run.FenceAttempt;
import io.quorate.recovery.run.RecoveryContext;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets the old primary read-only if it comes back writable while the failover waits for the candidate's reply to
 * {@code SET read_only = 0}. If that reply is lost, the failover waits for the whole statement timeout, and the
 * candidate may be writable all that time. Normally the reply arrives long before the first check.
 */
final class LateReturnWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LateReturnWatch.class);

    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private final RecoveryContext context;
    private final FailedPrimary oldPrimary;
    private final InstanceKey oldPrimaryKey;
    private final Plan setReadOnlyPlan;
    private volatile boolean isClosed;
    private volatile boolean hasAttemptedFence;

    private LateReturnWatch(RecoveryContext context, FailedPrimary oldPrimary, Plan setReadOnlyPlan) {
        this.context = context;
        this.oldPrimary = oldPrimary;
        this.oldPrimaryKey = context.request().failure().key();
        this.setReadOnlyPlan = setReadOnlyPlan;
    }

    static LateReturnWatch start(RecoveryContext context, FailedPrimary oldPrimary, Plan setReadOnlyPlan) {
        LateReturnWatch watch = new LateReturnWatch(context, oldPrimary, setReadOnlyPlan);
        context.tasks().schedule(INTERVAL, watch::check);
        return watch;
    }

    private void check() {
        if (isClosed) {
            return;
        }
        try {
            if (isOldPrimaryWritable() && tryBeginFenceAttempt()) {
                context.record("the primary came back too late: " + oldPrimaryKey + " is reachable again");
                // A failed attempt is repeated by the next check.
                var unused =
                        new FenceAttempt(context.services(), setReadOnlyPlan, context.lease(), context::record).run();
            }
        } catch (RuntimeException e) {
            LOG.warn("Failed to check whether {} is back; retrying", oldPrimaryKey, e);
        }
        context.tasks().schedule(INTERVAL, this::check);
    }

    private boolean isOldPrimaryWritable() {
        return oldPrimary.isReachable()
                && context.probe(oldPrimaryKey, PROBE_TIMEOUT)
                        .filter(server -> !server.isReadOnly())
                        .isPresent();
    }

    private synchronized boolean tryBeginFenceAttempt() {
        if (!isClosed) {
            hasAttemptedFence = true;
        }
        return !isClosed;
    }

    /** Whether the old primary may have been set read-only. Does not change once the watch is closed. */
    boolean hasAttemptedFence() {
        return hasAttemptedFence;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
    }
}
