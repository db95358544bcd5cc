package io.quorate.control.diagnose.analysis;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Rules sorted by their declared precedence. The first matching rule gives the diagnosis, so the order of the rules in
 * the source code does not matter.
 */
final class RuleTable {

    private final List<Rule> orderedRules;

    private RuleTable(List<Rule> orderedRules) {
        this.orderedRules = List.copyOf(orderedRules);
    }

    /**
     * Sorts the rules by precedence.
     *
     * @throws IllegalStateException if a code has two rules, or the precedence has a cycle
     */
    static RuleTable of(Collection<Rule> rules) {
        Map<DiagnosisCode, Rule> remaining = new EnumMap<>(DiagnosisCode.class);
        for (Rule rule : rules) {
            if (remaining.put(rule.code(), rule) != null) {
                throw new IllegalStateException(rule.code() + " has more than one rule");
            }
        }
        List<Rule> orderedRules = new ArrayList<>();
        while (!remaining.isEmpty()) {
            Rule next = remaining.values().stream()
                    .filter(rule -> remaining.values().stream()
                            .noneMatch(other -> other.precedes().contains(rule.code())))
                    .findFirst()
                    .orElseThrow(() ->
                            new IllegalStateException("the rule precedence has a cycle among " + remaining.keySet()));
            remaining.remove(next.code());
            orderedRules.add(next);
        }
        return new RuleTable(orderedRules);
    }

    /** The matching rule with the highest precedence; empty if nothing is wrong with the server. */
    Optional<Rule> firstMatch(Facts facts) {
        for (Rule rule : orderedRules) {
            if (rule.matches(facts)) {
                return Optional.of(rule);
            }
        }
        return Optional.empty();
    }

    List<Rule> orderedRules() {
        return orderedRules;
    }
}
