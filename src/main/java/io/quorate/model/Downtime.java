package io.quorate.model;

import java.time.Instant;
import java.util.regex.Pattern;

/**
 * A period, set by an operator or a recovery, in which a server's problems do not trigger automatic action.
 *
 * @param reason free text, or {@link #LOST_IN_RECOVERY} for a server that a failover did not repoint to the new primary
 */
public record Downtime(InstanceKey key, String owner, String reason, Instant begins, Instant ends) {

    /** The downtime reason that a recovery sets on the failed primary and on the replicas that it could not repoint. */
    public static final String LOST_IN_RECOVERY = "lost-in-recovery";

    /** The owner of the downtimes that jobs set. Their reason begins with the job's label. */
    public static final String JOB_OWNER = "quorate";

    private static final Pattern JOB_REASON = Pattern.compile("job \\d+ \\([a-z-]+\\) on ");

    public boolean isActiveAt(Instant now) {
        return now.isBefore(ends);
    }

    public boolean isLostInRecovery() {
        return reason.equals(LOST_IN_RECOVERY);
    }

    public boolean isSetByJob() {
        return isSetByJob(owner, reason);
    }

    private static boolean isSetByJob(String owner, String reason) {
        return owner.equals(JOB_OWNER) && JOB_REASON.matcher(reason).lookingAt();
    }

    /** Whether a recovery or a job has set the downtime, and not an operator. */
    public boolean isSetByQuorate() {
        return isReserved(owner, reason);
    }

    /** Whether Quorate would take a downtime with this owner and reason for its own. */
    public static boolean isReserved(String owner, String reason) {
        return reason.equals(LOST_IN_RECOVERY) || isSetByJob(owner, reason);
    }
}
