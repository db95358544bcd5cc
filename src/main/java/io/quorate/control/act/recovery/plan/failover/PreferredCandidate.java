package io.quorate.control.act.recovery.plan.failover;

import io.quorate.model.PromotionRule;
import io.quorate.model.ServerLocation;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds a candidate to promote instead of the most advanced replica, because of its promotion rule or its location. The
 * rules are tried in order, and the first match wins. Two servers are in the same location if their data center and
 * environment are equal. A preferred candidate has the rule {@code must} or {@code prefer}.
 *
 * <p>Promotion constraints are not checked here: the caller passes only eligible candidates.
 */
final class PreferredCandidate {

    private final Candidate topRanked;
    private final ServerLocation failedLocation;
    private final List<Candidate> alternatives;

    /**
     * Prepares the choice.
     *
     * @param alternatives eligible candidates that can take over from {@code topRanked}, best first; the earliest that
     *     matches a rule is chosen
     */
    PreferredCandidate(Candidate topRanked, ServerLocation failedLocation, List<Candidate> alternatives) {
        this.topRanked = topRanked;
        this.failedLocation = failedLocation;
        this.alternatives = alternatives.stream()
                .filter(alternative -> !alternative.key().equals(topRanked.key()))
                .toList();
    }

    /** The candidate to promote instead of the top-ranked one; empty if the top-ranked one should be promoted. */
    Optional<Choice> choose() {
        if (isPreferred(topRanked) && isInLocation(failedLocation, topRanked)) {
            return Optional.empty();
        }
        Optional<Choice> choiceInPrimaryLocation = find(
                PreferredCandidate::isPreferred,
                c -> isInLocation(failedLocation, c),
                "a preferred candidate in the primary's location");
        if (choiceInPrimaryLocation.isPresent() || isPreferred(topRanked)) {
            return choiceInPrimaryLocation;
        }
        Optional<Choice> preferredChoice = find(
                        PreferredCandidate::isPreferred,
                        c -> isInLocation(topRanked.member().location(), c),
                        "a preferred candidate in the same location as the most advanced replica")
                .or(() -> find(PreferredCandidate::isPreferred, c -> true, "a preferred candidate"));
        return preferredChoice.isPresent() || topRanked.promotionRule() != PromotionRule.PREFER_NOT
                ? preferredChoice
                : chooseNeutral();
    }

    private Optional<Choice> chooseNeutral() {
        String reasonSuffix = ", since " + topRanked.key() + " is prefer_not";
        return find(
                        PreferredCandidate::isNeutral,
                        c -> isInLocation(failedLocation, c),
                        "a neutral candidate in the primary's location" + reasonSuffix)
                .or(() -> find(
                        PreferredCandidate::isNeutral,
                        c -> isInLocation(topRanked.member().location(), c),
                        "a neutral candidate in the same location as the most advanced replica" + reasonSuffix))
                .or(() -> find(PreferredCandidate::isNeutral, c -> true, "a neutral candidate" + reasonSuffix));
    }

    private Optional<Choice> find(Predicate<Candidate> rule, Predicate<Candidate> location, String reason) {
        return alternatives.stream().filter(rule.and(location)).findFirst().map(c -> new Choice(c, reason));
    }

    private static boolean isPreferred(Candidate candidate) {
        return candidate.promotionRule().isMustOrPrefer();
    }

    private static boolean isNeutral(Candidate candidate) {
        return candidate.promotionRule() == PromotionRule.NEUTRAL;
    }

    private static boolean isInLocation(ServerLocation location, Candidate candidate) {
        return candidate.member().location().hasSameDataCenterAndEnvironment(location);
    }

    record Choice(Candidate candidate, String reason) {}
}
