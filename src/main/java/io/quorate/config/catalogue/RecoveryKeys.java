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
                    .says("The same failure is not announced again within this time."),
            integer("RecoveryPeriodBlockSeconds", 3600)
                    .says(
                            "For this long after a recovery no other of its kind begins in the same place, unless somebody"
                                    + " acknowledges it."),
            count("FailureConfirmationAttempts", 1)
                    .between(1, 1000)
                    .from(Origin.QUORATE)
                    .says(
                            "Probes or pulses in a row that must have failed before a dead server is replaced; several are"
                                    + " made each second. Silence, unlike a refused connection, takes 2 in any case."),
            count("FailureConfirmationSeconds", 0)
                    .from(Origin.QUORATE)
                    .says("How long a server must have failed before it is replaced; 0 = no longer than it takes to be"
                            + " certain."),
            count("FailureConfirmationReplicas", 1)
                    .between(1, 1000)
                    .from(Origin.QUORATE)
                    .says("How many replicas must themselves have lost their connection to a dead server before it is"
                            + " replaced, or all that answer where those are fewer. One that was stopped does not"
                            + " count."),
            count("PrimaryStallSeconds", 8)
                    .from(Origin.QUORATE)
                    .says("How long a silent primary is waited for before it is replaced. Does not apply to a refused"
                            + " connection, or where lossless semi-sync keeps the primary from acknowledging commits."),
            patterns("RecoveryIgnoreHostnameFilters")
                    .says("Servers whose failure is not looked at; on the host name without port."),
            clusterFilters("RecoverMasterClusterFilters")
                    .says("Clusters whose dead primary is replaced automatically: names, `alias=NAME`,"
                            + " `alias~=EXPRESSION`, expressions on the name, or `*`. Empty = none."),
            clusterFilters("RecoverIntermediateMasterClusterFilters")
                    .says("The same for dead intermediate sources and dead members of a group: their replicas get a new"
                            + " source."),
            flag("RecoverNonWriteableMaster", false)
                    .says("A primary that is read-only is a failure; recovery makes it writable."),
            flag("ReplacePrimaryThatCannotWrite", false)
                    .from(Origin.QUORATE)
                    .says(
                            "Replace a primary that answers and commits nothing (see `WriteProbeSeconds`), once it is closed"
                                    + " or its clients are turned away. Not for a lock that somebody holds."),
            count("ReplacePrimaryRefusingClientsSeconds", 0)
                    .from(Origin.QUORATE)
                    .says(
                            "Replace a primary that has refused clients for so long since it has as many connections as it may"
                                    + " have, once it is closed for writes; 0 = only report it. Clients that pile up will do so on the"
                                    + " next one, too."),
            flag("ReconnectStuckReplicas", false)
                    .from(Origin.QUORATE)
                    .says("A replica that receives nothing, though its source writes and both threads run (see"
                            + " `StuckReplicaSeconds`), is made to connect anew; otherwise it is only reported."),
            flag("RecoverWritableReplicas", false)
                    .from(Origin.QUORATE)
                    .says(
                            "Set a writable replica read-only while its primary is writable; otherwise it is only reported."),
            flag("CoMasterRecoveryMustPromoteOtherCoMaster", true)
                    .says("Only the other co-primary may replace a dead co-primary."),
            flag("ApplyMySQLPromotionAfterMasterFailover", true)
                    .says("Clear the replication settings of the promoted server and make it writable."),
            flag("PreventCrossDataCenterMasterFailover", false)
                    .says("Promote only in the data center of the dead primary."),
            flag("PreventCrossRegionMasterFailover", false).says("Promote only in the region of the dead primary."),
            count("FailMasterPromotionOnLagMinutes", 0)
                    .says("Give up when the best candidate lags this much or more; 0 = never."
                            + " Needs `ReplicationLagQuery`."),
            flag("FailMasterPromotionIfSQLThreadNotUpToDate", false)
                    .says("Give up when the best candidate has relay logs left to apply."),
            flag("DelayMasterPromotionIfSQLThreadNotUpToDate", false)
                    .says("Wait until the best candidate has applied its relay logs. Not together with the key above."),
            flag("FailMasterPromotionOnKnownLoss", false)
                    .from(Origin.QUORATE)
                    .says(
                            "Give up rather than leave behind a transaction that only a server holds from which it cannot be"
                                    + " had, or that the dead primary is known to have executed and nobody received; otherwise the"
                                    + " best candidate is promoted, and what is missing is reported."),
            flag("PreventLastResortPromotion", false)
                    .from(Origin.QUORATE)
                    .says("Do not promote a replica with errant GTIDs, a minority version or a minority binlog format"
                            + " unless an operator names it. Otherwise such a replica ranks last."),
            flag("AllowFilteredPromotion", false)
                    .from(Origin.QUORATE)
                    .says("Promote a filtered replica when no unfiltered one can be promoted without loss. Set this"
                            + " only if the filters exclude no data that a primary needs."),
            flag("DetachLostReplicasAfterMasterFailover", true)
                    .says("Stop replicas that could not follow the new primary from ever following the old one."),
            flag("MasterFailoverDetachReplicaMasterHost", false)
                    .says("Keep the promoted server from following the old primary when its replication settings are"
                            + " not cleared."),
            count("AwaitFailedPrimaryHours", 24)
                    .from(Origin.QUORATE)
                    .restart()
                    .says(
                            "How long after a failover `AutomaticRejoin` applies. The fence of the old primary does not expire;"
                                    + " with 0, it is set read-only only if it returns within a minute."),
            word("AutomaticRejoin", "never", "never", "attach", "clone")
                    .from(Origin.QUORATE)
                    .says("What becomes of a primary that was replaced, and of replicas that were lost, when they come"
                            + " back: `never` anything by itself; `attach` them as replicas if they have no transactions of"
                            + " their own; `clone`: the same, and where they cannot, DELETE ALL THEIR DATA, those"
                            + " transactions included, and copy those of the new primary (MySQL's clone plugin)."),
            count("MasterFailoverLostInstancesDowntimeMinutes", 525_600)
                    .says("Downtime given to the dead primary and to lost replicas; 0 or absent = a year, as in"
                            + " orchestrator."),
            count("PostponeReplicaRecoveryOnLagMinutes", 0)
                    .says("Replicas that lag, or are delayed on purpose, by more than this are moved last; 0 = none."),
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
                    .says("Turn semi-sync on at more replicas until a blocked primary can go on."),
            count("ReasonableLockedSemiSyncMasterSeconds", 0)
                    .says("How long a primary must be blocked to be called so; 0 = `ReasonableReplicationLagSeconds`."),
            count("GracefulTakeoverWindowMilliseconds", 5_000)
                    .between(100, 60_000)
                    .from(Origin.QUORATE)
                    .says("In a planned takeover nobody may be able to write for longer than this; else the primary is"
                            + " opened again. From 100 to 60000."),
            flag("MoveScheduledEvents", true)
                    .from(Origin.QUORATE)
                    .says(
                            "Move running scheduled events to the new primary in a takeover or failover, and disable them in a rejoin."),
            flag("FailRecoveryOnFailedPostFailoverProcesses", false)
                    .from(Origin.PROXYSQL)
                    .says("A failing hook after a recovery marks it as failed; nothing is undone. Hooks that end in `&`"
                            + " do not count."),
            word("FailureAgreement", "leader", "leader", "quorum")
                    .from(Origin.QUORATE)
                    .notYet("the leader's own view decides")
                    .says("Whose view of a dead primary counts: that of the `leader` alone, as in the old programs, or"
                            + " that of a `quorum` of nodes."),
            count("FailureAgreementTimeoutSeconds", 10)
                    .atLeast(1)
                    .from(Origin.QUORATE)
                    .notYet()
                    .says("An undecided vote is reported as a problem after this time."),
            texts("FailureAgreementCodes")
                    .from(Origin.QUORATE)
                    .notYet()
                    .says("Failures that need agreement; empty = all whose recovery replaces a server."));

    private RecoveryKeys() {}
}
