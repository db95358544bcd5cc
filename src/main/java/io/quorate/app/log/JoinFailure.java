package io.quorate.app.log;

import io.quorate.app.settings.RaftSettingsMapper;
import io.quorate.config.Configuration;
import io.quorate.consensus.raft.actor.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Builds the error message of a node that failed to join a Raft cluster: the nodes it tried, and what to check. */
public final class JoinFailure {

    private JoinFailure() {}

    /**
     * @param selfId this node's ID
     * @param joiner empty if {@code RaftJoin} is not set
     */
    public static String message(
            Configuration configuration, String selfId, Duration timeout, Optional<Joiner> joiner) {
        String prefix = "found no leader within " + timeout.toSeconds() + " s (RaftJoinTimeoutSeconds); this node is "
                + selfId + ". ";
        List<String> otherNodes = RaftSettingsMapper.settings(configuration).nodes().stream()
                .filter(peer -> !peer.id().text().equals(selfId))
                .map(Peer::toString)
                .toList();
        String configuredNodesText =
                otherNodes.isEmpty() ? "" : "It tried to contact " + String.join(", ", otherNodes) + " (RaftNodes). ";
        String joinAttempts = joiner.map(activeJoiner -> activeJoiner.lastResponses().stream()
                        .collect(Collectors.joining(", ", "It sent join requests to these nodes (RaftJoin): ", ". ")))
                .orElse("");
        return prefix + configuredNodesText + joinAttempts
                + "Check that those nodes are running and can reach this node at "
                + RaftSettingsMapper.advertisedAddress(configuration) + "." + remedy(joiner);
    }

    private static String remedy(Optional<Joiner> joiner) {
        return joiner.isPresent()
                ? " List the HTTP addresses of Raft cluster members in RaftJoin, or add this node from a"
                        + " member: quorate raft add"
                : "";
    }
}
