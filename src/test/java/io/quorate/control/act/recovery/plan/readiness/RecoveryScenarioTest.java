package io.quorate.control.act.recovery.plan.readiness;

import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withIgnoredHosts;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withLostServers;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withOtherFailuresPolicy;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withRefuseKnownDataLoss;
import static io.quorate.control.act.recovery.plan.readiness.ReadinessEvaluatorFixtures.readinessEvaluator;
import static io.quorate.control.act.recovery.plan.readiness.ReadinessEvaluatorFixtures.rules;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.regex.UserPattern;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.ReplicaRanking;
import io.quorate.control.act.operations.plan.SemiSyncRule;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.recovery.plan.CandidateVerdict;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.RecoveryPolicy.Constraints;
import io.quorate.control.act.recovery.plan.RecoveryPolicy.LostServers;
import io.quorate.control.act.recovery.plan.RecoveryPolicy.RelayLogPolicy;
import io.quorate.control.act.recovery.plan.adjustment.Adjustment;
import io.quorate.control.act.recovery.plan.gate.RecoveryGate;
import io.quorate.control.act.recovery.plan.semisync.SemiSyncGoal;
import io.quorate.control.act.recovery.plan.semisync.SemiSyncPlanner;
import io.quorate.control.act.recovery.plan.semisync.SemiSyncStep;
import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.control.diagnose.analysis.Scenario;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.nodes.NodesReport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs each file in {@code scenarios/recovery}. A file describes a failure, and its last section holds the expected
 * decision and plan. To regenerate that section, run with {@code -Dquorate.write-docs=true} and review the diff.
 */
class RecoveryScenarioTest {

    private static final Path FOLDER = Path.of("src/test/resources/scenarios/recovery");
    private static final List<Scenario> SCENARIOS = Scenario.readAll(FOLDER);

    @TestFactory
    Stream<DynamicTest> eachScenarioProducesItsExpectedPlan() {
        return SCENARIOS.stream()
                .map(scenario -> DynamicTest.dynamicTest(
                        scenario.name(), () -> scenario.assertOutput(FOLDER, actualOutput(scenario))));
    }

    @Test
    void everyRecoverableDiagnosisHasAScenario() {
        Set<String> recoveredDiagnosisCodes = new TreeSet<>();
        SCENARIOS.forEach(scenario -> evaluator(scenario).currentFailures().stream()
                .filter(ReadinessForecast::isRecoveredAutomatically)
                .forEach(readinessForecast -> recoveredDiagnosisCodes.add(
                        readinessForecast.diagnosis().code().apiName())));
        assertThat(recoveredDiagnosisCodes)
                .containsAll(Arrays.stream(DiagnosisCode.values())
                        .filter(code -> code.recovery().isPresent())
                        .map(DiagnosisCode::apiName)
                        .toList());
    }

    // ---- output

    private static List<String> actualOutput(Scenario scenario) {
        List<String> lines = new ArrayList<>();
        evaluator(scenario).currentFailures().stream()
                .filter(readinessForecast ->
                        readinessForecast.diagnosis().code().recovery().isPresent())
                .forEach(readinessForecast -> appendForecast(readinessForecast, scenario, lines));
        return lines.isEmpty() ? List.of("nothing") : lines;
    }

    private static void appendForecast(ReadinessForecast readinessForecast, Scenario scenario, List<String> lines) {
        lines.add(readinessForecast.server() + " "
                + readinessForecast.diagnosis().code().apiName() + ": "
                + readinessForecast
                        .blockingCheck()
                        .map(check -> "not recovered: " + check.message())
                        .orElse("recovered"));
        if (!readinessForecast.isRecoveredAutomatically()) {
            return;
        }
        SuccessorForecast successorForecast = readinessForecast.successorForecast();
        successorForecast.candidates().stream().map(CandidateVerdict::describe).forEach(lines::add);
        lines.addAll(successorForecast.losses());
        if (successorForecast.candidates().isEmpty()) {
            successorForecast.preview().ifPresent(recoveryPreview -> lines.addAll(recoveryPreview.notes()));
        }
        successorForecast.lostReplicas().forEach((key, reason) -> lines.add(key + " stays behind: " + reason));
        successorForecast
                .preview()
                .map(RecoveryPreview::plan)
                .orElseGet(() -> adjustmentPlan(readinessForecast, scenario))
                .toString()
                .lines()
                .forEach(lines::add);
    }

    /** The plan of a recovery that changes settings and promotes no server. */
    private static Plan adjustmentPlan(ReadinessForecast readinessForecast, Scenario scenario) {
        RecoveryKind kind = readinessForecast.diagnosis().code().recovery().orElseThrow();
        FailureSummary failure =
                readinessForecast.diagnosis().summary(scenario.topology().name(), "", "", "");
        RecoveryPolicy policy = policy(scenario);
        PlanContext planContext =
                new PlanContext(scenario.topology(), policy.otherFailures().operationPolicy(), Topologies.NOW);
        if (kind == RecoveryKind.SEMI_SYNC) {
            Topology topology = scenario.topology();
            SemiSyncStep.ServerChange first = (SemiSyncStep.ServerChange) SemiSyncPlanner.nextStep(
                            SemiSyncGoal.ByPriority.choose(
                                    topology,
                                    failure.key(),
                                    planContext.policy().semiSync()),
                            new SemiSyncPlanner.Input(topology, Optional.empty(), _ -> true, Map.of(), Topologies.NOW))
                    .orElseThrow();
            return Plan.of(Stage.of(
                    "The first change",
                    new ServerSteps(first.server(), ServerSteps.FailurePolicy.ABORT, first.steps())));
        }
        return Adjustment.of(failure.key(), policy)
                .plan(planContext)
                .fold(ready -> ready.plan(), refusal -> Plan.EMPTY);
    }

    // ---- input

    private static ReadinessEvaluator evaluator(Scenario scenario) {
        return readinessEvaluator(
                rules(policy(scenario), scenario.analysisSettings()),
                new ReadinessEvaluator.ClusterSnapshot(
                        scenario.topology(),
                        "orders",
                        "",
                        scenario.diagnose(),
                        new RecoveryGate.GateState(
                                scenario.settings().contains("recoveries-disabled"),
                                earlierRecoveries(scenario),
                                Map.of()),
                        Optional.of("node1"),
                        Topologies.NOW,
                        NodesReport.NONE,
                        Optional.empty()));
    }

    /**
     * Returns a recovery of {@code db9} that began a minute ago, if the scenario's settings ask for it. The recovery is
     * either still running or has promoted {@code db1}.
     */
    private static List<RecoveryRecord> earlierRecoveries(Scenario scenario) {
        if (scenario.settings().contains("recovery-running")) {
            return List.of(GateAndRecoveryFixtures.runningRecovery("db9"));
        }
        return scenario.settings().contains("promoted-a-minute-ago")
                ? List.of(GateAndRecoveryFixtures.completedWithSuccessor(
                        GateAndRecoveryFixtures.runningRecovery("db9"), "db1"))
                : List.of();
    }

    private static RecoveryPolicy policy(Scenario scenario) {
        List<String> settings = scenario.settings();
        RecoveryPolicy basePolicy =
                settings.contains("no-filter") ? RecoveryPolicy.DEFAULT : ReadinessFixtures.RECOVER_ALL;
        LostServers defaults = LostServers.DEFAULT;
        return withOtherFailuresPolicy(
                withLostServers(
                        basePolicy
                                .with(constraints(scenario))
                                .with(new RecoveryPolicy.Promotion(
                                        !settings.contains("keep-successor-read-only"), settings.contains("detached"))),
                        new LostServers(
                                defaults.detachesLostReplicas(),
                                defaults.downtime(),
                                defaults.owner(),
                                defaults.repointTimeout(),
                                scenario.setting("postpone-above=").map(Topologies::duration))),
                new RecoveryPolicy.OtherFailures(
                        !settings.contains("any-co-primary"),
                        settings.contains("recover-non-writable"),
                        operationPolicy(scenario)));
    }

    private static Constraints constraints(Scenario scenario) {
        List<String> settings = scenario.settings();
        return withRefuseKnownDataLoss(
                withIgnoredHosts(
                        Constraints.NONE
                                .withSameDataCenter(settings.contains("same-data-center"))
                                .withSameRegion(settings.contains("same-region"))
                                .withLagLimit(scenario.setting("lag-limit=").map(Topologies::duration))
                                .withRelayLogPolicy(scenario.setting("relay-logs=")
                                        .map(settingValue ->
                                                RelayLogPolicy.valueOf(settingValue.toUpperCase(Locale.ROOT)))
                                        .orElse(RelayLogPolicy.WAIT)),
                        neverPromotePattern(scenario).stream().toList()),
                settings.contains("refuse-known-loss"));
    }

    private static Optional<UserPattern> neverPromotePattern(Scenario scenario) {
        return scenario.setting("never=").map(UserPattern::compile);
    }

    private static OperationPolicy operationPolicy(Scenario scenario) {
        OperationPolicy defaults = OperationPolicy.DEFAULTS;
        Predicate<InstanceKey> isNeverPromoted = key -> neverPromotePattern(scenario)
                .filter(pattern -> pattern.isFoundIn(key.toString()))
                .isPresent();
        return new OperationPolicy(
                defaults.compatibility(),
                defaults.thresholds(),
                defaults.maxConcurrency(),
                defaults.replicaTimeout(),
                defaults.catchUpTimeout(),
                semiSync(scenario),
                defaults.useSuperReadOnly(),
                isNeverPromoted,
                defaults.pseudoGtidSettings(),
                ReplicaRanking.NONE,
                anyPrimary -> true,
                anyPrimary -> false);
    }

    private static SemiSyncRule semiSync(Scenario scenario) {
        if (scenario.settings().contains("exact-semi-sync")) {
            return SemiSyncRule.EXACT;
        }
        return scenario.settings().contains("recover-locked-semi-sync") ? SemiSyncRule.AT_LEAST : SemiSyncRule.ALL;
    }
}
