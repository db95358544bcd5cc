package io.quorate.control.act.recovery.plan.failover;

import io.quorate.control.act.recovery.plan.CandidateVerdict;
import io.quorate.control.act.recovery.plan.Drawback;
import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The objections against each candidate.
 *
 * @param designatedSuccessor the replica that an operator named. If present, only that replica may be promoted, and the
 *     overridable objections against it are ignored
 */
record Eligibility(Map<InstanceKey, List<Objection>> objections, Optional<InstanceKey> designatedSuccessor) {

    static final Eligibility NONE = new Eligibility(Map.of(), Optional.empty());

    boolean mayBePromoted(Candidate candidate) {
        List<Objection> candidateObjections = objections.getOrDefault(candidate.key(), List.of());
        if (designatedSuccessor.isPresent()) {
            return designatedSuccessor.get().equals(candidate.key())
                    && candidateObjections.stream().allMatch(Objection::isOverridable);
        }
        return candidateObjections.stream().noneMatch(Objection::preventsAutomaticPromotion);
    }

    Set<Drawback> drawbacks(InstanceKey key) {
        return objections.getOrDefault(key, List.of()).stream()
                .map(Objection::drawback)
                .collect(Collectors.toSet());
    }

    boolean hasDisqualifyingDrawback(Candidate candidate) {
        return drawbacks(candidate.key()).stream().anyMatch(Drawback::preventsAutomaticPromotion);
    }

    /**
     * The sum of the weights of the candidate's drawbacks; lower is better. Each drawback weighs more than all milder
     * drawbacks together.
     */
    int penalty(Candidate candidate) {
        return drawbacks(candidate.key()).stream().mapToInt(Drawback::weight).sum();
    }

    List<String> reasonsAgainst(InstanceKey key) {
        return objections.getOrDefault(key, List.of()).stream()
                .map(Objection::reason)
                .toList();
    }

    /**
     * Explains why the requested replica cannot be promoted.
     *
     * @param selectionReason a clause such as "was requested"
     */
    String describeRejection(InstanceKey requested, String selectionReason) {
        if (!objections.containsKey(requested)) {
            return requested + " is not a reachable replica of the failed server";
        }
        List<String> blockingReasons = objections.get(requested).stream()
                .filter(o -> !o.isOverridable())
                .map(Objection::reason)
                .toList();
        return requested + " " + selectionReason + ", but " + String.join("; ", blockingReasons);
    }

    /** The verdicts on the candidates that have objections, sorted by key. */
    List<CandidateVerdict> verdicts() {
        return new TreeMap<>(objections)
                .entrySet().stream()
                        .filter(e -> !e.getValue().isEmpty())
                        .map(e -> new CandidateVerdict(
                                e.getKey(), false, drawbacks(e.getKey()), reasonsAgainst(e.getKey())))
                        .toList();
    }
}
