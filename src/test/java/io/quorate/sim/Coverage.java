package io.quorate.sim;

/** Events that simulations count, so that a test can show that its seeds exercise them. */
public enum Coverage {
    MYSQL,
    MARIADB,
    RECOMMENDED_CONFIGURATION,

    /** An operator ran the command that a critical finding recommends. */
    FOLLOWED_ADVICE,
    MANUAL_CHANGE,

    // What Quorate did
    FAILOVER,
    FORCED_FAILOVER,
    TAKEOVER,
    RELOCATION,
    /** A recovery changed semi-sync settings or made a read-only primary writable. */
    ADJUSTMENT,
    UNSUCCESSFUL_RECOVERY,
    RESUMED_RECOVERY,
    ABANDONED_RECOVERY,
    /** A server that must be kept read-only was found writable, and was set read-only. */
    FENCE,
    /** A node without a quorum set a server in its own data center read-only. */
    ISOLATION_FENCE,
    REJOIN,
    /** A candidate copied transactions from another replica. */
    CATCH_UP,
    FORCED_RECONNECT,
    /** A replica was marked to be repointed later. */
    PENDING_REPOINT,
    LEADER_CHANGE,
    /** {@code RepairReplication} sent a statement. */
    REPAIR,
    REROUTED_PROXY,

    // Invariants that apply only to some seeds
    READINESS_CHECKED,
    REFUSAL_FORECAST_CHECKED,
    SEMI_SYNC_COMMIT,
    LOSSLESS_CHECKED,
    RECOVERY_CHECKED,
    /** Clients could not commit at first, but could in the {@link ObservedRun}. */
    OBSERVED_RUN,

    // Faults of servers and proxies
    PRIMARY_LOST_DATA,
    REPLICA_LOST_DATA,
    /** A replica failed while a recovery was running. */
    SECOND_FAILURE,
    /** The primary failed during the hook of a takeover. */
    FAILURE_DURING_TAKEOVER,
    PROXY_FAILURE,

    // Quorate node faults
    LEADER_CRASH,
    LEADER_TRANSFER,
    LEADER_ISOLATION,
    LEADER_PAUSE,
    LOST_LEASE,
    /** The leader did not learn whether a Raft proposal was committed. */
    UNKNOWN_OUTCOME,
    LAGGING_FOLLOWERS,

    /** A fault was injected at a step of a recovery. */
    FAULT_AT_STEP
}
