package io.quorate.control.act.recovery.plan.relocation;

import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.recovery.plan.LastResort;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topologies;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Simulates the rounds of a relocation on a topology in text form. Each move succeeds unless the test lists it as
 * failing.
 */
final class RelocationSimulator {

    private final RelocationPlanner planner;
    private final List<String> output = new ArrayList<>();
    private final List<RelocationRound> rounds = new ArrayList<>();
    private final Set<String> failingMoves;
    private RelocationState state;

    private RelocationSimulator(RelocationPlanner planner, RelocationState state, Set<String> failingMoves) {
        this.planner = planner;
        this.state = state;
        this.failingMoves = failingMoves;
    }

    /** Returns one line for each round and one for each replica that could not be moved. */
    static String simulate(RelocationPlanner planner, String failedServer, String topologyText) {
        return simulate(
                planner, failedServer, topologyText, OperationPolicy.DEFAULTS, RecoveryPolicy.LostServers.DEFAULT);
    }

    /** @param failingMoves the moves that fail, each in the form {@code "db4 below db3"} */
    static String simulate(
            RelocationPlanner planner, String failedServer, String topologyText, String... failingMoves) {
        return new RelocationSimulator(
                        planner,
                        initialState(
                                failedServer,
                                topologyText,
                                OperationPolicy.DEFAULTS,
                                RecoveryPolicy.LostServers.DEFAULT),
                        Set.of(failingMoves))
                .run();
    }

    static String simulate(
            RelocationPlanner planner,
            String failedServer,
            String topologyText,
            OperationPolicy policy,
            RecoveryPolicy.LostServers lostServers) {
        return new RelocationSimulator(planner, initialState(failedServer, topologyText, policy, lostServers), Set.of())
                .run();
    }

    static RelocationState initialState(
            String failedServer, String topologyText, OperationPolicy policy, RecoveryPolicy.LostServers lostServers) {
        return new RelocationState(
                Topologies.parse(topologyText),
                Topologies.key(failedServer),
                Set.of(),
                policy,
                lostServers,
                LastResort.DEFAULT,
                Topologies.NOW);
    }

    private String run() {
        Optional<RelocationRound> nextRound = planner.next(state, rounds);
        while (nextRound.isPresent()) {
            applyRound(nextRound.get());
            nextRound = planner.next(state, rounds);
        }
        planner.reasonsNotMoved(state, rounds)
                .forEach((key, reason) -> output.add(key.host() + " stays" + (reason.isEmpty() ? "" : ": " + reason)));
        return String.join("\n", output).replace(":3306", "") + "\n";
    }

    private void applyRound(RelocationRound round) {
        rounds.add(round);
        output.add(round.describe());
        List<InstanceKey> movedReplicas = round.replicas().stream()
                .filter(key -> !failingMoves.contains(
                        key.host() + " below " + round.target().host()))
                .toList();
        state = state.withMovedReplicas(movedReplicas, round.target());
    }
}
