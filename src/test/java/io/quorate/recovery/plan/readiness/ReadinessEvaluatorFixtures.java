package io.quorate.recovery.plan.readiness;

import io.quorate.analysis.AnalysisSettings;
import io.quorate.recovery.plan.RecoveryPolicy;
import java.util.Optional;

/** Test shorthands for {@link ReadinessEvaluator}. */
public final class ReadinessEvaluatorFixtures {

    private ReadinessEvaluatorFixtures() {}

    public static ReadinessEvaluator readinessEvaluator(
            ReadinessEvaluator.Rules rules, ReadinessEvaluator.ClusterSnapshot snapshot) {
        return new ReadinessEvaluator(rules, snapshot, (topology, failedServer) -> topology);
    }

    public static ReadinessEvaluator.Rules rules(RecoveryPolicy policy, AnalysisSettings analysis) {
        return new ReadinessEvaluator.Rules(policy, analysis, Optional.empty(), false, IsolationFencing.OFF);
    }
}
