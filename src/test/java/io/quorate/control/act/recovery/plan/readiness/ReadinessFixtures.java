package io.quorate.control.act.recovery.plan.readiness;

import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withIntermediateSourceFilter;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withPrimaryFilter;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withScope;
import static io.quorate.control.act.recovery.plan.readiness.ReadinessEvaluatorFixtures.readinessEvaluator;
import static io.quorate.control.act.recovery.plan.readiness.ReadinessEvaluatorFixtures.rules;

import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.gate.RecoveryGate;
import io.quorate.control.diagnose.analysis.AnalysisSettings;
import io.quorate.control.diagnose.analysis.AnalyzerFixtures;
import io.quorate.model.ClusterFilter;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.nodes.NodesReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds readiness evaluators from topologies in text form. The cluster alias is always {@code orders}. */
public final class ReadinessFixtures {

    /** Enables automatic recovery of primaries and intermediate sources in all clusters. */
    public static final RecoveryPolicy RECOVER_ALL = withScope(
            RecoveryPolicy.DEFAULT,
            withIntermediateSourceFilter(
                    withPrimaryFilter(RecoveryPolicy.Scope.DEFAULT, ClusterFilter.ALL), ClusterFilter.ALL));

    private ReadinessFixtures() {}

    public static ReadinessEvaluator of(String topologyText, RecoveryPolicy policy) {
        return of(
                topologyText,
                rules(policy, AnalysisSettings.DEFAULT),
                new RecoveryGate.GateState(false, List.of(), Map.of()),
                Optional.of("node1"));
    }

    public static ReadinessEvaluator of(
            String topologyText,
            ReadinessEvaluator.Rules rules,
            RecoveryGate.GateState gateState,
            Optional<String> leader) {
        Topology topology = Topologies.parse(topologyText);
        return readinessEvaluator(
                rules,
                new ReadinessEvaluator.ClusterSnapshot(
                        topology,
                        "orders",
                        "",
                        AnalyzerFixtures.analyze(topology, rules.analysis(), Topologies.NOW),
                        gateState,
                        leader,
                        Topologies.NOW,
                        NodesReport.NONE,
                        Optional.empty()));
    }
}
