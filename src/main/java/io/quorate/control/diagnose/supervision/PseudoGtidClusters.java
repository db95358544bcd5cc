package io.quorate.control.diagnose.supervision;

import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.model.Observation;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;

/** The clusters in which a leader has recently injected Pseudo-GTID entries. */
final class PseudoGtidClusters {

    private PseudoGtidClusters() {}

    static boolean contains(ReplicatedState state, String clusterName) {
        return state.registrations().pseudoGtidInjections().containsKey(clusterName);
    }

    /** Whether both states list the same clusters. */
    static boolean areSame(ReplicatedState before, ReplicatedState after) {
        SortedMap<String, Instant> oldInjections = before.registrations().pseudoGtidInjections();
        SortedMap<String, Instant> newInjections = after.registrations().pseudoGtidInjections();
        return oldInjections.equals(newInjections) || oldInjections.keySet().equals(newInjections.keySet());
    }

    /** The observations, each marked as supporting Pseudo-GTID. */
    static List<Observation> withPseudoGtid(Collection<Observation> observations) {
        return observations.stream()
                .map(observation -> observation
                        .instance()
                        .map(instance -> observation.withInstance(instance.withPseudoGtid(true)))
                        .orElse(observation))
                .toList();
    }
}
