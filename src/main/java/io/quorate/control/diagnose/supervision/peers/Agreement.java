package io.quorate.control.diagnose.supervision.peers;

import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.nodes.Tally;
import java.util.Optional;
import java.util.Set;

/** A supervisor's access to votes on failures. Thread-safe; no method blocks. */
public interface Agreement {

    /** No votes: the leader decides alone. */
    Agreement NONE = new Agreement() {
        @Override
        public Set<String> codesRequiringVote() {
            return Set.of();
        }

        @Override
        public Optional<Tally> openVote(Observation failedObservation, Runnable onChange) {
            return Optional.empty();
        }

        @Override
        public void closeVote(InstanceKey server) {}
    };

    /** The analysis codes whose recovery needs a confirmed vote. */
    Set<String> codesRequiringVote();

    /**
     * Opens a vote on a server that this node cannot reach, unless a vote is already open, and returns the current
     * tally.
     *
     * @param onChange called on any thread when a node's vote changes
     * @return empty if votes are off or this node is not the leader
     */
    Optional<Tally> openVote(Observation failedObservation, Runnable onChange);

    void closeVote(InstanceKey server);
}
