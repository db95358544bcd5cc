package io.quorate.control.observe.readmodel;

import io.quorate.model.InstanceKey;
import java.time.Instant;

/**
 * An automatic recovery that this node could not start because of an earlier recovery, the global recovery switch, a
 * filter or a downtime.
 *
 * @param analysis the API name of the diagnosis code
 * @param blockedAt when the recovery was first refused for this reason
 * @param blockingRecoveryId the earlier recovery, whose acknowledgement lifts the block; 0 if the cause is something
 *     else
 * @param reason one sentence for operators
 */
public record BlockedRecovery(
        InstanceKey failedServer,
        String clusterName,
        String analysis,
        Instant blockedAt,
        long blockingRecoveryId,
        String reason) {}
