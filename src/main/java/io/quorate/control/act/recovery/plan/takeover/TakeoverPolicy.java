package io.quorate.control.act.recovery.plan.takeover;

import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import java.time.Duration;

/**
 * The operator's settings for takeovers.
 *
 * @param recovery which replicas may be promoted
 * @param operations how replicas are moved
 * @param maxWriteOutage the longest write outage, after which the primary is made writable again
 *     ({@code GracefulTakeoverWindowMilliseconds})
 */
public record TakeoverPolicy(RecoveryPolicy recovery, OperationPolicy operations, Duration maxWriteOutage) {

    public static final TakeoverPolicy DEFAULT =
            new TakeoverPolicy(RecoveryPolicy.DEFAULT, OperationPolicy.DEFAULTS, Duration.ofSeconds(5));

    public TakeoverPolicy withRecoveryPolicy(RecoveryPolicy newRecovery) {
        return new TakeoverPolicy(newRecovery, operations, maxWriteOutage);
    }
}
