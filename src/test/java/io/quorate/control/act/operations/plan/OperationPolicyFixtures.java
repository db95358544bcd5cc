package io.quorate.control.act.operations.plan;

import io.quorate.control.act.operations.plan.pseudogtid.PseudoGtidSettings;

/** Test shorthands for {@link OperationPolicy}. */
public final class OperationPolicyFixtures {

    private OperationPolicyFixtures() {}

    public static OperationPolicy withPseudoGtid(OperationPolicy base, PseudoGtidSettings newSettings) {
        return new OperationPolicy(
                base.compatibility(),
                base.thresholds(),
                base.maxConcurrency(),
                base.replicaTimeout(),
                base.catchUpTimeout(),
                base.semiSync(),
                base.useSuperReadOnly(),
                base.isExcludedFromPromotion(),
                newSettings,
                base.ranking(),
                base.movesScheduledEvents(),
                anyPrimary -> false);
    }
}
