package io.quorate.control.diagnose.policy;

import io.quorate.control.act.recovery.plan.RecoveryPolicy;

/** Test shorthands for {@link Policies}. */
public final class PoliciesFixtures {

    private PoliciesFixtures() {}

    public static Policies uniform(RecoveryPolicy recovery) {
        return uniform(ClusterPolicyFixtures.withRecovery(ClusterPolicy.DEFAULT, recovery));
    }

    public static Policies uniform(ClusterPolicy policy) {
        return clusterName -> policy;
    }
}
