package io.quorate.model.nodes;

import java.util.Optional;

/**
 * One node of the service, as the local node knows it.
 *
 * @param isVoter false for a Raft learner
 * @param isActive whether the leader has heard from the node recently
 * @param isLegacy whether the node runs a version without votes and shared probing
 * @param membership its Akka Cluster status in lower case; empty when it is not a member
 * @param reachable according to Akka Cluster's failure detector; empty when unknown
 * @param logLag the number of log entries that it lacks
 */
public record PeerNode(
        String id,
        Optional<String> dataCenter,
        boolean isVoter,
        boolean isActive,
        boolean isLegacy,
        Optional<String> membership,
        Optional<Boolean> reachable,
        Optional<Long> logLag) {

    /** A voter outside any Akka cluster. */
    public static PeerNode voter(String id, Optional<String> dataCenter, boolean isActive) {
        return new PeerNode(
                id, dataCenter, true, isActive, false, Optional.empty(), Optional.empty(), Optional.empty());
    }
}
