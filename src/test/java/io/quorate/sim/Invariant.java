package io.quorate.sim;

/**
 * What every simulation checks. The exceptions are limits that the manual states under {@code docs/reference/recovery}. A
 * server is <em>impaired</em> while it is down, hung or cut off from a node, and when a statement to it is lost or fails.
 */
public enum Invariant {
    /** No task, mailbox or timer throws, and no node logs an exception or records an internal error. */
    NO_EXCEPTION,

    /** No task waits forever, and no task is in a busy loop. */
    NO_DEADLOCK,

    /**
     * A node changes a server only under its lease. Without the lease, it may finish the step that it had begun, restart an
     * I/O thread that it stopped for a reconnect, and roll a takeover back for a few seconds.
     */
    LEASE,

    /** A failover stops no replica before its intent is committed, and promotes only the server that the intent names. */
    INTENT,

    /**
     * Quorate makes no server writable while it can reach another writable server. Excepted: a server that returned within the
     * last second, a primary that a forced failover failed to set read-only, a fenced candidate whose reply was lost,
     * and a node that was paused between its last check and the statement.
     */
    SINGLE_WRITER,

    /**
     * A second writable server is set read-only within two poll intervals, once a stable leader can reach it.
     * No fence covers a primary that restarts writable after a
     * takeover has demoted it, or a former candidate that a paused and deposed leader makes writable. With such a server,
     * the final roles and rows are not checked either.
     */
    FENCE,

    /**
     * An automatic failover promotes a replica only if the primary was down, hung or cut off from its replicas, and had not
     * been back with its data for more than two seconds. A primary that is merely silent gets its stall period.
     */
    HEALTHY_PRIMARY_KEPT,

    /**
     * A successor has each acknowledged commit that an unimpaired server holds. If the holder is a delayed or broken replica, or the
     * primary in a forced failover, the recovery may report the loss instead.
     */
    COMPLETE_SUCCESSOR,

    /**
     * The final primary has each commit that semi-sync acknowledged, unless a recovery reported a loss, or all replicas that
     * had received the commit were impaired, or a successor restarted after its promotion without its predecessor's last commits.
     */
    DURABILITY,

    /** After a successful failover or takeover the successor is writable, unless it was impaired meanwhile. */
    HONEST_SUCCESS,

    /**
     * If the primary fails and no other server does, the outcome is what {@code readiness} said: whether a replica is promoted,
     * which one, and whether a commit is lost. With a lagging replica or a failing node, another successor is allowed.
     */
    READINESS,

    /**
     * After the faults end: no recovery runs, no hook is pending, no repair tag or lock is left, and each unimpaired replica
     * replicates or was reported, unless its source restarted without transactions that the replica has.
     * There is one writable primary, or else the leader reports why not and is not "ready", and no replica is
     * left stopped without a report.
     */
    CONVERGENCE,

    /**
     * A server that replicates from the primary ends with the same rows, apart from an administrator's own writes. Excepted: a
     * server tagged {@code incomplete-data}, a co-primary that lost transactions, and any server after a primary restarted writable without its last transactions.
     * A replica whose source lost its last transactions may still have those rows.
     */
    TABLES_AGREE
}
