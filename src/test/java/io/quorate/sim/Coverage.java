package io.quorate.sim;

/** Events that simulations count, so that a test can show that its seeds exercise them. */
public enum Coverage {
    MYSQL,
    MARIADB,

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
    REJOIN,
    /** A candidate copied transactions from another replica. */
    CATCH_UP,
    FORCED_RECONNECT,
    /** A replica was marked to be repointed later. */
    PENDING_REPOINT,
    LEADER_CHANGE,

    // Invariants that apply only to some seeds
    READINESS_CHECKED,
    SEMI_SYNC_COMMIT,

    // Database server faults
    KILL,
    POWER_OFF,
    HANG,
    ISOLATE,
    /** No Quorate node could reach the server. */
    CUT_FROM_NODES,
    /** Only the Raft leader could not reach the server. */
    CUT_FROM_LEADER,
    PRIMARY_LOST_DATA,
    REPLICA_LOST_DATA,
    STOPPED_REPLICA,
    ERRANT_TRANSACTION,
    LOST_REPLY,
    LOST_REQUEST,
    FAILED_STATEMENT,
    /** A replica failed while a recovery was running. */
    SECOND_FAILURE,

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
