package io.quorate.control.act.recovery.plan.relocation;

import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses new sources, one round at a time, for replicas that have lost theirs. Pure: the same arguments give the same
 * result.
 */
public interface RelocationPlanner {

    /** The next round; empty if all replicas have moved, or nothing is left to try. */
    Optional<RelocationRound> next(RelocationState state, List<RelocationRound> previousRounds);

    /** For each remaining replica, the reasons against each possible target. */
    Map<InstanceKey, String> reasonsNotMoved(RelocationState state, List<RelocationRound> previousRounds);

    /** The servers to probe before planning. */
    List<InstanceKey> serversToProbe(RelocationState state);
}
