package io.quorate.control.act.recovery.plan.readiness;

import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.diagnose.analysis.AnalysisSettings;
import java.util.Optional;

/** Test shorthands for {@link ReadinessEvaluator}. */
public final class ReadinessEvaluatorFixtures {

    private ReadinessEvaluatorFixtures() {}

    public static ReadinessEvaluator readinessEvaluator(
            ReadinessEvaluator.Rules rules, ReadinessEvaluator.ClusterSnapshot snapshot) {
        return new ReadinessEvaluator(rules, snapshot, (topology, failedServer) -> topology);
    }

    public static ReadinessEvaluator.Rules rules(RecoveryPolicy policy, AnalysisSettings analysis) {
        return new ReadinessEvaluator.Rules(
                policy, analysis, Optional.empty(), false, IsolationFencing.OFF, RewindForecast.Inputs.NONE);
    }
}
