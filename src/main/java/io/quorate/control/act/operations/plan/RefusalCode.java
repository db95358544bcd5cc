package io.quorate.control.act.operations.plan;

import java.util.Locale;

/** The machine-readable reason for refusing an operation. */
public enum RefusalCode {
    /** The server is not monitored. */
    UNKNOWN_SERVER,
    /** A server that the operation needs is unreachable. */
    UNREACHABLE,
    /** The server has no source. */
    NOT_A_REPLICA,
    /** The server is a Group Replication member, which the operation does not support. */
    GROUP_MEMBER,
    /** The move would create a cycle: the target is the replica itself or one of its descendants. */
    REPLICATION_CYCLE,
    /** Versions, binary log settings, server IDs, filters or delays are incompatible. */
    CANNOT_REPLICATE,
    /** The required transactions have been purged from the binary logs. */
    PURGED,
    /** The server has transactions that the other server never executed. */
    ERRANT_TRANSACTIONS,
    /** The servers have no compatible GTIDs. */
    NO_GTID,
    /** The logs cannot be matched by Pseudo-GTID. */
    NO_PSEUDO_GTID,
    /** The server is not in the state that the operation requires. */
    WRONG_STATE,
    /** The replication lag is too high or unknown. */
    REPLICATION_LAG,
    /** No safe method is known for this move. */
    NO_MOVE_METHOD,
    /** Something that the operation needs does not exist, such as a replica or a candidate. */
    NO_SUITABLE_SERVER,
    /** Another operation or an operator has locked one of the servers. */
    LOCKED,
    /** A recovery is running. */
    RECOVERY_RUNNING,
    /** The topology has changed since the plan was made. */
    TOPOLOGY_CHANGED,
    /** An argument of the request is invalid. */
    BAD_ARGUMENT,
    /** The same request was started earlier, and its outcome is unknown. */
    OUTCOME_UNKNOWN,
    /** This node is not the leader. */
    NOT_LEADER;

    /**
     * The name in the API, such as {@code cannot-replicate}. Clients depend on these names, so they must not change.
     */
    public String apiName() {
        return this == REPLICATION_LAG
                ? "lags"
                : name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
