package io.quorate.control.diagnose.analysis;

import java.util.EnumSet;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The condition and the description of one diagnosis code. A condition does not depend on other rules. If several rules
 * can match one server, their precedence is declared explicitly.
 *
 * @param precedes the codes over which this rule takes precedence
 * @param describe builds the diagnosis's description: one sentence for operators, without the server's name
 */
record Rule(
        DiagnosisCode code, Predicate<Facts> condition, Set<DiagnosisCode> precedes, Function<Facts, String> describe) {

    Rule {
        precedes = Set.copyOf(precedes);
    }

    static Builder rule(DiagnosisCode code) {
        return new Builder(code);
    }

    boolean matches(Facts facts) {
        return condition.test(facts);
    }

    static final class Builder {

        private final DiagnosisCode code;
        private final Set<DiagnosisCode> precedes = EnumSet.noneOf(DiagnosisCode.class);
        private Predicate<Facts> condition = facts -> false;

        private Builder(DiagnosisCode code) {
            this.code = code;
        }

        Builder precedes(DiagnosisCode... codes) {
            precedes.addAll(Set.of(codes));
            return this;
        }

        Builder precedes(Set<DiagnosisCode> codes) {
            precedes.addAll(codes);
            return this;
        }

        Builder when(Predicate<Facts> predicate) {
            condition = predicate;
            return this;
        }

        Rule describe(Function<Facts, String> description) {
            return new Rule(code, condition, precedes, description);
        }

        Rule describe(String description) {
            return describe(facts -> description);
        }
    }
}
