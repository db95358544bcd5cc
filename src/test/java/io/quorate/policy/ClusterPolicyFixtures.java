package io.quorate.policy;

import io.quorate.analysis.AnalysisSettings;
import io.quorate.recovery.plan.RecoveryPolicy;

/** Test shorthands for {@link ClusterPolicy}. */
public final class ClusterPolicyFixtures {

    private ClusterPolicyFixtures() {}

    public static ClusterPolicy withRecovery(ClusterPolicy base, RecoveryPolicy newRecovery) {
        return new ClusterPolicy(newRecovery, base.analysis(), base.hookSet(), base.credentialSet(), base.values());
    }

    public static ClusterPolicy withAnalysisSettings(ClusterPolicy base, AnalysisSettings newAnalysis) {
        return new ClusterPolicy(base.recovery(), newAnalysis, base.hookSet(), base.credentialSet(), base.values());
    }
}
