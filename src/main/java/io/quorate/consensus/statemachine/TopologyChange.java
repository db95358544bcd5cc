package io.quorate.consensus.statemachine;

import io.quorate.model.TopologySnapshot;

/** Changes to the {@link TopologyHistory}. */
public sealed interface TopologyChange extends Change {

    /**
     * Records a topology snapshot. A large fleet is recorded in several parts, which are merged by their common
     * timestamp.
     */
    record RecordTopologies(TopologySnapshot snapshot) implements TopologyChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            return Transition.done(state.with(state.topologies().with(snapshot)));
        }
    }
}
