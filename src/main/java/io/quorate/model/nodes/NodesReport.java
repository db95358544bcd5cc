package io.quorate.model.nodes;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ProbeFailure;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One node's view of how the nodes vote on failures and share the probing of servers.
 *
 * @param codesRequiringVote the analysis codes whose recovery needs a vote; empty when the leader decides alone
 * @param serverCount the number of known servers
 * @param tallies the current tally of each vote in progress on the leader
 * @param refutedVoteCount how many votes refuted a failure while this process was the leader
 * @param overdueVoteCount how many votes timed out while this process was the leader
 * @param isOverloaded whether this node is behind with its probes
 * @param unreachableFromLeader with shared probing, the servers that the leader failed to reach at its last attempt
 */
public record NodesReport(
        String localNodeId,
        Optional<String> leader,
        Set<String> codesRequiringVote,
        boolean sharesProbes,
        int serverCount,
        List<Entry> nodes,
        List<Tally> tallies,
        long refutedVoteCount,
        long overdueVoteCount,
        boolean isOverloaded,
        Set<InstanceKey> unreachableFromLeader) {

    /** For a node that monitors no servers. */
    public static final NodesReport NONE =
            new NodesReport("", Optional.empty(), Set.of(), false, 0, List.of(), List.of(), 0, 0, false, Set.of());

    /**
     * The status of one node.
     *
     * @param probedServerCount the number of servers assigned to the node; empty if the node does not answer
     * @param isImpaired whether the node cannot reach most servers while a majority of the nodes can
     * @param clockSkew how far the node's wall clock is ahead of the local node's; empty if unknown
     * @param hasNodeClockMismatch whether the node's {@link io.quorate.model.NodeClock} differs widely from the local
     *     node's
     */
    public record Entry(
            PeerNode node,
            Optional<Integer> probedServerCount,
            boolean isImpaired,
            Optional<Duration> clockSkew,
            boolean hasNodeClockMismatch) {

        /** Well above the error with which clock skew is measured. */
        private static final Duration SKEW_WARNING_THRESHOLD = Duration.ofSeconds(5);

        /** Whether the node's wall clock differs from the local node's enough to cause a warning. */
        public boolean isSkewed() {
            return clockSkew
                    .filter(skew -> skew.abs().compareTo(SKEW_WARNING_THRESHOLD) >= 0)
                    .isPresent();
        }

        public boolean canVote() {
            return node.isVoter() && probedServerCount.isPresent() && !isImpaired;
        }
    }

    public NodesReport {
        codesRequiringVote = Set.copyOf(codesRequiringVote);
        nodes = List.copyOf(nodes);
        tallies = List.copyOf(tallies);
        unreachableFromLeader = Collections.unmodifiableSet(new HashSet<>(unreachableFromLeader));
    }

    /**
     * Returns the topology as a recovery on the leader would find it: a replica that the leader cannot reach is marked
     * unreachable, even if other nodes reach it.
     */
    public Topology fromLeaderPerspective(Topology topology, Instant now) {
        if (topology.members().stream().noneMatch(this::isReplicaReachedOnlyByOtherNodes)) {
            return topology;
        }
        ProbeFailure failure = new ProbeFailure(
                ProbeFailure.Kind.TIMEOUT, "the leader cannot reach the server, though other nodes can", false);
        return Topology.of(
                topology.name(),
                topology.members().stream()
                        .map(member -> isReplicaReachedOnlyByOtherNodes(member)
                                ? member.observation().failed(failure, now, now)
                                : member.observation())
                        .toList(),
                key -> topology.member(key).orElseThrow().annotations());
    }

    private boolean isReplicaReachedOnlyByOtherNodes(Member member) {
        return member.isLastCheckValid() && member.depth() > 0 && unreachableFromLeader.contains(member.key());
    }

    public Optional<Tally> tally(InstanceKey server) {
        return tallies.stream().filter(tally -> tally.server().equals(server)).findFirst();
    }

    /**
     * Returns a warning for each condition that delays failure detection or weakens voting, and for clocks that differ
     * between nodes.
     */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (isOverloaded) {
            warnings.add("Node " + localNodeId
                    + " is overloaded: probes start late, so server data may be stale. The delay does not count as a server failure."
                    + " Add CPU, or raise InstancePollSeconds or DiscoveryMaxConcurrency.");
        }
        for (Entry entry : nodes) {
            if (entry.isImpaired()) {
                warnings.add("Node " + entry.node().id()
                        + " cannot reach most servers, so it cannot confirm failures. Check its network and load.");
            }
            if (entry.isSkewed()) {
                warnings.add("The wall clock of node " + entry.node().id() + " is "
                        + (entry.clockSkew().orElseThrow().isNegative() ? "behind" : "ahead of") + " that of node "
                        + localNodeId
                        + ", so they show different times. Check the time synchronization of both hosts.");
            }
            if (entry.hasNodeClockMismatch()) {
                warnings.add("Nodes " + entry.node().id() + " and " + localNodeId
                        + " have internal clocks that differ widely, so they disagree on when downtimes and recovery blocks end."
                        + " If this warning persists, synchronize the clocks and restart the nodes.");
            }
        }
        return warnings;
    }
}
