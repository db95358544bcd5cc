package io.quorate.model;

import java.time.Instant;

/**
 * A period, set by an operator or a recovery, in which a server's problems do not trigger automatic action.
 *
 * @param reason free text, or {@link #LOST_IN_RECOVERY} for a server that a failover did not repoint to the new primary
 */
public record Downtime(InstanceKey key, String owner, String reason, Instant begins, Instant ends) {

    /** The downtime reason that a recovery sets on the failed primary and on the replicas that it could not repoint. */
    public static final String LOST_IN_RECOVERY = "lost-in-recovery";

    public boolean isActiveAt(Instant now) {
        return now.isBefore(ends);
    }

    public boolean isLostInRecovery() {
        return reason.equals(LOST_IN_RECOVERY);
    }
}
