package io.quorate.recovery.plan.readiness;

import io.quorate.analysis.AnalysisSettings;
import io.quorate.analysis.Analyzer;
import io.quorate.model.ClusterFilter;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.recovery.plan.RecoveryPolicy;
import io.quorate.recovery.plan.gate.RecoveryGate;
import java.util.List;
import java.util.Optional;

/** Builds readiness evaluators from topologies in text form. The cluster alias is always {@code orders}. */
public final class ReadinessFixtures {

    /** Enables automatic recovery of primaries and intermediate sources in all clusters. */
    public static final RecoveryPolicy RECOVER_ALL = RecoveryPolicy.DEFAULT.with(
            RecoveryPolicy.Scope.DEFAULT.withPrimaries(ClusterFilter.ALL).withIntermediateSources(ClusterFilter.ALL));

    private ReadinessFixtures() {}

    public static ReadinessEvaluator of(String topologyText, RecoveryPolicy policy) {
        return of(
                topologyText,
                new ReadinessEvaluator.Rules(policy, AnalysisSettings.DEFAULT),
                new RecoveryGate.GateState(false, List.of()),
                Optional.of("node1"));
    }

    public static ReadinessEvaluator of(
            String topologyText,
            ReadinessEvaluator.Rules rules,
            RecoveryGate.GateState gateState,
            Optional<String> leader) {
        Topology topology = Topologies.parse(topologyText);
        return new ReadinessEvaluator(
                rules,
                new ReadinessEvaluator.ClusterSnapshot(
                        topology,
                        "orders",
                        "",
                        Analyzer.analyze(topology, rules.analysis(), Topologies.NOW),
                        gateState,
                        leader,
                        Topologies.NOW));
    }
}
