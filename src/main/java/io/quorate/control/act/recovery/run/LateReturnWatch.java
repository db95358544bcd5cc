package io.quorate.control.act.recovery.run;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets the old primary read-only if it comes back writable before its status lets the reconciler do that. A lost reply
 * can hold up a failover or takeover for the whole statement timeout, while the successor is already writable. Normally
 * the watch is closed long before its first check.
 */
public final class LateReturnWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LateReturnWatch.class);

    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private final RecoveryContext context;
    private final BooleanSupplier mayBeBack;
    private final InstanceKey oldPrimaryKey;
    private final Plan setReadOnlyPlan;
    private volatile boolean isClosed;
    private volatile Optional<Instant> foundWritableAt = Optional.empty();

    private LateReturnWatch(RecoveryContext context, BooleanSupplier mayBeBack, Plan setReadOnlyPlan) {
        this.context = context;
        this.mayBeBack = mayBeBack;
        this.oldPrimaryKey = context.failedServer();
        this.setReadOnlyPlan = setReadOnlyPlan;
    }

    /** Watches the primary that a takeover has demoted. */
    public static LateReturnWatch afterDemotion(RecoveryContext context) {
        InstanceKey key = context.failedServer();
        return start(context, () -> true, FenceExecutor.readOnlyPlan(key, PROBE_TIMEOUT, Optional.empty()));
    }

    public static LateReturnWatch start(RecoveryContext context, BooleanSupplier mayBeBack, Plan setReadOnlyPlan) {
        LateReturnWatch watch = new LateReturnWatch(context, mayBeBack, setReadOnlyPlan);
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
                RecoveryServices services = context.services();
                var _ = services.activity()
                        .fences()
                        .recoveryAttempt(services, setReadOnlyPlan, context.lease(), context::record)
                        .getAsBoolean();
            }
        } catch (RuntimeException e) {
            LOG.warn("Failed to check whether {} is back; retrying", oldPrimaryKey, e);
        }
        context.tasks().schedule(INTERVAL, this::check);
    }

    private boolean isOldPrimaryWritable() {
        try (ServerGateway server = context.gateways().withTimeout(oldPrimaryKey, PROBE_TIMEOUT)) {
            return mayBeBack.getAsBoolean() && !server.readStatus().isReadOnly();
        } catch (ServerException unreachable) {
            return false;
        }
    }

    private synchronized boolean tryBeginFenceAttempt() {
        if (!isClosed) {
            foundWritableAt = Optional.of(context.tasks().instant());
        }
        return !isClosed;
    }

    /** Present if the old primary may have been set read-only. Does not change once the watch is closed. */
    public Optional<Instant> foundWritableAt() {
        return foundWritableAt;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
    }
}
