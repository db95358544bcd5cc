package io.quorate.control.act.recovery.plan.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures;
import io.quorate.control.act.recovery.plan.gate.RecoveryGate;
import io.quorate.control.diagnose.analysis.AnalysisSettings;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.Topologies;
import io.quorate.model.rewind.SchemaSurvey;
import io.quorate.model.rewind.SchemaSurvey.Obstacle;
import io.quorate.model.rewind.SchemaSurvey.Reason;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RewindForecastTest {

    private static final SchemaSurvey PLAIN = new SchemaSurvey(List.of(), List.of(), false, false);

    private static ReadinessEvaluator.Rules rules(SchemaSurvey survey, boolean hasHooks, boolean canExport) {
        RecoveryPolicy lossless = RecoveryPolicyFixtures.withDurability(
                ReadinessFixtures.RECOVER_ALL, new DurabilityPolicy(DurabilityPolicy.Mode.of("lossless"), 1, true));
        RecoveryPolicy policy = RecoveryPolicyFixtures.withLostServers(
                lossless,
                RecoveryPolicyFixtures.withRejoinMode(lossless.lostServers(), RecoveryPolicy.RejoinMode.REWIND));
        return new ReadinessEvaluator.Rules(
                policy,
                AnalysisSettings.DEFAULT,
                Optional.empty(),
                false,
                IsolationFencing.of(false, false),
                new RewindForecast.Inputs(Optional.of(survey), hasHooks, canExport));
    }

    private static List<Warning> warnings(ReadinessEvaluator.Rules rules) {
        RecoveryGate.GateState gate = new RecoveryGate.GateState(false, List.of(), Map.of());
        return Readiness.of(ReadinessFixtures.of("a\n+ b\n+ c", rules, gate, Optional.of("node1")))
                .warnings();
    }

    @ParameterizedTest
    @CsvSource({
        "8.4.3, CASCADE, false, false, true",
        "8.4.3, CASCADE, true, true, false",
        "8.4.3, ENGINE, false, false, true",
        "8.4.3, ENGINE_WITH_DATA, false, false, false",
        "10.11.6-MariaDB, CASCADE, false, false, false",
        "10.11.6-MariaDB, ENGINE_WITH_DATA, false, true, true"
    })
    void saysWhetherACopyIsPossible(
            String version, Reason reason, boolean lacksGrants, boolean hasHooks, boolean canCopy) {
        SchemaSurvey survey =
                new SchemaSurvey(List.of(), List.of(new Obstacle("shop.orders", reason)), false, lacksGrants);

        RewindForecast forecast = RewindForecast.of(
                        Topologies.parse("a version=" + version + "\n+ b version=" + version),
                        rules(survey, hasHooks, true))
                .orElseThrow();

        assertThat(forecast.problem()).contains("shop.orders");
        assertThat(forecast.canCopy()).isEqualTo(canCopy);
    }

    @Test
    void warnsOnlyIfSomethingIsInTheWayOrUnknown() {
        assertThat(warnings(rules(PLAIN, false, true)))
                .extracting(Warning::kind)
                .doesNotContain(Warning.Kind.REWIND_NOT_READY, Warning.Kind.TABLE_WITHOUT_KEY);
        assertThat(warnings(rules(PLAIN, false, false)))
                .extracting(Warning::kind)
                .contains(Warning.Kind.REWIND_NOT_READY);
        assertThat(warnings(rules(new SchemaSurvey(List.of(), List.of(), true, false), false, true)))
                .extracting(Warning::kind)
                .contains(Warning.Kind.REWIND_NOT_READY);
    }

    @Test
    void aSmallTableWithoutAKeyIsNamedButNeedsNoCopy() {
        assertThat(warnings(rules(new SchemaSurvey(List.of("shop.log"), List.of(), false, false), false, true)))
                .filteredOn(warning -> warning.sentence().contains("shop.log"))
                .extracting(Warning::kind)
                .containsExactly(Warning.Kind.TABLE_WITHOUT_KEY);
    }
}
