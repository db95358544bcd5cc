package io.quorate.control.diagnose.analysis;

import static io.quorate.control.diagnose.analysis.DiagnosisCode.DEAD_PRIMARY;
import static io.quorate.control.diagnose.analysis.DiagnosisCode.UNREACHABLE_PRIMARY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class RuleTableTest {

    private static Rule rule(DiagnosisCode code, DiagnosisCode... lowerPriorityCodes) {
        return Rule.rule(code).precedes(lowerPriorityCodes).when(facts -> true).describe("test rule");
    }

    @Test
    void ordersRulesByDeclaredPrecedence() {
        RuleTable table = RuleTable.of(List.of(rule(UNREACHABLE_PRIMARY), rule(DEAD_PRIMARY, UNREACHABLE_PRIMARY)));

        assertThat(table.orderedRules()).extracting(Rule::code).containsExactly(DEAD_PRIMARY, UNREACHABLE_PRIMARY);
        assertThat(RuleTableFixtures.comesBefore(table, DEAD_PRIMARY, UNREACHABLE_PRIMARY))
                .isTrue();
        assertThat(RuleTableFixtures.comesBefore(table, UNREACHABLE_PRIMARY, DEAD_PRIMARY))
                .isFalse();
    }

    @Test
    void refusesCyclesAndDuplicateRules() {
        assertThatThrownBy(() -> RuleTable.of(
                        List.of(rule(UNREACHABLE_PRIMARY, DEAD_PRIMARY), rule(DEAD_PRIMARY, UNREACHABLE_PRIMARY))))
                .hasMessageContaining("cycle");
        assertThatThrownBy(() -> RuleTable.of(List.of(rule(DEAD_PRIMARY), rule(DEAD_PRIMARY))))
                .hasMessageContaining("more than one rule");
    }

    @Test
    void everyCodeThatTheAnalysisCanReportHasARule() {
        assertThat(Rules.all())
                .extracting(Rule::code)
                .containsExactlyInAnyOrderElementsOf(Arrays.stream(DiagnosisCode.values())
                        .filter(code -> RuleTableFixtures.isProducedByAnyRule(code) && code != DiagnosisCode.NO_PROBLEM)
                        .toList());
    }
}
