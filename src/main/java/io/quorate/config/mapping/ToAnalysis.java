package io.quorate.config.mapping;

import io.quorate.analysis.AnalysisSettings;
import io.quorate.analysis.Confirmation;
import io.quorate.config.Configuration;

/** What is judged how. */
public final class ToAnalysis {

    private ToAnalysis() {}

    public static AnalysisSettings settings(Configuration c) {
        return new AnalysisSettings(
                c.duration("InstancePollSeconds"),
                c.duration("ReasonableInstanceCheckSeconds"),
                c.duration("ReasonableReplicationLagSeconds"),
                c.duration("ReasonableLockedSemiSyncMasterSeconds"),
                c.flag("EnforceExactSemiSyncReplicas"),
                c.flag("RecoverNonWriteableMaster"),
                c.flag("ReplacePrimaryThatCannotWrite"),
                c.duration("ReplacePrimaryRefusingClientsSeconds"),
                c.flag("ReduceReplicationAnalysisCount"),
                c.patterns("RecoveryIgnoreHostnameFilters"),
                confirmation(c),
                AnalysisSettings.DEFAULT.hungAfter(),
                c.duration("StuckReplicaSeconds"),
                AnalysisSettings.DEFAULT.reconnectPatience());
    }

    private static Confirmation confirmation(Configuration c) {
        return new Confirmation(
                c.integer("FailureConfirmationAttempts"),
                c.duration("FailureConfirmationSeconds"),
                c.integer("FailureConfirmationReplicas"),
                c.duration("PrimaryStallSeconds"));
    }
}
