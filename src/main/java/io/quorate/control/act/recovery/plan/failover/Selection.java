package io.quorate.control.act.recovery.plan.failover;

import io.quorate.control.act.recovery.plan.CandidateVerdict;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.SemiSync;
import io.quorate.model.ServerLocation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** Selects the successor among the eligible candidates. */
final class Selection {

    private final PrimaryFailure failure;
    private final CandidateSet candidateSet;
    private final Eligibility eligibility;
    private final RecoveryPolicy policy;
    private final List<Candidate> ranked;
    private final Map<InstanceKey, CatchUp> catchUps = new HashMap<>();

    Selection(PrimaryFailure failure, CandidateSet candidateSet, Eligibility eligibility, RecoveryPolicy policy) {
        this.failure = failure;
        this.candidateSet = candidateSet;
        this.eligibility = eligibility;
        this.policy = policy;
        this.ranked = CandidateOrder.sort(candidateSet, failure);
        ranked.forEach(c -> catchUps.put(c.key(), CatchUp.of(c, candidateSet, policy)));
    }

    /** The successor, why it was chosen, and how it gets the transactions that it lacks. */
    record Winner(Candidate candidate, String reason, CatchUp catchUp) {}

    List<Candidate> eligible() {
        return ranked.stream().filter(eligibility::mayBePromoted).toList();
    }

    /** All candidates, ordered by their drawbacks, so that ineligible ones come last. The winner need not be first. */
    List<Candidate> ranked() {
        return ranked.stream()
                .sorted(Comparator.comparingInt(eligibility::penalty))
                .toList();
    }

    /** Selects the successor. At least one candidate must be eligible. */
    Winner winner() {
        return winnerAmong(eligible());
    }

    /**
     * The candidate that would be chosen if no replica could catch up from another. At least one candidate must be
     * eligible.
     */
    Candidate mostAdvanced() {
        return winnerAmong(withMinimum(eligible(), candidateSet::missingAmount)).candidate();
    }

    /** Minimizes lost transactions first, then drawbacks, and only then applies preferences. */
    private Winner winnerAmong(List<Candidate> candidates) {
        List<Candidate> mostComplete = withMinimum(candidates, c -> catchUp(c).unobtainableAmount());
        // A promotion deletes the relay logs, from which an operator could still save the transactions.
        mostComplete = withMinimum(mostComplete, c -> catchUp(c).missesStoppedRelayLogsOf(c) ? 1 : 0);
        List<Candidate> bestCandidates = withMinimum(mostComplete, eligibility::penalty);
        Candidate topRanked = bestCandidates.get(0);
        if (failure.designatedSuccessor().isPresent()) {
            return winner(
                    topRanked,
                    failure.isDesignatedByCoPrimaryRule() ? "it is the other co-primary" : "an operator requested it");
        }
        List<Candidate> alternatives = bestCandidates.stream()
                .filter(c -> canReplaceTopRanked(c, topRanked))
                .toList();
        Optional<PreferredCandidate.Choice> preferred =
                new PreferredCandidate(topRanked, failedLocation(), alternatives).choose();
        return preferred
                .map(choice -> winner(choice.candidate(), choice.reason()))
                .orElseGet(() -> winner(
                        topRanked,
                        withMinimum(candidates, candidateSet::missingAmount).contains(topRanked)
                                ? "it is the most advanced replica that may be promoted"
                                : "it ranks first among the replicas that can catch up"));
    }

    private Winner winner(Candidate candidate, String reason) {
        return new Winner(candidate, reason, catchUp(candidate));
    }

    private static List<Candidate> withMinimum(List<Candidate> candidates, ToLongFunction<Candidate> measure) {
        long minimum = candidates.stream().mapToLong(measure).min().orElseThrow();
        return candidates.stream()
                .filter(c -> measure.applyAsLong(c) == minimum)
                .toList();
    }

    private boolean canReplaceTopRanked(Candidate alternative, Candidate topRanked) {
        return (alternative.gtidPositioning().isPresent()
                        || alternative.binlogCoordinatesSource().isPresent())
                && policy.compatibility().canReplicateFrom(alternative.instance(), topRanked.instance())
                && policy.compatibility().canReplicateFrom(topRanked.instance(), alternative.instance());
    }

    private CatchUp catchUp(Candidate candidate) {
        return catchUps.getOrDefault(candidate.key(), CatchUp.NONE);
    }

    private ServerLocation failedLocation() {
        return failure.failedMember().location();
    }

    /** The replicas that hold transactions which the winner cannot get. */
    List<Candidate> replicasAhead(Winner winner) {
        CatchUp catchUp = winner.catchUp();
        return ranked.stream()
                .filter(other -> catchUp.missesStoppedRelayLogsOf(other)
                        || (catchUp.unobtainableAmount() > 0
                                && other.isProgressFreeOfErrantGtids()
                                && !catchUp.covers(other)))
                .toList();
    }

    /** One sentence for each replica that holds transactions which the winner cannot get. */
    Map<InstanceKey, String> lossByReplica(Winner winner) {
        Map<InstanceKey, String> losses = new LinkedHashMap<>();
        replicasAhead(winner).forEach(replica -> losses.put(replica.key(), describeLoss(replica, winner)));
        return losses;
    }

    /** Whether acknowledgements from these replicas are enough for a semi-sync commit. */
    boolean canAcknowledgeCommit(List<Candidate> replicas) {
        SemiSync primarySemiSync =
                failure.failedMember().instance().map(Instance::semiSync).orElse(SemiSync.NONE);
        long semiSyncReplicaCount = replicas.stream()
                .filter(replica -> replica.instance().semiSync().mayAcknowledge())
                .count();
        return primarySemiSync.sourceEnabled()
                && semiSyncReplicaCount >= Math.max(1, primarySemiSync.waitForReplicas());
    }

    /**
     * Describes the transactions that remain only on the given replica, and lists them so that an operator can rescue
     * them.
     */
    private String describeLoss(Candidate replicaAhead, Winner winner) {
        Optional<ReplicationProgress> replicaProgress = replicaAhead.storedProgress();
        Optional<ReplicationProgress> successorProgress = winner.catchUp().reachedProgress();
        long amount = replicaProgress
                .flatMap(p -> successorProgress.map(p::amountBeyond))
                .orElse(0L);
        String transactionList =
                amount == 0 ? "" : ": " + replicaProgress.orElseThrow().describeBeyond(successorProgress.orElseThrow());
        String consequence = replicaAhead.key().equals(winner.candidate().key())
                ? "cannot be applied, and its promotion deletes its relay logs"
                : "cannot be copied from it and will stay only there";
        return candidateSet.describeAmount(amount) + " that " + replicaAhead.key() + " received " + consequence
                + transactionList;
    }

    /** One verdict per candidate, the winner first. */
    List<CandidateVerdict> verdicts(Winner winner) {
        List<CandidateVerdict> verdicts = new ArrayList<>();
        verdicts.add(new CandidateVerdict(
                winner.candidate().key(),
                true,
                eligibility.drawbacks(winner.candidate().key()),
                reasonsFor(winner)));
        for (Candidate other : ranked) {
            if (!other.key().equals(winner.candidate().key())) {

                verdicts.add(new CandidateVerdict(
                        other.key(), false, eligibility.drawbacks(other.key()), reasonsAgainst(other, winner)));
            }
        }
        return verdicts;
    }

    private List<String> reasonsFor(Winner winner) {
        List<String> reasons = new ArrayList<>();
        reasons.add(winner.reason());
        long missingAmount = candidateSet.missingAmount(winner.candidate());
        if (!winner.catchUp().donors().isEmpty()) {
            List<String> donors = winner.catchUp().donors().stream()
                    .map(d -> d.key().toString())
                    .toList();
            reasons.add("it first gets " + candidateSet.describeAmount(missingAmount) + " from "
                    + String.join(", then ", donors));
        }
        winner.catchUp().donors().stream()
                .filter(Candidate::hasErrantTransactions)
                .forEach(donor -> reasons.add("this also copies the errant transactions of " + donor.key() + ": "
                        + donor.errant().orElseThrow().toLine()));
        eligibility.reasonsAgainst(winner.candidate().key()).forEach(r -> reasons.add("although " + r));
        return reasons;
    }

    private List<String> reasonsAgainst(Candidate other, Winner winner) {
        List<String> objections = eligibility.reasonsAgainst(other.key());
        if (!objections.isEmpty()) {
            return objections;
        }
        if (catchUp(other).unobtainableAmount() > winner.catchUp().unobtainableAmount()) {
            return List.of("promoting it would leave "
                    + candidateSet.describeAmount(catchUp(other).unobtainableAmount()) + " behind");
        }
        if (catchUp(other).missesStoppedRelayLogsOf(other)) {
            return List.of("promoting it would delete relay logs that it can no longer apply");
        }
        String winnerName = winner.candidate().key().toString();
        long amountBehind = candidateSet.missingAmount(other) - candidateSet.missingAmount(winner.candidate());
        return List.of(
                amountBehind > 0
                        ? "it has received " + candidateSet.describeAmount(amountBehind) + " fewer than " + winnerName
                        : winnerName + " ranks higher: " + winner.reason());
    }
}
