package io.quorate.recovery.plan.outlook;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.analysis.DiagnosisCode;
import io.quorate.analysis.Scenario;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topologies;
import io.quorate.model.UserPattern;
import io.quorate.operations.plan.OperationPolicy;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.ReplicaRanking;
import io.quorate.operations.plan.SemiSyncRule;
import io.quorate.operations.plan.Situation;
import io.quorate.recovery.plan.CandidateVerdict;
import io.quorate.recovery.plan.RecoveryGate;
import io.quorate.recovery.plan.RecoveryPolicy;
import io.quorate.recovery.plan.RecoveryPolicy.Constraints;
import io.quorate.recovery.plan.RecoveryPolicy.Lost;
import io.quorate.recovery.plan.RecoveryPolicy.RelayLogs;
import io.quorate.recovery.plan.adjustment.Adjustment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Plays each file in {@code scenarios/recovery}: a failure is drawn, and below the last dashes stands all that is decided
 * and done about it. To have that written anew, run with {@code -Dquorate.write-docs=true}; then read what has changed.
 */
class RecoveryScenarioTest {

    private static final Path FOLDER = Path.of("src/test/resources/scenarios/recovery");
    private static final List<Scenario> SCENARIOS = Scenario.all(FOLDER);

    @TestFactory
    Stream<DynamicTest> eachFailureIsDealtWithAsTheFileSays() {
        return SCENARIOS.stream()
                .map(scenario -> DynamicTest.dynamicTest(
                        scenario.name(), () -> scenario.assertComesTo(FOLDER, story(scenario))));
    }

    @Test
    void eachFailureThatIsRepairedIsAmongThem() {
        Set<String> repaired = new TreeSet<>();
        SCENARIOS.forEach(scenario -> outlooks(scenario).present().stream()
                .filter(Outlook::isRepaired)
                .forEach(outlook -> repaired.add(outlook.diagnosis().code().apiName())));
        assertThat(repaired)
                .containsAll(Arrays.stream(DiagnosisCode.values())
                        .filter(code -> code.recovery().isPresent())
                        .map(DiagnosisCode::apiName)
                        .toList());
    }

    // ---- what is told

    private static List<String> story(Scenario scenario) {
        List<String> lines = new ArrayList<>();
        outlooks(scenario).present().stream()
                .filter(outlook -> outlook.diagnosis().code().recovery().isPresent())
                .forEach(outlook -> tell(outlook, scenario, lines));
        return lines.isEmpty() ? List.of("nothing") : lines;
    }

    private static void tell(Outlook outlook, Scenario scenario, List<String> lines) {
        lines.add(outlook.server() + " " + outlook.diagnosis().code().apiName() + ": "
                + outlook.obstacle().map(gate -> "left alone: " + gate.seen()).orElse("repaired"));
        if (!outlook.isRepaired()) {
            return;
        }
        Succession succession = outlook.succession();
        succession.candidates().stream().map(CandidateVerdict::describe).forEach(lines::add);
        lines.addAll(succession.losses());
        if (succession.candidates().isEmpty()) {
            succession.script().ifPresent(script -> lines.addAll(script.notes()));
        }
        succession.left().forEach((key, why) -> lines.add(key + " stays behind: " + why));
        succession
                .script()
                .map(Script::plan)
                .orElseGet(() -> adjustment(outlook, scenario))
                .toString()
                .lines()
                .forEach(lines::add);
    }

    /** Where nobody takes over, settings are turned. */
    private static Plan adjustment(Outlook outlook, Scenario scenario) {
        RecoveryKind kind = outlook.diagnosis().code().recovery().orElseThrow();
        FailureSummary failure = outlook.diagnosis().summary(scenario.topology().name(), "", "", "");
        RecoveryPolicy policy = policy(scenario);
        Situation situation = new Situation(scenario.topology(), policy.others().moves(), Topologies.NOW);
        return Adjustment.of(kind, failure, policy)
                .orElseThrow()
                .plan(situation)
                .fold(ready -> ready.plan(), refusal -> Plan.NOTHING);
    }

    // ---- what is given

    private static Outlooks outlooks(Scenario scenario) {
        return new Outlooks(
                new Outlooks.Rules(policy(scenario), scenario.analysisSettings()),
                new Outlooks.Scene(
                        scenario.topology(),
                        "orders",
                        "",
                        scenario.diagnose(),
                        new RecoveryGate.Facts(scenario.settings().contains("recoveries-disabled"), earlier(scenario)),
                        Optional.of("node1"),
                        Topologies.NOW));
    }

    /** Of {@code db9}, begun a minute ago; in one of the two {@code db1} was promoted. */
    private static List<RecoveryRecord> earlier(Scenario scenario) {
        if (scenario.settings().contains("recovery-running")) {
            return List.of(ShutGates.record("db9"));
        }
        return scenario.settings().contains("promoted-a-minute-ago")
                ? List.of(ShutGates.ended(ShutGates.record("db9"), "db1"))
                : List.of();
    }

    private static RecoveryPolicy policy(Scenario scenario) {
        List<String> settings = scenario.settings();
        RecoveryPolicy scope = settings.contains("no-filter") ? RecoveryPolicy.DEFAULT : Scenes.EVERYWHERE;
        Lost usual = Lost.DEFAULT;
        return scope.with(constraints(scenario))
                .with(new RecoveryPolicy.Promotion(!settings.contains("left-closed"), settings.contains("detached")))
                .with(new Lost(
                        usual.areDetached(),
                        usual.downtime(),
                        usual.owner(),
                        usual.followPatience(),
                        scenario.setting("postpone-above=").map(Topologies::span)))
                .with(new RecoveryPolicy.Others(
                        !settings.contains("any-co-primary"),
                        settings.contains("recover-non-writable"),
                        moves(scenario)));
    }

    private static Constraints constraints(Scenario scenario) {
        List<String> settings = scenario.settings();
        return Constraints.NONE
                .withSameDataCenter(settings.contains("same-data-center"))
                .withSameRegion(settings.contains("same-region"))
                .withLagLimit(scenario.setting("lag-limit=").map(Topologies::span))
                .withRelayLogs(scenario.setting("relay-logs=")
                        .map(word -> RelayLogs.valueOf(word.toUpperCase(Locale.ROOT)))
                        .orElse(RelayLogs.WAIT))
                .withIgnoredHosts(never(scenario).stream().toList())
                .withRefusalOfKnownLoss(settings.contains("refuse-known-loss"));
    }

    private static Optional<UserPattern> never(Scenario scenario) {
        return scenario.setting("never=").map(UserPattern::compile);
    }

    private static OperationPolicy moves(Scenario scenario) {
        OperationPolicy usual = OperationPolicy.DEFAULTS;
        Predicate<InstanceKey> mayNotLead = key -> never(scenario)
                .filter(pattern -> pattern.isFoundIn(key.toString()))
                .isPresent();
        return new OperationPolicy(
                usual.compatibility(),
                usual.thresholds(),
                usual.atOnce(),
                usual.patience(),
                usual.alignment(),
                semiSync(scenario),
                usual.closesWithSuper(),
                mayNotLead,
                usual.pseudoGtid(),
                ReplicaRanking.NONE,
                anyPrimary -> true);
    }

    private static SemiSyncRule semiSync(Scenario scenario) {
        if (scenario.settings().contains("exact-semi-sync")) {
            return SemiSyncRule.EXACT;
        }
        return scenario.settings().contains("recover-locked-semi-sync") ? SemiSyncRule.ENOUGH : SemiSyncRule.ALL;
    }
}
