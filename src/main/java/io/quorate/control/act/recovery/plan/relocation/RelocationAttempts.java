package io.quorate.control.act.recovery.plan.relocation;

import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.move.RelocateReplicas;
import io.quorate.model.InstanceKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Plans moves of replicas, skipping those that earlier rounds have tried. */
final class RelocationAttempts {

    private final RelocationState state;
    private final List<RelocationRound> previousRounds;

    RelocationAttempts(RelocationState state, List<RelocationRound> previousRounds) {
        this.state = state;
        this.previousRounds = previousRounds;
    }

    /**
     * Moves as many of the replicas as possible below the target. Empty if none can be moved there, or all were tried.
     */
    Optional<RelocationRound> moveTo(
            InstanceKey target, List<InstanceKey> replicas, String explanation, boolean movesReplacement) {
        List<InstanceKey> untriedReplicas =
                replicas.stream().filter(key -> !wasTried(key, target)).toList();
        if (untriedReplicas.isEmpty()) {
            return Optional.empty();
        }
        return plan(target, untriedReplicas)
                .fold(
                        readyPlan -> Optional.of(readyPlan)
                                .filter(nonEmptyPlan -> !nonEmptyPlan.plan().isEmpty())
                                .map(nonEmptyPlan -> new RelocationRound(
                                        target,
                                        List.copyOf(nonEmptyPlan
                                                .prediction()
                                                .sources()
                                                .keySet()),
                                        explanation,
                                        movesReplacement,
                                        nonEmptyPlan.plan().withoutSettleTimes())),
                        refusal -> Optional.empty());
    }

    private boolean wasTried(InstanceKey replica, InstanceKey target) {
        return previousRounds.stream()
                .anyMatch(round ->
                        round.target().equals(target) && round.replicas().contains(replica));
    }

    /** Why the replica cannot be moved below the target; empty if it can, or if that was tried. */
    Optional<String> reasonNotMovable(InstanceKey target, InstanceKey replica) {
        if (wasTried(replica, target)) {
            return Optional.empty();
        }
        return plan(target, List.of(replica))
                .fold(
                        readyPlan -> Optional.ofNullable(
                                readyPlan.prediction().skipped().get(replica)),
                        refusal -> Optional.of(extractReason(replica, refusal.message())));
    }

    /** Removes the replica's name, which the bulk operation puts before each reason. */
    private static String extractReason(InstanceKey replica, String sentence) {
        String prefix = replica + ": ";
        int prefixIndex = sentence.indexOf(prefix);
        return prefixIndex < 0 ? sentence : sentence.substring(prefixIndex + prefix.length());
    }

    private PlanningResult plan(InstanceKey target, List<InstanceKey> replicas) {
        return new RelocateReplicas(state.failed(), target, exactPattern(replicas)).plan(state.planContext());
    }

    private static String exactPattern(List<InstanceKey> keys) {
        return keys.stream().map(key -> Pattern.quote(key.toString())).collect(Collectors.joining("|", "^(?:", ")$"));
    }

    /** For each remaining replica, why it cannot be moved to any of the targets. */
    Map<InstanceKey, String> reasonsNotMovable(List<InstanceKey> targets, String noTargetReason) {
        Map<InstanceKey, String> reasonsByReplica = new TreeMap<>();
        for (InstanceKey replica : state.pendingReplicas()) {
            List<String> objections = new ArrayList<>();
            targets.forEach(target -> reasonNotMovable(target, replica)
                    .ifPresent(explanation -> objections.add("cannot move below " + target + ": " + explanation)));
            reasonsByReplica.put(replica, targets.isEmpty() ? noTargetReason : String.join("; ", objections));
        }
        state.unreachableReplicas().forEach(key -> reasonsByReplica.put(key, "it is unreachable"));
        return reasonsByReplica;
    }
}
