package io.quorate.model;

import java.time.Instant;
import java.util.Optional;

/**
 * A period in which a server's problems do not trigger automatic action.
 *
 * @param isLostInRecovery whether a failover has set it, on the failed primary or on a replica that it did not repoint
 * @param job the job that has set it
 */
public record Downtime(
        InstanceKey key,
        String owner,
        String reason,
        Instant begins,
        Instant ends,
        boolean isLostInRecovery,
        Optional<JobRef> job) {

    /** The reason that a recovery gives, as in orchestrator. */
    public static final String LOST_IN_RECOVERY = "lost-in-recovery";

    public static final String JOB_OWNER = "quorate";

    /** An operator's downtime. */
    public Downtime(InstanceKey key, String owner, String reason, Instant begins, Instant ends) {
        this(key, owner, reason, begins, ends, false, Optional.empty());
    }

    public static Downtime lostInRecovery(InstanceKey key, String owner, Instant begins, Instant ends) {
        return new Downtime(key, owner, LOST_IN_RECOVERY, begins, ends, true, Optional.empty());
    }

    public static Downtime ofJob(InstanceKey key, JobRef job, String label, Instant begins, Instant ends) {
        return new Downtime(key, JOB_OWNER, label, begins, ends, false, Optional.of(job));
    }

    public boolean isActiveAt(Instant now) {
        return now.isBefore(ends);
    }

    public boolean isSetByJob() {
        return job.isPresent();
    }

    public boolean isSetByQuorate() {
        return isLostInRecovery || isSetByJob();
    }
}
