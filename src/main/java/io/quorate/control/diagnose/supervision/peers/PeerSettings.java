package io.quorate.control.diagnose.supervision.peers;

import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.control.diagnose.analysis.Handling;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * How this node cooperates with the other nodes.
 *
 * @param codesRequiringVote the analysis codes whose recovery needs a vote; empty when the leader decides alone
 * @param voteTimeout how long a vote may stay undecided before it raises an alarm
 * @param nodesPerSource with shared probing, how many nodes regularly probe each server that has replicas
 * @param nodesPerReplica with shared probing, how many nodes regularly probe each server that has no replicas
 * @param fallbackDataCenters maps a data center to its fallbacks, in order of preference. If a data center has no
 *     available node, the nodes of a fallback probe its servers
 */
public record PeerSettings(
        Set<String> codesRequiringVote,
        Duration voteTimeout,
        Duration pingTimeout,
        boolean sharesProbes,
        int nodesPerSource,
        int nodesPerReplica,
        Map<String, List<String>> fallbackDataCenters) {

    /** The analysis codes that can be put to a vote: those whose recovery replaces an unreachable server. */
    public static Set<String> votableCodes() {
        return Arrays.stream(DiagnosisCode.values())
                .filter(code -> code.handling() == Handling.RECOVER_IF_CONFIRMED)
                .map(DiagnosisCode::apiName)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    boolean isVotingEnabled() {
        return !codesRequiringVote.isEmpty();
    }

    /**
     * How long a node's vote stays valid after it was requested. Allows for two pings, because the node may have to
     * finish a running ping before it starts the requested ping.
     */
    Duration voteLifetime() {
        return Duration.ofSeconds(2).plus(pingTimeout.multipliedBy(2));
    }
}
