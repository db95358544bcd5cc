package io.quorate.control.diagnose.policy;

import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.TopologyKeys;
import io.quorate.config.keys.Values;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.diagnose.analysis.AnalysisSettings;

/**
 * The effective settings of one replication cluster.
 *
 * @param recovery how failures are recovered
 * @param analysis how failures are diagnosed
 * @param hookSet the name of the configured hook set; empty for the top-level hooks
 * @param credentialSet the name of the configured account for the cluster's servers; empty for the default account
 * @param values every configuration key, with the cluster's overrides applied
 */
public record ClusterPolicy(
        RecoveryPolicy recovery, AnalysisSettings analysis, String hookSet, String credentialSet, Values values) {

    public static final ClusterPolicy DEFAULT =
            new ClusterPolicy(RecoveryPolicy.DEFAULT, AnalysisSettings.DEFAULT, "", "", Values.DEFAULTS);

    public boolean hasWriteProbe() {
        return values.get(TopologyKeys.WRITE_PROBE_SECONDS) > 0;
    }

    /** Whether a dead primary is replaced automatically. */
    public boolean recoversPrimary(String clusterName, String clusterAlias) {
        return recovery.scope().primaryFilter().matches(clusterName, clusterAlias);
    }

    /** Without automatic failover, nothing replaces an isolated primary, so it is fenced only on request. */
    public boolean fencesIsolatedPrimary(String clusterName, String clusterAlias) {
        return values.get(RecoveryKeys.FENCE_ISOLATED_PRIMARY)
                && (values.isSetByUser(RecoveryKeys.FENCE_ISOLATED_PRIMARY)
                        || recoversPrimary(clusterName, clusterAlias));
    }

    /** Whether the replicas of a dead intermediate source are moved automatically. */
    public boolean recoversIntermediate(String clusterName, String clusterAlias) {
        return recovery.scope().intermediateSourceFilter().matches(clusterName, clusterAlias);
    }
}
