package io.quorate.model.health;

/** What a server may be used for. Each constant is a column of the table in {@link Condition}. */
public enum Use {
    /** Be promoted in place of a failed primary. */
    FAILOVER,
    /** Be promoted in place of a healthy primary. */
    TAKEOVER,
    /** Be the donor from whose binary log a failover's successor catches up. */
    CATCH_UP,
    /** Become the source of the replicas of a failed sibling. */
    SOURCE,
    /** Be the donor whose data is copied to another server. */
    COPY,
    /** Acknowledge the commits of a lossless primary. */
    ACKNOWLEDGE,
    /** Serve reads behind a proxy. */
    READS,
    /** Be restarted by a job. */
    RESTART,
    /** Be overwritten by a copy of another server. */
    ERASE
}
