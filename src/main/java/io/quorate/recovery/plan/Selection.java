package io.quorate.recovery.plan;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Place;
import io.quorate.model.SemiSync;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** Who of those that may be promoted is. */
final class Selection {

    private final PrimaryFailure failure;
    private final Contenders contenders;
    private final Judgement judgement;
    private final RecoveryPolicy policy;
    private final List<Contender> ranked;
    private final Map<InstanceKey, CatchUp> catchUps = new HashMap<>();

    Selection(PrimaryFailure failure, Contenders contenders, Judgement judgement, RecoveryPolicy policy) {
        this.failure = failure;
        this.contenders = contenders;
        this.judgement = judgement;
        this.policy = policy;
        this.ranked = FirstChoice.sort(contenders, failure);
        ranked.forEach(c -> catchUps.put(c.key(), CatchUp.of(c, contenders, policy)));
    }

    /** Who is promoted, what speaks for it, and how it gets what it lacks. */
    record Winner(Contender contender, String reason, CatchUp catchUp) {}

    /** Those that may be promoted. */
    List<Contender> eligible() {
        return ranked.stream().filter(judgement::mayBePromoted).toList();
    }

    /** All contenders, without regard to the winner; barred ones last. */
    List<Contender> ranked() {
        return ranked.stream()
                .sorted(Comparator.comparingInt(judgement::penalty))
                .toList();
    }

    /** At least one contender must be eligible. */
    Winner winner() {
        return winnerAmong(eligible());
    }

    /** The winner if no replica can catch up from another. At least one contender must be eligible. */
    Contender mostAdvanced() {
        return winnerAmong(withLeast(eligible(), contenders::missing)).contender();
    }

    /** Losing nothing comes before drawbacks, and these before every preference. */
    private Winner winnerAmong(List<Contender> candidates) {
        List<Contender> pool = withLeast(withLeast(candidates, c -> catchUp(c).unobtainable()), judgement::penalty);
        Contender first = pool.get(0);
        if (failure.designated().isPresent()) {
            return winner(first, failure.isWantedByRule() ? "it is the other co-primary" : "an operator requested it");
        }
        List<Contender> takers =
                pool.stream().filter(c -> canTakeOver(c, first)).toList();
        Optional<BetterPlaced.Choice> better = new BetterPlaced(first, failedPlace(), takers).choose();
        return better.map(choice -> winner(choice.contender(), choice.reason()))
                .orElseGet(() -> winner(
                        first,
                        withLeast(candidates, contenders::missing).contains(first)
                                ? "it is the most advanced replica that may be promoted"
                                : "it ranks first among the replicas that can catch up"));
    }

    private Winner winner(Contender contender, String reason) {
        return new Winner(contender, reason, catchUp(contender));
    }

    private static List<Contender> withLeast(List<Contender> candidates, ToLongFunction<Contender> measure) {
        long least = candidates.stream().mapToLong(measure).min().orElseThrow();
        return candidates.stream().filter(c -> measure.applyAsLong(c) == least).toList();
    }

    private boolean canTakeOver(Contender taker, Contender first) {
        return (taker.positioning().isPresent() || taker.log().isPresent())
                && policy.compatibility().canReplicateFrom(taker.instance(), first.instance())
                && policy.compatibility().canReplicateFrom(first.instance(), taker.instance());
    }

    private CatchUp catchUp(Contender contender) {
        return catchUps.getOrDefault(contender.key(), CatchUp.NONE);
    }

    private Place failedPlace() {
        return failure.failedMember().place();
    }

    /** The replicas that hold transactions which the winner cannot get. */
    List<Contender> holders(Winner winner) {
        return winner.catchUp().unobtainable() == 0
                ? List.of()
                : ranked.stream()
                        .filter(other ->
                                other.isProgressClean() && !winner.catchUp().covers(other))
                        .toList();
    }

    /** What stays behind, a sentence for each replica that holds something; empty when nothing does. */
    List<String> lossNotes(Winner winner) {
        return holders(winner).stream()
                .map(holder -> lossNote(holder, winner.catchUp()))
                .toList();
    }

    /** Whether these replicas alone can give all the semi-sync acknowledgements that a commit needs. */
    boolean canAcknowledge(List<Contender> replicas) {
        SemiSync source =
                failure.failedMember().instance().map(Instance::semiSync).orElse(SemiSync.NONE);
        long acknowledging = replicas.stream()
                .filter(replica -> replica.instance().semiSync().replicaEnabled())
                .count();
        return source.sourceEnabled() && acknowledging >= Math.max(1, source.waitForReplicas());
    }

    /** With the transactions by name: whoever wants to save them must know which. */
    private String lossNote(Contender holder, CatchUp catchUp) {
        Optional<Reach> held = holder.progress();
        Optional<Reach> reached = catchUp.reached();
        long amount = held.flatMap(p -> reached.map(p::beyond)).orElse(0L);
        String names = amount == 0 ? "" : ": " + held.orElseThrow().named(reached.orElseThrow());
        return contenders.words(amount) + " that " + holder.key()
                + " received cannot be copied from it and will stay only there" + names;
    }

    /** For each contender, the winner first. */
    List<CandidateVerdict> verdicts(Winner winner) {
        List<CandidateVerdict> verdicts = new ArrayList<>();
        verdicts.add(new CandidateVerdict(
                winner.contender().key(),
                true,
                judgement.drawbacks(winner.contender().key()),
                praise(winner)));
        for (Contender other : ranked) {
            if (!other.key().equals(winner.contender().key())) {

                verdicts.add(new CandidateVerdict(
                        other.key(), false, judgement.drawbacks(other.key()), against(other, winner)));
            }
        }
        return verdicts;
    }

    private List<String> praise(Winner winner) {
        List<String> reasons = new ArrayList<>();
        reasons.add(winner.reason());
        long missing = contenders.missing(winner.contender());
        if (!winner.catchUp().donors().isEmpty()) {
            List<String> donors = winner.catchUp().donors().stream()
                    .map(d -> d.key().toString())
                    .toList();
            reasons.add("it first gets " + contenders.words(missing) + " from " + String.join(", then ", donors));
        }
        winner.catchUp().donors().stream()
                .filter(Contender::hasErrant)
                .forEach(donor -> reasons.add("this also copies the errant transactions of " + donor.key() + ": "
                        + donor.errant().orElseThrow().toLine()));
        judgement.reasonsAgainst(winner.contender().key()).forEach(r -> reasons.add("although " + r));
        return reasons;
    }

    private List<String> against(Contender other, Winner winner) {
        List<String> objections = judgement.reasonsAgainst(other.key());
        if (!objections.isEmpty()) {
            return objections;
        }
        if (catchUp(other).unobtainable() > winner.catchUp().unobtainable()) {
            return List.of("promoting it would leave "
                    + contenders.words(catchUp(other).unobtainable()) + " behind");
        }
        String name = winner.contender().key().toString();
        long gap = contenders.missing(other) - contenders.missing(winner.contender());
        return List.of(
                gap > 0
                        ? "it has received " + contenders.words(gap) + " fewer than " + name
                        : name + " ranks higher: " + winner.reason());
    }
}
