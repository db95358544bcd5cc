package io.quorate.control.act.recovery.plan.relocation;

import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses new sources, one round at a time, for replicas that have lost theirs. Pure: the same arguments give the same
 * result.
 */
public interface RelocationPlanner {

    /** The next round; empty if all replicas have moved, or nothing is left to try. */
    default Optional<RelocationRound> next(RelocationState state, List<RelocationRound> previousRounds) {
        return Stream.of(state.immediateReplicas(), state.postponedReplicas())
                .filter(replicas -> !replicas.isEmpty())
                .flatMap(replicas -> next(state, previousRounds, replicas).stream())
                .findFirst();
    }

    Optional<RelocationRound> next(
            RelocationState state, List<RelocationRound> previousRounds, List<InstanceKey> replicas);

    /** For each remaining replica, the reasons against each possible target. */
    Map<InstanceKey, String> reasonsNotMoved(RelocationState state, List<RelocationRound> previousRounds);

    /** The servers to probe before planning. */
    List<InstanceKey> serversToProbe(RelocationState state);
}
