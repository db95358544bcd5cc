package io.quorate.sim;

/**
 * The invariants that the simulations check. The checks have more exemptions than are stated here, and some are wider
 * than the documented limitations; see docs/internals/simulation.md. A server is <em>impaired</em> while it is down,
 * hung or cut off from a node, and when a statement sent to it is lost or fails.
 */
public enum Invariant {
    /** No task, mailbox or timer throws, and no node logs an exception or records an internal error. */
    NO_EXCEPTION,

    /** No task waits forever, and no task is in a busy loop. */
    NO_DEADLOCK,

    /**
     * A node changes a server only while it holds the leader lease. As exceptions, a node that has lost the lease may
     * finish its current step or a forced reconnect, restore {@code replica_net_timeout}, and, within a few seconds, roll
     * back a takeover. With {@code FenceIsolatedPrimary}, any node may fence a server in its own data center.
     */
    LEASE,

    /**
     * Once the leader has read a server, no statement of an earlier leader or of an abandoned call begins there. The fence in
     * an isolated data center is exempt, because it belongs to no leader.
     */
    LATE_STATEMENT,
    /**
     * Every statement runs under a claim. A recovery is registered, an operation holds its lock, and a job holds its
     * cluster. No operation, job or repair changes a server of a running recovery, and no job or repair changes a locked
     * server. Fences and a deposed leader's rollback of a takeover need no claim.
     */
    CLAIM,

    /**
     * A failover stops no replica before its intent is committed, and promotes only the server that the intent names.
     */
    INTENT,

    /**
     * Quorate does not make a server writable while it can reach another writable server. The other server is
     * ignored if it came back within the last second, or if a forced failover failed to set it read-only. It is also ignored if an
     * operator has made it writable, or has given its address to another server.
     */
    SINGLE_WRITER,

    /**
     * A second writable server is set read-only within two poll intervals, once a stable leader can reach it.
     */
    FENCE,

    /**
     * An automatic failover promotes a replica only if the primary was down, hung or cut off from its replicas. A
     * primary that came back with all its data more than two seconds earlier must not be replaced. A primary that
     * only times out is given {@code PrimaryStallSeconds} to recover.
     */
    HEALTHY_PRIMARY_KEPT,

    /**
     * The successor has every acknowledged commit that an unimpaired server has. A missing commit is allowed if
     * the recovery reports it and that server is a delayed, broken or errant replica, or the old primary in a forced failover.
     */
    COMPLETE_SUCCESSOR,

    /**
     * The final primary has every commit that semi-sync acknowledged. There are two exceptions: a recovery reported the loss,
     * or all replicas that had received the commit were impaired. No server becomes writable while its syncing is relaxed.
     */
    DURABILITY,

    /**
     * In a cluster whose durability is lossless, the newest primary has every acknowledged commit, whichever servers
     * were impaired. With {@code onTooFewReplicas=block}, every such commit waited for a replica. With
     * {@code continue}, the commits of a primary that had no guarantee when it was replaced are exempt. So are the
     * commits that a replica acknowledges after a failover has reported that replica as lost.
     */
    LOSSLESS,
    /**
     * Every stated cost is true. "Nothing lost" means that the successor got every commit that the old primary has
     * acknowledged, and "lost" names transactions that are missing, including the acknowledged ones that Quorate has seen.
     */
    COST,

    /** After a successful failover or takeover the successor is writable, unless it was impaired meanwhile. */
    SUCCESSOR_IS_WRITABLE,

    /**
     * If the primary fails and no other server does, the outcome matches the {@code readiness} forecast: whether a
     * replica is promoted, which one, and whether a commit is lost. A refusal that is forecast must happen. With a
     * lagging replica or a failing node, another successor is allowed.
     */
    READINESS,

    /**
     * Clients can commit after an incident if they can in an {@link ObservedRun} of the same faults. The declared durability
     * forbids commits if {@code onTooFewReplicas=block} or {@code semiSync=exact} has too few usable direct replicas left,
     * or if Quorate cannot reach a lossless primary. {@link HarmCheck} has a method for each further exception.
     */
    DO_NO_HARM,

    /**
     * Writes resume after the primary has failed if the policy allows a failover, a replica that may be promoted has
     * every acknowledged commit, and no other replica has had a recent fault. Jobs and takeovers are no excuse. Without
     * further faults, this takes seconds.
     */
    RECOVER,

    /** If clients cannot commit for ten seconds after an incident, the leader has a critical finding for their cluster. */
    OUTAGE_REPORTED,

    /** If clients cannot commit at the end, and an operator runs the command of the worst finding, that advice ends. */
    ADVICE,

    /**
     * {@code RepairReplication} leaves a deliberate stop and a running backup alone, connects no replica to a fenced
     * server, and discards no relay log that has writes which the primary lacks. In the end each replica works, or
     * Quorate has reported that the repair failed.
     */
    REPAIR,

    /** Only a node that holds the lease changes a proxy's writer, and never to a fenced server. */
    PROXY_ROUTE,

    /**
     * After the faults end: no recovery runs, no hook is pending, and no temporary tag or lock is left.
     * Each unimpaired replica either replicates or was reported. A replica is exempt if it has transactions that its
     * source lost in a restart.
     * At most one server is writable. If none is, the leader must report the reason, must not call
     * the cluster "ready", and must report every replica that was left stopped.
     */
    CONVERGENCE,

    /**
     * Once every fault has healed, the cluster has one writable primary that can commit, every sound replica follows it, and no
     * setting is left changed. {@link WholeCheck} lists the decisions that are left to a person; each needs a finding.
     */
    WHOLE,

    /** Quorate reverts no change that an operator has made by hand, also to a server that has not converged yet. */
    ADOPTION,

    /**
     * A server that replicates from the primary ends with the same rows, apart from errant transactions. This is
     * not checked for a server tagged {@code incomplete-data}. It is
     * not checked at all once a primary has restarted writable without its last transactions.
     * A replica whose source lost its last transactions may still have those rows.
     */
    TABLES_AGREE,

    /**
     * No row that only one server has, in its table or its relay log, is erased unless an export file holds the row or
     * the row was explicitly discarded. {@code --discard-errant} discards the rows that the
     * server had at the time of the request. {@code --erase} discards those among them that have no GTID, and {@code
     * gtid-errant-reset-master} the errant ones.
     */
    UNIQUE_ROWS_SAVED,

    /**
     * A server's data or binary logs are erased only if an operator has asked for that on this very server, and a
     * server with rows needs {@code --erase}. A policy permits only the erasure of the primary that a successful
     * recovery replaced. A permission ends with its copy, and a restore does not revive it. An operator's permission
     * also ends when the request is refused, or when the server commits a write of its own.
     */
    ERASURE_PERMITTED,

    /**
     * An erased server has no replica, whether Quorate monitors that replica or not. Unless only its binary logs are
     * reset, the server is also read-only, does not replicate, has no second source, and is not being cloned.
     */
    ERASED_SERVER_UNUSED,

    /**
     * No server is erased for a donor whose commits wait for semi-sync replicas that are not connected, or for an
     * unrelated server that has taken over the donor's address.
     */
    COPY_CAN_FINISH,

    /**
     * An erased server that has no copy yet, or a copy of a server that lacks rows, always has the tag {@code
     * copy-pending} or {@code incomplete-data}, and is never made writable.
     */
    COPY_COMPLETE,

    /** No server issues a GTID that a rewind, a copy or a reset has removed from it. */
    DISCARDED_GTID_UNUSED
}
