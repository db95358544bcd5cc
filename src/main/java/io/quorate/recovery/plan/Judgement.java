package io.quorate.recovery.plan;

import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What there is against each contender.
 *
 * @param designated whom an operator named: nobody else may be promoted then, and what can be overridden is
 */
record Judgement(Map<InstanceKey, List<Objection>> objections, Optional<InstanceKey> designated) {

    static final Judgement NONE = new Judgement(Map.of(), Optional.empty());

    boolean mayBePromoted(Contender contender) {
        List<Objection> against = objections.getOrDefault(contender.key(), List.of());
        if (designated.isPresent()) {
            return designated.get().equals(contender.key()) && against.stream().allMatch(Objection::isOverridable);
        }
        return against.stream().noneMatch(Objection::bars);
    }

    Set<Drawback> drawbacks(InstanceKey key) {
        return objections.getOrDefault(key, List.of()).stream()
                .map(Objection::drawback)
                .collect(Collectors.toSet());
    }

    boolean isBarred(Contender contender) {
        return drawbacks(contender.key()).stream().anyMatch(Drawback::barsAutomaticChoice);
    }

    /** Lower is better; a drawback outweighs all milder ones together. */
    int penalty(Contender contender) {
        return drawbacks(contender.key()).stream().mapToInt(Drawback::weight).sum();
    }

    List<String> reasonsAgainst(InstanceKey key) {
        return objections.getOrDefault(key, List.of()).stream()
                .map(Objection::reason)
                .toList();
    }

    /** @param since why it is wanted: "was asked for" */
    String whyNot(InstanceKey wanted, String since) {
        if (!objections.containsKey(wanted)) {
            return wanted + " is not a reachable replica of the failed server";
        }
        List<String> firm = objections.get(wanted).stream()
                .filter(o -> !o.isOverridable())
                .map(Objection::reason)
                .toList();
        return wanted + " " + since + ", but " + String.join("; ", firm);
    }

    /** Of those that may not be promoted, in the order of their names. */
    List<CandidateVerdict> verdicts() {
        return new TreeMap<>(objections)
                .entrySet().stream()
                        .filter(e -> !e.getValue().isEmpty())
                        .map(e -> new CandidateVerdict(
                                e.getKey(), false, drawbacks(e.getKey()), reasonsAgainst(e.getKey())))
                        .toList();
    }
}
