package io.quorate.model.nodes;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ProbeFailure;
import io.quorate.model.Topology;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * How the nodes currently cooperate, as one node knows it.
 *
 * @param votedCodes the analysis codes whose recovery needs a vote; empty when the leader decides alone
 * @param servers the number of known servers
 * @param tallies the leader's current votes
 * @param refuted the votes that were refuted while this process led
 * @param overdue the votes that timed out while this process led
 * @param isOverloaded whether this node is behind with its probes
 * @param unreached with shared probing, the servers that the leader failed to reach at its last attempt
 */
public record NodesReport(
        String self,
        Optional<String> leader,
        Set<String> votedCodes,
        boolean sharesProbes,
        int servers,
        List<Entry> nodes,
        List<Tally> tallies,
        long refuted,
        long overdue,
        boolean isOverloaded,
        Set<InstanceKey> unreached) {

    /** For a node that monitors no servers. */
    public static final NodesReport NONE =
            new NodesReport("", Optional.empty(), Set.of(), false, 0, List.of(), List.of(), 0, 0, false, Set.of());

    /**
     * One node.
     *
     * @param probedServers the number of servers assigned to the node; empty when it does not answer
     * @param isImpaired whether it cannot reach most servers while a majority of the nodes can
     */
    public record Entry(PeerNode node, Optional<Integer> probedServers, boolean isImpaired) {

        public boolean canVote() {
            return node.isVoter() && probedServers.isPresent() && !isImpaired;
        }
    }

    public NodesReport {
        votedCodes = Set.copyOf(votedCodes);
        nodes = List.copyOf(nodes);
        tallies = List.copyOf(tallies);
        unreached = Collections.unmodifiableSet(new HashSet<>(unreached));
    }

    /** The topology as a recovery would find it: a replica that only other nodes reach is unreachable. */
    public Topology asReachedByLeader(Topology shown, Instant now) {
        if (shown.members().stream().noneMatch(this::isReachedOnlyByOthers)) {
            return shown;
        }
        ProbeFailure failure = new ProbeFailure(
                ProbeFailure.Kind.TIMEOUT, "the leader cannot reach the server, though other nodes can", false);
        return Topology.of(
                shown.name(),
                shown.members().stream()
                        .map(member -> isReachedOnlyByOthers(member)
                                ? member.observation().failed(failure, now, now)
                                : member.observation())
                        .toList(),
                key -> shown.member(key).orElseThrow().annotations());
    }

    private boolean isReachedOnlyByOthers(Member member) {
        return member.isLastCheckValid() && member.depth() > 0 && unreached.contains(member.key());
    }

    public Optional<Tally> tally(InstanceKey server) {
        return tallies.stream().filter(tally -> tally.server().equals(server)).findFirst();
    }

    /** Conditions that delay detection or reduce the protection by votes. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (isOverloaded) {
            warnings.add("Node " + self
                    + " is overloaded: probes start late, so server data may be stale. The delay does not count as a server failure."
                    + " Add CPU, or raise InstancePollSeconds or DiscoveryMaxConcurrency.");
        }
        for (Entry entry : nodes) {
            if (entry.node().isLegacy() && entry.node().isVoter() && !votedCodes.isEmpty()) {
                warnings.add(
                        "Node " + entry.node().id()
                                + " runs a version that cannot vote on failures. Until it is upgraded, the other nodes decide without it.");
            }
            if (entry.isImpaired()) {
                warnings.add("Node " + entry.node().id()
                        + " cannot reach most servers, so it cannot confirm failures. Check its network and load.");
            }
        }
        return warnings;
    }
}
