package io.quorate.config.catalogue;

import static io.quorate.config.catalogue.Draft.clusterFilters;
import static io.quorate.config.catalogue.Draft.count;
import static io.quorate.config.catalogue.Draft.flag;
import static io.quorate.config.catalogue.Draft.hostPatterns;
import static io.quorate.config.catalogue.Draft.integer;
import static io.quorate.config.catalogue.Draft.patterns;
import static io.quorate.config.catalogue.Draft.texts;
import static io.quorate.config.catalogue.Draft.word;

import java.util.List;

/** When a failure is acted upon, who may be promoted, and what becomes of the others. */
final class RecoveryKeys {

    static final List<Key> KEYS = List.of(
            flag("ReduceReplicationAnalysisCount", true)
                    .noMeaning("All servers are analyzed; it costs next to nothing.")
                    .says("Analyze only servers that could have a problem."),
            integer("FailureDetectionPeriodBlockMinutes", 60)
                    .says("Minimum interval between detections of the same failure."),
            integer("RecoveryPeriodBlockSeconds", 3600)
                    .says("Anti-flapping period: how long a recovery [blocks](../recovery/README.md) another of"
                            + " the same kind, unless it is acknowledged."),
            count("FailureConfirmationAttempts", 1)
                    .between(1, 1000)
                    .from(Origin.QUORATE)
                    .says("Consecutive failed probes or pings required before a recovery; several run each"
                            + " second. A timeout, unlike a refused connection, always requires at least 2."),
            count("FailureConfirmationSeconds", 0)
                    .from(Origin.QUORATE)
                    .says("Minimum duration of a failure before a recovery; 0 = no extra wait."),
            count("FailureConfirmationReplicas", 1)
                    .between(1, 1000)
                    .from(Origin.QUORATE)
                    .says("Replicas that must confirm a failure by losing their connection, capped at the"
                            + " number of reachable replicas. A stopped replica does not confirm."),
            count("PrimaryStallSeconds", 8)
                    .from(Origin.QUORATE)
                    .says("How long to wait for an unresponsive primary before a failover. Does not apply to a"
                            + " refused connection, or when lossless semi-sync keeps the primary from acknowledging"
                            + " commits."),
            patterns("RecoveryIgnoreHostnameFilters")
                    .says("Servers whose failures are ignored. Matched against the host name without the port."),
            clusterFilters("RecoverMasterClusterFilters")
                    .says("Clusters with automatic primary failover: a name, `alias=NAME`, `alias~=REGEX`, a"
                            + " regular expression on the name, or `*`. Empty = none."),
            clusterFilters("RecoverIntermediateMasterClusterFilters")
                    .says("Clusters in which replicas of a dead intermediate source or Group Replication member"
                            + " are repointed automatically. Same syntax as `RecoverMasterClusterFilters`."),
            flag("RecoverNonWriteableMaster", false)
                    .says("Treat a read-only primary as a failure and make it writable."),
            flag("ReplacePrimaryThatCannotWrite", false)
                    .from(Origin.QUORATE)
                    .says("Fail over a reachable primary that cannot commit (see `WriteProbeSeconds`), after"
                            + " setting `read_only` or `offline_mode` on it. A lock wait does not trigger this."),
            count("ReplacePrimaryRefusingClientsSeconds", 0)
                    .from(Origin.QUORATE)
                    .says("Fail over a primary that has refused clients at its connection limit for this long,"
                            + " after setting it read-only; 0 = report only. The same load may exhaust the new"
                            + " primary."),
            flag("ReconnectStuckReplicas", false)
                    .from(Origin.QUORATE)
                    .says("Restart the I/O thread of a running replica that receives nothing while its source"
                            + " writes (see `StuckReplicaSeconds`); otherwise it is only reported."),
            flag("RecoverWritableReplicas", false)
                    .from(Origin.QUORATE)
                    .says(
                            "Set a writable replica read-only while its primary is writable; otherwise it is only reported."),
            flag("CoMasterRecoveryMustPromoteOtherCoMaster", true)
                    .says("Only the other co-primary may replace a dead co-primary."),
            flag("ApplyMySQLPromotionAfterMasterFailover", true)
                    .says("Run `RESET REPLICA ALL` on the promoted server and make it writable."),
            flag("PreventCrossDataCenterMasterFailover", false)
                    .says("Promote only in the data center of the dead primary."),
            flag("PreventCrossRegionMasterFailover", false).says("Promote only in the region of the dead primary."),
            count("FailMasterPromotionOnLagMinutes", 0)
                    .says("Do not automatically promote a replica that lags this much or more; 0 = no limit."
                            + " Requires `ReplicationLagQuery`."),
            flag("FailMasterPromotionIfSQLThreadNotUpToDate", false)
                    .says("Abort the failover if the best candidate has unapplied relay logs."),
            flag("DelayMasterPromotionIfSQLThreadNotUpToDate", false)
                    .says("Wait until the best candidate has applied its relay logs. Cannot be combined with"
                            + " the key above."),
            flag("FailMasterPromotionOnKnownLoss", false)
                    .from(Origin.QUORATE)
                    .says("Abort a failover that would lose a known transaction: one that cannot be copied from"
                            + " the replicas that have it, or that no replica received. Otherwise the loss is"
                            + " reported, unless it [breaks the semi-sync"
                            + " guarantee](../recovery/choosing-a-successor.md)."),
            flag("PreventLastResortPromotion", false)
                    .from(Origin.QUORATE)
                    .says("Do not promote a replica with errant GTIDs, a minority version or a minority binlog format"
                            + " unless an operator names it. Otherwise such a replica ranks last."),
            flag("AllowFilteredPromotion", false)
                    .from(Origin.QUORATE)
                    .says("Promote a filtered replica when no unfiltered one can be promoted without loss. Set this"
                            + " only if the filters exclude no data that a primary needs."),
            flag("DetachLostReplicasAfterMasterFailover", true)
                    .says("Detach replicas that cannot follow the new primary, so that they never reconnect to"
                            + " the old one."),
            flag("MasterFailoverDetachReplicaMasterHost", false)
                    .says("Detach the promoted server from the old primary when"
                            + " `ApplyMySQLPromotionAfterMasterFailover` is off."),
            count("AwaitFailedPrimaryHours", 24)
                    .from(Origin.QUORATE)
                    .restart()
                    .says(
                            "How long after a failover `AutomaticRejoin` applies. The fence of the old primary does not expire;"
                                    + " with 0, it is set read-only only if it returns within a minute."),
            word("AutomaticRejoin", "never", "never", "attach", "clone")
                    .from(Origin.QUORATE)
                    .says("What to do when a replaced primary or lost replica returns. `never`: wait for an"
                            + " operator. `attach`: make it a replica if it has no errant transactions. `clone`:"
                            + " attach if possible; otherwise DELETE ALL ITS DATA, including errant transactions,"
                            + " and copy the new primary with MySQL's clone plugin."),
            count("MasterFailoverLostInstancesDowntimeMinutes", 525_600)
                    .says("Downtime given to the dead primary and to lost replicas; 0 or absent = a year, as in"
                            + " orchestrator."),
            count("PostponeReplicaRecoveryOnLagMinutes", 0)
                    .says("Replicas whose lag or configured delay exceeds this are repointed last; 0 = off."),
            hostPatterns("PromotionIgnoreHostnameFilters").says("Servers that are never promoted."),
            count("CandidateInstanceExpireMinutes", 60)
                    .says("How long a promotion rule registered through the API is valid."),
            flag("ExpectFailureAnalysisConcensus", true)
                    .noMeaning("It never had an effect, and `true` stands in most old files; `FailureAgreement` is the"
                            + " key that counts.")
                    .says("Act only on failures that a quorum of nodes sees."),
            flag("EnforceExactSemiSyncReplicas", false)
                    .says("Keep exactly as many semi-sync replicas as the primary waits for, by priority."),
            flag("RecoverLockedSemiSyncMaster", false)
                    .says("Enable semi-sync on more replicas until a blocked primary can commit."),
            count("ReasonableLockedSemiSyncMasterSeconds", 0)
                    .says("How long commits must be blocked before `LockedSemiSyncMaster` is reported; 0 ="
                            + " `ReasonableReplicationLagSeconds`."),
            count("GracefulTakeoverWindowMilliseconds", 5_000)
                    .between(100, 60_000)
                    .from(Origin.QUORATE)
                    .says("Maximum write outage in a planned takeover, 100 to 60000. After that the old primary"
                            + " is made writable again."),
            flag("MoveScheduledEvents", true)
                    .from(Origin.QUORATE)
                    .says(
                            "Move running scheduled events to the new primary in a takeover or failover, and disable them in a rejoin."),
            flag("FailRecoveryOnFailedPostFailoverProcesses", false)
                    .from(Origin.PROXYSQL)
                    .says("Mark a recovery as failed if a post-failover hook fails; nothing is rolled back."
                            + " Hooks that end in `&` are exempt."),
            word("FailureAgreement", "leader", "leader", "quorum")
                    .from(Origin.QUORATE)
                    .notYet("the leader's own view decides")
                    .says("Which nodes must see the primary as dead: only the `leader`, as in orchestrator, or"
                            + " a `quorum`."),
            count("FailureAgreementTimeoutSeconds", 10)
                    .atLeast(1)
                    .from(Origin.QUORATE)
                    .notYet()
                    .says("An undecided vote is reported as a problem after this time."),
            texts("FailureAgreementCodes")
                    .from(Origin.QUORATE)
                    .notYet()
                    .says("Analysis codes that need agreement; empty = all whose recovery replaces a server."));

    private RecoveryKeys() {}
}
