package io.quorate.recovery.plan.readiness;

/** The worst-case loss, in a failover, of commits that were acknowledged to clients. */
public enum MaxLoss {
    /** Nothing: every commit waits for a replica that the failover reads. */
    NONE,
    /** Nothing, unless semi-sync falls back to asynchronous replication first. */
    SEMI_SYNC_FALLBACK,
    /** Transactions that no reachable replica received. */
    UNRECEIVED,
    /**
     * As {@code UNRECEIVED}, plus transactions that only reached replicas from which the successor cannot copy them.
     */
    UNRECEIVED_BY_DONORS
}
