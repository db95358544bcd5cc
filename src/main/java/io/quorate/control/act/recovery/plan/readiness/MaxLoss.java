package io.quorate.control.act.recovery.plan.readiness;

/** The worst-case loss, in a failover, of commits that were acknowledged to clients. */
public enum MaxLoss {
    /** No loss: every commit waits for an acknowledgement from a replica whose transactions the failover keeps. */
    NONE,
    /** No loss while semi-sync is active, but commits can be lost after a fallback to asynchronous replication. */
    SEMI_SYNC_FALLBACK,
    /** Transactions that no reachable replica received. */
    UNRECEIVED,
    /**
     * As {@code UNRECEIVED}, plus transactions that some replica received but no donor did. A donor is a replica from
     * which the successor can copy missing transactions.
     */
    UNRECEIVED_BY_DONORS
}
