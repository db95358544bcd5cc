package io.quorate.recovery.plan.relocation;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.recovery.plan.FailoverRanking;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Where the replicas of a dead intermediate source go. In this order, each place taking whom it can:
 *
 * <ol>
 *   <li>below a sibling of the dead server in its data center, the one best suited first ({@link Siblings});
 *   <li>where there are several replicas and no such sibling, one of them takes the dead server's place: it goes below a
 *       sibling elsewhere or below the dead server's own source, and the others go below it;
 *   <li>below a sibling in another data center;
 *   <li>below the dead server's own source.
 * </ol>
 *
 * <p>Replicas delayed on purpose follow when all others have had their turn. Which method moves a replica, and whether it
 * may be moved there at all, is decided by {@link io.quorate.operations.plan.move.RelocateReplicas}.
 */
public final class IntermediatePlanner implements RelocationPlanner {

    @Override
    public Optional<Round> next(Stranded left, List<Round> before) {
        return next(left, before, left.prompt()).or(() -> next(left, before, left.postponed()));
    }

    private static Optional<Round> next(Stranded left, List<Round> before, List<InstanceKey> who) {
        if (who.isEmpty()) {
            return Optional.empty();
        }
        Attempts attempts = new Attempts(left, before);
        Siblings siblings = Siblings.of(left);
        return first(
                        siblings.near(),
                        sibling -> attempts.below(
                                sibling, who, "a sibling of " + left.failed() + " in the same data center", false))
                .or(() -> head(left, before, who, attempts, siblings))
                .or(() -> belowHead(left, before, who, attempts))
                .or(() ->
                        elsewhere(left, siblings, target -> attempts.below(target, who, nature(left, target), false)));
    }

    /** One of them takes the place of the dead server; nobody does if that was tried. */
    private static Optional<Round> head(
            Stranded left, List<Round> before, List<InstanceKey> who, Attempts attempts, Siblings siblings) {
        if (who.size() < 2 || before.stream().anyMatch(Round::isOfHead)) {
            return Optional.empty();
        }
        Optional<InstanceKey> head = FailoverRanking.of(left.policy())
                .with(left.lastResort())
                .rank(left.topology(), left.failed(), left.policy().mayNotLead().negate())
                .bestWithoutCatchUp()
                .map(Instance::key)
                .filter(who::contains);
        return head.flatMap(key -> elsewhere(
                left,
                siblings,
                target -> attempts.below(
                        target, List.of(key), nature(left, target) + "; it replaces " + left.failed(), true)));
    }

    private static Optional<Round> belowHead(
            Stranded left, List<Round> before, List<InstanceKey> who, Attempts attempts) {
        return first(
                before.stream()
                        .filter(Round::isOfHead)
                        .flatMap(round -> round.who().stream())
                        .filter(head -> !who.contains(head) && !left.givenUp().contains(head))
                        .toList(),
                head -> attempts.below(head, who, "it has replaced their source", false));
    }

    private static Optional<Round> elsewhere(
            Stranded left, Siblings siblings, Function<InstanceKey, Optional<Round>> attempt) {
        return first(siblings.far(), attempt).or(() -> source(left).flatMap(attempt));
    }

    private static Optional<Round> first(List<InstanceKey> targets, Function<InstanceKey, Optional<Round>> attempt) {
        return targets.stream()
                .flatMap(target -> attempt.apply(target).stream())
                .findFirst();
    }

    private static String nature(Stranded left, InstanceKey target) {
        return source(left).filter(target::equals).isPresent()
                ? "the source of " + left.failed()
                : "a sibling of " + left.failed() + " in another data center";
    }

    /** The dead server's own source; empty when it is not known, or does not answer. */
    private static Optional<InstanceKey> source(Stranded left) {
        return left.topology()
                .sourceOf(left.failed())
                .filter(Member::isLastCheckValid)
                .map(Member::key);
    }

    @Override
    public Map<InstanceKey, String> reasons(Stranded left, List<Round> before) {
        Siblings siblings = Siblings.of(left);
        List<InstanceKey> targets = new ArrayList<>(siblings.near());
        targets.addAll(siblings.far());
        source(left).ifPresent(targets::add);
        return new Attempts(left, before)
                .reasons(
                        targets,
                        "the source of " + left.failed() + " is unreachable, and no sibling is eligible as a source"
                                + siblings.unfitInWords());
    }

    @Override
    public List<InstanceKey> concerned(Stranded left) {
        List<InstanceKey> all = new ArrayList<>(left.waiting());
        Optional<Member> source = left.topology().sourceOf(left.failed());
        source.ifPresent(member -> {
            all.add(member.key());
            left.topology().replicasOf(member.key()).stream()
                    .filter(sibling -> !sibling.key().equals(left.failed()) && sibling.isLastCheckValid())
                    .forEach(sibling -> all.add(sibling.key()));
        });
        return all;
    }
}
