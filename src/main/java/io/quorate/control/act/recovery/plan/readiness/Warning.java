package io.quorate.control.act.recovery.plan.readiness;

/**
 * A weakness that does not block a recovery, but makes it riskier or slower.
 *
 * @param sentence the text of the warning, which names the affected servers
 */
public record Warning(Kind kind, String sentence) {

    /** The type of a warning. Each constant has a lower-case name in the API, which must not change. */
    public enum Kind {
        /** No candidate would be left for a second failover. */
        LAST_CANDIDATE,
        /** A replica does not log replicated transactions, so it can neither be promoted nor pass them on. */
        NO_BINARY_LOG,
        /** Fewer replicas could confirm the primary's failure than {@code FailureConfirmationReplicas} requires. */
        FEW_WITNESSES,
        /** The successor has errant GTIDs, replication filters, a downtime, or an unusual version or binlog format. */
        LAST_RESORT,
        /** A downtimed replica ranks after the others, and would still be promoted if it were the only candidate. */
        DOWNTIMED_REPLICA,
        /** A replica may lack rows because of a data error, or a current or former replication or binary log filter. */
        INCOMPLETE_DATA,
        /** Errant transactions of a replica could be copied to the successor. */
        ERRANT_DONOR,
        /** A different replica would be promoted if that were the only way to keep the last transactions. */
        ALTERNATIVE_SUCCESSOR,
        /** A replica accepts writes. */
        WRITABLE_REPLICA,
        /** Scheduled events of the primary would not run on the successor. */
        SCHEDULED_EVENTS,
        /** The successor is in another data center. */
        OTHER_DATA_CENTER,
        /** The successor has a large backlog to apply before it can accept writes. */
        SLOW_PROMOTION,
        /** The successor would lack transactions that another replica holds. */
        KNOWN_LOSS,
        /** Semi-sync is on, but a commit may succeed before any replica has it. */
        IMPATIENT_SEMI_SYNC,
        /** The primary uses semi-sync and the successor lacks a plugin for it. */
        NO_SEMI_SYNC_PLUGIN,
        /** Replicas would not follow the successor. */
        LOST_REPLICA,
        /** The topology account lacks a required privilege on a server. */
        MISSING_PRIVILEGE,
        /** The replicas of an intermediate source would get no new source. */
        INTERMEDIATE_SOURCE,
        /** {@code FenceIsolatedPrimary} is on, but no node would fence the primary. */
        NO_ISOLATION_FENCE,
        /** A statement of the last probe failed, so an assumption of the prediction is unverified. */
        UNANSWERED_QUERY,
        /** A value stored by {@code SET PERSIST} contradicts the server's role. */
        PERSISTED_SETTING,
        /** The value of a global variable can cause data loss or block a server. */
        UNSAFE_SETTING,
        /** A replica could not log in to a new source. */
        REPLICATION_ACCOUNT,
        /** A replica is stopped, makes no progress, or cannot obtain transactions that it lacks. */
        UNHEALTHY_REPLICA,
        /** A failover is blocked, and the cluster also has a separate problem, such as a read-only primary. */
        UNHEALTHY_CLUSTER,
        /** A replica must search a whole table for each changed row, so one transaction can delay a failover for minutes. */
        TABLE_WITHOUT_KEY,
        /** The policy is {@code onReturn=rewind}, and a table or setting would need a copy instead. */
        REWIND_NOT_READY
    }
}
