package io.quorate.model.nodes;

import java.util.Optional;

/**
 * One node of the service, as the local node knows it.
 *
 * @param isVoter false for a Raft learner
 * @param isActive whether the leader has heard from the node recently
 * @param membership its Akka Cluster status in lower case; empty when it is not a member
 * @param reachable according to Akka Cluster's failure detector; empty when unknown
 * @param logLag the number of Raft log entries that the node lacks
 */
public record PeerNode(
        String id,
        Optional<String> dataCenter,
        boolean isVoter,
        boolean isActive,
        Optional<String> membership,
        Optional<Boolean> reachable,
        Optional<Long> logLag) {

    /** Creates a voting node that is not a member of an Akka cluster. */
    public static PeerNode voter(String id, Optional<String> dataCenter, boolean isActive) {
        return new PeerNode(id, dataCenter, true, isActive, Optional.empty(), Optional.empty(), Optional.empty());
    }
}
