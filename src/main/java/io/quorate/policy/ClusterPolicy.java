package io.quorate.policy;

import io.quorate.analysis.AnalysisSettings;
import io.quorate.recovery.plan.RecoveryPolicy;
import io.quorate.settings.Values;

/**
 * All settings as they hold for one replication cluster.
 *
 * @param recovery what is done about its failures
 * @param analysis what is judged a failure
 * @param hookSet which hooks of the configuration run; empty for those that are in no set
 * @param credentialSet which account of the configuration its servers are asked with; empty for the default account
 * @param values every configuration key, with the cluster's overrides applied
 */
public record ClusterPolicy(
        RecoveryPolicy recovery, AnalysisSettings analysis, String hookSet, String credentialSet, Values values) {

    /** As configured where nothing is said. */
    public static final ClusterPolicy DEFAULT =
            new ClusterPolicy(RecoveryPolicy.DEFAULT, AnalysisSettings.DEFAULT, "", "", Values.DEFAULTS);

    public ClusterPolicy with(RecoveryPolicy newRecovery) {
        return new ClusterPolicy(newRecovery, analysis, hookSet, credentialSet, values);
    }

    public ClusterPolicy with(AnalysisSettings newAnalysis) {
        return new ClusterPolicy(recovery, newAnalysis, hookSet, credentialSet, values);
    }

    /** Whether a dead primary is replaced without being asked. */
    public boolean recoversPrimary(String clusterName, String clusterAlias) {
        return recovery.scope().primaries().covers(clusterName, clusterAlias);
    }

    /** Whether replicas of a dead intermediate source are moved without being asked. */
    public boolean recoversIntermediate(String clusterName, String clusterAlias) {
        return recovery.scope().intermediateSources().covers(clusterName, clusterAlias);
    }
}
