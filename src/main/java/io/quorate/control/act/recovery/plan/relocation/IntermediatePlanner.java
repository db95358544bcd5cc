package io.quorate.control.act.recovery.plan.relocation;

import io.quorate.control.act.recovery.plan.failover.FailoverRanking;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Moves the replicas of a dead intermediate source. The options are tried in this order, each for as many replicas as
 * possible:
 *
 * <ol>
 *   <li>Below a sibling of the dead server in the same data center, best first ({@link SiblingTargets}).
 *   <li>If several replicas remain, one replaces the dead server: it moves below a sibling in another data center or
 *       below the dead server's source, and the others move below it.
 *   <li>Below a sibling in another data center.
 *   <li>Below the dead server's source.
 * </ol>
 *
 * <p>Postponed replicas, such as those with a configured delay, move after all others.
 * {@link io.quorate.control.act.operations.plan.move.RelocateReplicas} decides whether a move is allowed and which
 * method it uses.
 */
public final class IntermediatePlanner implements RelocationPlanner {

    @Override
    public Optional<RelocationRound> next(
            RelocationState state, List<RelocationRound> previousRounds, List<InstanceKey> replicas) {
        RelocationAttempts attempts = new RelocationAttempts(state, previousRounds);
        SiblingTargets siblingTargets = SiblingTargets.of(state);
        return firstPossibleRound(
                        siblingTargets.local(),
                        sibling -> attempts.moveTo(
                                sibling,
                                replicas,
                                "a sibling of " + state.failed() + " in the same data center",
                                /* movesReplacement= */ false))
                .or(() -> moveReplacement(state, previousRounds, replicas, attempts, siblingTargets))
                .or(() -> moveToReplacement(state, previousRounds, replicas, attempts))
                .or(() -> tryRemoteSiblingsThenSource(
                        state,
                        siblingTargets,
                        target -> attempts.moveTo(
                                target, replicas, describeTarget(state, target), /* movesReplacement= */ false)));
    }

    /**
     * Picks the replica that will become the source of the dead server's other replicas, and moves it first. Tried at
     * most once per recovery.
     */
    private static Optional<RelocationRound> moveReplacement(
            RelocationState state,
            List<RelocationRound> previousRounds,
            List<InstanceKey> replicas,
            RelocationAttempts attempts,
            SiblingTargets siblingTargets) {
        if (replicas.size() < 2 || previousRounds.stream().anyMatch(RelocationRound::movesReplacement)) {
            return Optional.empty();
        }
        Optional<InstanceKey> replacement = FailoverRanking.of(state.policy())
                .withLastResort(state.lastResort())
                .rank(
                        state.topology(),
                        state.failed(),
                        state.policy().isExcludedFromPromotion().negate())
                .bestWithoutCatchUp()
                .map(Instance::key)
                .filter(replicas::contains);
        return replacement.flatMap(key -> tryRemoteSiblingsThenSource(
                state,
                siblingTargets,
                target -> attempts.moveTo(
                        target,
                        List.of(key),
                        describeTarget(state, target) + "; it replaces " + state.failed(),
                        /* movesReplacement= */ true)));
    }

    private static Optional<RelocationRound> moveToReplacement(
            RelocationState state,
            List<RelocationRound> previousRounds,
            List<InstanceKey> replicas,
            RelocationAttempts attempts) {
        return firstPossibleRound(
                previousRounds.stream()
                        .filter(RelocationRound::movesReplacement)
                        .flatMap(round -> round.replicas().stream())
                        .filter(replacement -> !replicas.contains(replacement)
                                && !state.skippedReplicas().contains(replacement))
                        .toList(),
                replacement -> attempts.moveTo(
                        replacement, replicas, "it has replaced their source", /* movesReplacement= */ false));
    }

    private static Optional<RelocationRound> tryRemoteSiblingsThenSource(
            RelocationState state,
            SiblingTargets siblingTargets,
            Function<InstanceKey, Optional<RelocationRound>> planMove) {
        return firstPossibleRound(siblingTargets.remote(), planMove)
                .or(() -> source(state).flatMap(planMove));
    }

    private static Optional<RelocationRound> firstPossibleRound(
            List<InstanceKey> targets, Function<InstanceKey, Optional<RelocationRound>> planMove) {
        return targets.stream()
                .flatMap(target -> planMove.apply(target).stream())
                .findFirst();
    }

    private static String describeTarget(RelocationState state, InstanceKey target) {
        return source(state).filter(target::equals).isPresent()
                ? "the source of " + state.failed()
                : "a sibling of " + state.failed() + " in another data center";
    }

    /** The dead server's source; empty if it is unknown or unreachable. */
    private static Optional<InstanceKey> source(RelocationState state) {
        return state.topology()
                .sourceOf(state.failed())
                .filter(Member::isLastCheckValid)
                .map(Member::key);
    }

    @Override
    public Map<InstanceKey, String> reasonsNotMoved(RelocationState state, List<RelocationRound> previousRounds) {
        SiblingTargets siblingTargets = SiblingTargets.of(state);
        List<InstanceKey> targets = new ArrayList<>(siblingTargets.local());
        targets.addAll(siblingTargets.remote());
        source(state).ifPresent(targets::add);
        return new RelocationAttempts(state, previousRounds)
                .reasonsNotMovable(
                        targets,
                        "the source of " + state.failed() + " is unreachable, and no sibling is eligible as a source"
                                + siblingTargets.describeIneligible());
    }

    @Override
    public List<InstanceKey> serversToProbe(RelocationState state) {
        List<InstanceKey> servers = new ArrayList<>(state.pendingReplicas());
        Optional<Member> source = state.topology().sourceOf(state.failed());
        source.ifPresent(member -> {
            servers.add(member.key());
            state.topology().replicasOf(member.key()).stream()
                    .filter(sibling -> !sibling.key().equals(state.failed()) && sibling.isLastCheckValid())
                    .forEach(sibling -> servers.add(sibling.key()));
        });
        return servers;
    }
}
