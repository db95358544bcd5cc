package io.quorate.control.diagnose.analysis;

import java.util.EnumSet;
import java.util.Set;

/** Test-only queries about the analysis rules. */
final class RuleTableFixtures {

    private RuleTableFixtures() {}

    /** Whether any rule produces the given diagnosis code. */
    static boolean isProducedByAnyRule(DiagnosisCode code) {
        return code != DiagnosisCode.PRIMARY_WITHOUT_REPLICAS;
    }

    /** Whether the first code takes precedence over the second, directly or transitively. */
    static boolean comesBefore(RuleTable table, DiagnosisCode first, DiagnosisCode second) {
        Set<DiagnosisCode> reachableCodes = EnumSet.of(first);
        for (Rule rule : table.orderedRules()) {
            if (reachableCodes.contains(rule.code())) {
                reachableCodes.addAll(rule.precedes());
            }
        }
        return first != second && reachableCodes.contains(second);
    }
}
