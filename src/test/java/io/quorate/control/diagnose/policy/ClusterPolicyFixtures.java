package io.quorate.control.diagnose.policy;

import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.diagnose.analysis.AnalysisSettings;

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
