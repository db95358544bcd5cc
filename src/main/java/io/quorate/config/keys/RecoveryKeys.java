package io.quorate.config.keys;

import java.util.List;

/** Keys for failure detection, candidate selection and the handling of the remaining servers. */
public final class RecoveryKeys {

    static final Area AREA = new Area("Failure detection and recovery");

    public static final Key<Boolean> OBSERVE_ONLY = AREA.flag("ObserveOnly", false)
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("[Run beside orchestrator](../migrating.md#1-observe): Quorate changes no server, runs no"
                    + " hook and publishes no key. It records in the audit log what it would have done. Set this key"
                    + " to true on every node.");
    public static final Key<Boolean> IMPORT_ON_FIRST_START = AREA.flag("ImportOnFirstStart", true)
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("If Quorate's store is empty, [import](migration.md#automatic-import) the state that"
                    + " orchestrator or ham4db left in the configured backend.");
    public static final Key<Boolean> REDUCE_REPLICATION_ANALYSIS_COUNT = AREA.flag(
                    "ReduceReplicationAnalysisCount", true)
            .noEffect("All servers are always analyzed.")
            .doc("Analyze only servers that could have a problem.");
    public static final Key<Integer> FAILURE_DETECTION_PERIOD_BLOCK_MINUTES = AREA.integer(
                    "FailureDetectionPeriodBlockMinutes", 60)
            .perCluster("detectionBlockMinutes")
            .doc("Minimum time before Quorate records the same failure as a new detection.");
    public static final Key<Integer> RECOVERY_PERIOD_BLOCK_SECONDS = AREA.integer("RecoveryPeriodBlockSeconds", 3600)
            .perCluster("recoveryBlockSeconds")
            .doc("How long a recovery [blocks](recovery/README.md#block-periods) the next recovery of the"
                    + " same kind, to prevent flapping. Acknowledging the recovery ends the block early.");
    public static final Key<Integer> FAILURE_CONFIRMATION_ATTEMPTS = AREA.nonNegativeInteger(
                    "FailureConfirmationAttempts", 1)
            .atLeast(1)
            .from(Origin.QUORATE)
            .perCluster("confirmationAttempts")
            .doc("How many consecutive probes or pings must fail before a recovery starts. Quorate makes"
                    + " several attempts per second. If the attempts fail by timeout rather than with a refused"
                    + " connection, at least 2 are required.");
    public static final Key<Integer> FAILURE_CONFIRMATION_SECONDS = AREA.nonNegativeInteger(
                    "FailureConfirmationSeconds", 0)
            .from(Origin.QUORATE)
            .perCluster("confirmationSeconds")
            .doc("How long a failure must last before a recovery starts; 0 = no extra wait.");
    public static final Key<Integer> FAILURE_CONFIRMATION_REPLICAS = AREA.nonNegativeInteger(
                    "FailureConfirmationReplicas", 1)
            .atLeast(1)
            .from(Origin.QUORATE)
            .perCluster("confirmationReplicas")
            .doc("How many replicas must have lost their connection to the failed server before a recovery"
                    + " starts. If fewer replicas are reachable, all reachable replicas must have lost the"
                    + " connection. A replica whose replication is stopped does not confirm the failure.");
    public static final Key<Integer> PRIMARY_STALL_SECONDS = AREA.nonNegativeInteger("PrimaryStallSeconds", 8)
            .from(Origin.QUORATE)
            .perCluster("stallSeconds")
            .doc("How long to wait for an unresponsive primary before a failover. Quorate does not wait if"
                    + " the primary refuses connections. With lossless semi-sync, it waits only if the successor could"
                    + " not commit, or if the cluster's own policy sets `stallSeconds`.");
    public static final Key<List<String>> RECOVERY_IGNORE_HOSTNAME_FILTERS = AREA.patterns(
                    "RecoveryIgnoreHostnameFilters")
            .doc("Servers whose failures are ignored. Matched against the host name without the port.");
    public static final Key<List<String>> RECOVER_MASTER_CLUSTER_FILTERS = AREA.clusterFilters(
                    "RecoverMasterClusterFilters")
            .doc("Clusters in which a dead primary is failed over automatically. Each entry is a cluster"
                    + " name, `alias=NAME`, `alias~=REGEX`, a regular expression for cluster names, or `*`. Empty"
                    + " = none.");
    public static final Key<List<String>> RECOVER_INTERMEDIATE_MASTER_CLUSTER_FILTERS = AREA.clusterFilters(
                    "RecoverIntermediateMasterClusterFilters")
            .doc("Clusters in which replicas of a dead intermediate source or Group Replication member"
                    + " are repointed automatically. Same syntax as `RecoverMasterClusterFilters`.");
    public static final Key<Boolean> RECOVER_NON_WRITEABLE_MASTER = AREA.flag("RecoverNonWriteableMaster", false)
            .perCluster("openReadOnlyPrimary")
            .doc("Treat a read-only primary as a failure and make it writable.");
    public static final Key<Boolean> REPLACE_PRIMARY_THAT_CANNOT_WRITE = AREA.flag(
                    "ReplacePrimaryThatCannotWrite", false)
            .derivedDefault(
                    true,
                    "if lossless",
                    values -> DurabilityKeys.isLossless(values) && !TopologyKeys.isWriteProbeStatedOff(values))
            .from(Origin.QUORATE)
            .perCluster("replaceUnwritablePrimary")
            .doc("Fail over a primary that is reachable but commits nothing, once the write probe has"
                    + " proved that its disk is full or, in a lossless cluster, has stalled for 30 seconds. A lock and a slow commit"
                    + " are only reported.");
    public static final Key<Integer> REPLACE_PRIMARY_REFUSING_CLIENTS_SECONDS = AREA.nonNegativeInteger(
                    "ReplacePrimaryRefusingClientsSeconds", 0)
            .from(Origin.QUORATE)
            .perCluster("replaceRefusingPrimarySeconds")
            .doc("Fail over a primary that has refused clients with \"too many connections\" for this long."
                    + " Quorate first sets that primary read-only. With 0, the problem is only reported. The same"
                    + " load may also exhaust the connections of the new primary.");
    public static final Key<Boolean> RECONNECT_STUCK_REPLICAS = AREA.flag("ReconnectStuckReplicas", false)
            .from(Origin.QUORATE)
            .perCluster("reconnectStuckReplicas")
            .doc("Restart a replica's I/O thread if the thread is running but receives none of the source's"
                    + " new events (see `StuckReplicaSeconds`). If false, the problem is only reported.");
    public static final Key<Boolean> FENCE_ISOLATED_PRIMARY = AREA.flag("FenceIsolatedPrimary", false)
            .derivedDefault(
                    true,
                    "if possible and not lossless",
                    values -> canFenceIsolatedPrimary(values) && !DurabilityKeys.isLossless(values))
            .from(Origin.QUORATE)
            .perCluster("fenceIsolatedPrimary")
            .doc(
                    "Set a primary read-only when its data center is isolated. The Quorate node in that data center"
                            + " does this when the node has lost quorum and cannot reach the replicas in other data centers."
                            + " The leader delays the failover to give that node time to act. Requires Raft, `DataCenter` and known data centers of the servers. By default, it applies only to clusters with automatic failover.");
    public static final Key<Boolean> RECOVER_WRITABLE_REPLICAS = AREA.flag("RecoverWritableReplicas", false)
            .from(Origin.QUORATE)
            .perCluster("recoverWritableReplicas")
            .doc("If a replica and its primary are both writable, set the replica read-only. If false, the"
                    + " problem is only reported.");
    public static final Key<Boolean> CO_MASTER_RECOVERY_MUST_PROMOTE_OTHER_CO_MASTER = AREA.flag(
                    "CoMasterRecoveryMustPromoteOtherCoMaster", true)
            .doc("Only the other co-primary may replace a dead co-primary.");
    public static final Key<Boolean> APPLY_MYSQL_PROMOTION_AFTER_MASTER_FAILOVER = AREA.flag(
                    "ApplyMySQLPromotionAfterMasterFailover", true)
            .doc("Run `RESET REPLICA ALL` on the promoted server and make it writable.");
    public static final Key<Boolean> PREVENT_CROSS_DATA_CENTER_MASTER_FAILOVER = AREA.flag(
                    "PreventCrossDataCenterMasterFailover", false)
            .perCluster("sameDataCenter")
            .doc("Promote only in the data center of the dead primary.");
    public static final Key<Boolean> PREVENT_CROSS_REGION_MASTER_FAILOVER = AREA.flag(
                    "PreventCrossRegionMasterFailover", false)
            .perCluster("sameRegion")
            .doc("Promote only in the region of the dead primary.");
    public static final Key<Integer> FAIL_MASTER_PROMOTION_ON_LAG_MINUTES = AREA.nonNegativeInteger(
                    "FailMasterPromotionOnLagMinutes", 0)
            .perCluster("promotionLagLimitMinutes")
            .doc("Do not automatically promote a replica that lags this much or more; 0 = no limit."
                    + " Requires `ReplicationLagQuery`.");
    public static final Key<Boolean> FAIL_MASTER_PROMOTION_IF_SQL_THREAD_NOT_UP_TO_DATE = AREA.flag(
                    "FailMasterPromotionIfSQLThreadNotUpToDate", false)
            .doc("Abort the failover if the best candidate has unapplied relay logs.");
    public static final Key<Boolean> DELAY_MASTER_PROMOTION_IF_SQL_THREAD_NOT_UP_TO_DATE = AREA.flag(
                    "DelayMasterPromotionIfSQLThreadNotUpToDate", false)
            .doc("Wait until the best candidate has applied its relay logs. Cannot be combined with"
                    + " `FailMasterPromotionIfSQLThreadNotUpToDate`.");
    public static final Key<Boolean> FAIL_MASTER_PROMOTION_ON_KNOWN_LOSS = AREA.flag(
                    "FailMasterPromotionOnKnownLoss", true)
            .from(Origin.QUORATE)
            .perCluster("refuseKnownLoss")
            .doc(
                    "Refuse a failover that is [known to lose commits](recovery/failover.md#lost-transactions). By default,"
                            + " an operator can accept the loss by naming the successor, and an asynchronous cluster may lose the"
                            + " commits that a crash catches in flight. A stated true refuses both. With false, a cluster that is not"
                            + " lossless fails over and reports the loss.");
    public static final Key<Boolean> PREVENT_LAST_RESORT_PROMOTION = AREA.flag("PreventLastResortPromotion", false)
            .from(Origin.QUORATE)
            .perCluster("preventLastResort")
            .doc("Do not promote a replica that has errant GTIDs, or whose version or binlog format differs"
                    + " from that of most replicas. An operator can still choose such a replica as the successor."
                    + " If false, such a replica is promoted as a last resort.");
    public static final Key<Boolean> ALLOW_FILTERED_PROMOTION = AREA.flag("AllowFilteredPromotion", false)
            .from(Origin.QUORATE)
            .perCluster("allowFiltered")
            .doc("Allow the promotion of a replica that has replication filters, if every unfiltered candidate"
                    + " would lose data or if there is no unfiltered candidate. Set this only if the filters"
                    + " exclude no data that a primary needs.");
    public static final Key<Boolean> DETACH_LOST_REPLICAS_AFTER_MASTER_FAILOVER = AREA.flag(
                    "DetachLostReplicasAfterMasterFailover", true)
            .doc("Detach replicas that cannot replicate from the new primary, so that they never reconnect to"
                    + " the old one.");
    public static final Key<Boolean> MASTER_FAILOVER_DETACH_REPLICA_MASTER_HOST = AREA.flag(
                    "MasterFailoverDetachReplicaMasterHost", false)
            .doc("Detach the promoted server from the old primary when"
                    + " `ApplyMySQLPromotionAfterMasterFailover` is off.");
    public static final Key<Integer> AWAIT_FAILED_PRIMARY_HOURS = AREA.nonNegativeInteger("AwaitFailedPrimaryHours", 24)
            .atLeast(1)
            .from(Origin.QUORATE)
            .requiresRestart()
            .doc("`AutomaticRejoin` applies only if the old primary returns within this many hours of the"
                    + " failover. Fencing (keeping the old primary read-only) continues beyond this time.");
    public static final Key<String> AUTOMATIC_REJOIN = AREA.choice(
                    "AutomaticRejoin", "never", "never", "attach", "rebuild", "rewind")
            .ifLossless("rewind")
            .from(Origin.QUORATE)
            .perCluster("onReturn")
            .doc(
                    "What to do when a replaced primary or a lost replica returns. With `\"never\"`, Quorate"
                            + " waits for an operator. With `\"attach\"`, Quorate makes the server a replica if the"
                            + " server has no errant transactions. With `\"rebuild\"`, Quorate attaches the server if"
                            + " possible. If that is not possible for an old primary, Quorate exports its errant transactions,"
                            + " [DELETES ALL ITS DATA](erasure.md#automatic-erasure) and"
                            + " [rebuilds](replicas.md) the server with a clone or with `CopyProcesses`. With `\"rewind\"`,"
                            + " Quorate attaches the server, and first [undoes](recovery/rejoin.md#rewind) the errant transactions of an old"
                            + " primary if no client saw them succeed. If they cannot be undone, Quorate rebuilds that server.");
    public static final Key<String> ERRANT_TRANSACTIONS_DIRECTORY = AREA.text("ErrantTransactionsDirectory")
            .from(Origin.QUORATE)
            .doc("Directory in which the leader saves a server's errant transactions before a"
                    + " [rebuild](../operations/replicas.md) or a rewind. If it is empty, the directory is `exports`"
                    + " beside `SQLite3DataFile`. With a MySQL backend, it is `exports` in `RaftDataDir`, or in the"
                    + " working directory of a node without Raft.");
    public static final Key<Integer> AUTOMATIC_REBUILD_BANDWIDTH = AREA.nonNegativeInteger(
                    "AutomaticRebuildBandwidth", 0)
            .from(Origin.QUORATE)
            .perCluster("rebuildBandwidth")
            .doc("The limit of an automatic [rebuild](../operations/replicas.md) in MiB per second; 0 for no limit.");
    public static final Key<Integer> MASTER_FAILOVER_LOST_INSTANCES_DOWNTIME_MINUTES = AREA.nonNegativeInteger(
                    "MasterFailoverLostInstancesDowntimeMinutes", 525_600)
            .doc("How long the dead primary and the lost replicas stay in downtime after a failover. If the key is"
                    + " 0 or absent, the downtime lasts a year, as in orchestrator.");
    public static final Key<Integer> POSTPONE_REPLICA_RECOVERY_ON_LAG_MINUTES = AREA.nonNegativeInteger(
                    "PostponeReplicaRecoveryOnLagMinutes", 0)
            .doc("Replicas whose lag or configured delay exceeds this are repointed last; 0 = off.");
    public static final Key<List<String>> PROMOTION_IGNORE_HOSTNAME_FILTERS =
            AREA.hostPatterns("PromotionIgnoreHostnameFilters").doc("Servers that are never promoted.");
    public static final Key<Integer> CANDIDATE_INSTANCE_EXPIRE_MINUTES = AREA.nonNegativeInteger(
                    "CandidateInstanceExpireMinutes", 60)
            .doc("How long a promotion rule registered through the API is valid.");
    public static final Key<Boolean> EXPECT_FAILURE_ANALYSIS_CONCENSUS = AREA.flag(
                    "ExpectFailureAnalysisConcensus", true)
            .noEffect("orchestrator ignores it too; use `FailureAgreement`.")
            .doc("Act only on failures that a quorum of nodes sees.");
    public static final Key<Boolean> ENFORCE_EXACT_SEMI_SYNC_REPLICAS = AREA.flag("EnforceExactSemiSyncReplicas", false)
            .doc("Keep the number of semi-sync replicas equal to the number of acknowledgements that the"
                    + " primary requires. The replicas are chosen by their semi-sync priority.");
    public static final Key<Boolean> RECOVER_LOCKED_SEMI_SYNC_MASTER = AREA.flag("RecoverLockedSemiSyncMaster", false)
            .doc("If a primary is blocked waiting for semi-sync acknowledgements, enable semi-sync on more"
                    + " replicas until the primary can commit.");
    public static final Key<Integer> REASONABLE_LOCKED_SEMI_SYNC_MASTER_SECONDS = AREA.nonNegativeInteger(
                    "ReasonableLockedSemiSyncMasterSeconds", 0)
            .doc("How long commits must be blocked before `LockedSemiSyncMaster` is reported; 0 ="
                    + " `ReasonableReplicationLagSeconds`.");
    public static final Key<Integer> GRACEFUL_TAKEOVER_WINDOW_MILLISECONDS = AREA.nonNegativeInteger(
                    "GracefulTakeoverWindowMilliseconds", 5_000)
            .between(100, 60_000)
            .from(Origin.QUORATE)
            .doc("Maximum write outage in a planned takeover, 100 to 60000. If the takeover needs longer,"
                    + " the old primary is made writable again.");
    public static final Key<Boolean> MOVE_SCHEDULED_EVENTS = AREA.flag("MoveScheduledEvents", true)
            .from(Origin.QUORATE)
            .perCluster("moveScheduledEvents")
            .doc("In a takeover or failover, move the enabled scheduled events from the old primary to the"
                    + " new primary. When the old primary rejoins as a replica, disable the events on that server.");
    public static final Key<Boolean> DISCONNECT_BLOCKING_CLIENTS = AREA.flag("DisconnectBlockingClients", false)
            .ifLossless(true)
            .from(Origin.QUORATE)
            .perCluster("disconnectBlockers")
            .doc(
                    "If a failover has waited 10 s for a client's lock on a replica, and no other replica can be promoted or acknowledge commits"
                            + " instead, disconnect that replica's clients. This also ends a backup that holds the lock.");
    public static final Key<Boolean> RELAX_SYNCING_DURING_CATCH_UP = AREA.flag("RelaxSyncingDuringCatchUp", false)
            .ifLossless(true)
            .from(Origin.QUORATE)
            .perCluster("relaxSyncing")
            .doc("Let a successor apply a long backlog without syncing each commit, while another replica holds the"
                    + " same transactions. Its data is synced before it becomes writable.");
    public static final Key<Boolean> FAIL_RECOVERY_ON_FAILED_POST_FAILOVER_PROCESSES = AREA.flag(
                    "FailRecoveryOnFailedPostFailoverProcesses", false)
            .from(Origin.PROXYSQL)
            .doc("Mark a recovery as failed if a post-failover hook fails; nothing is rolled back."
                    + " Hooks that end in `&` are exempt.");
    public static final Key<String> FAILURE_AGREEMENT = AREA.choice("FailureAgreement", "leader", "leader", "quorum")
            .derivedDefault("quorum", "with Raft", RecoveryKeys::usesRaft)
            .from(Origin.QUORATE)
            .doc("Which nodes must see the primary as dead: only the `leader`, as in orchestrator, or"
                    + " a `quorum`.");
    public static final Key<Integer> FAILURE_AGREEMENT_TIMEOUT_SECONDS = AREA.nonNegativeInteger(
                    "FailureAgreementTimeoutSeconds", 10)
            .atLeast(1)
            .from(Origin.QUORATE)
            .doc("If the nodes' vote on a failure is still undecided after this time, Quorate reports a" + " problem.");
    public static final Key<List<String>> FAILURE_AGREEMENT_CODES = AREA.textList("FailureAgreementCodes")
            .from(Origin.QUORATE)
            .doc("Types of failure, given as analysis codes, that the nodes must confirm by vote before a recovery"
                    + " (see `FailureAgreement`); empty = every type whose recovery replaces a server.");

    private RecoveryKeys() {}

    public static boolean canFenceIsolatedPrimary(Values values) {
        return usesRaft(values)
                && ClassificationKeys.detectsDataCenters(values)
                && !values.get(RaftKeys.DATA_CENTER).isEmpty();
    }

    private static boolean usesRaft(Values values) {
        return values.get(RaftKeys.RAFT_ENABLED)
                || values.get(RaftKeys.LOG_MODE).equals("raft");
    }
}
