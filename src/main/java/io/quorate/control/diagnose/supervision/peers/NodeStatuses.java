package io.quorate.control.diagnose.supervision.peers;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.quorate.consensus.log.peer.PeerChannel;
import io.quorate.model.nodes.PeerNode;
import io.quorate.model.nodes.ProbePlan;
import io.quorate.model.nodes.Tally;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** The latest status of each node that answers, including this one. Thread-safe. */
final class NodeStatuses {

    static final String TOPIC = "status";

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /**
     * What a node reports about itself. {@code codesRequiringVote}, {@code plan} and {@code tallies} are ignored unless
     * the node is the leader.
     *
     * @param assignedServerCount the number of servers that the node probes regularly
     * @param cannotReachMostServers whether the node has been unable to reach more than half of all servers for a while
     */
    record Status(
            boolean sharesProbes,
            @JsonProperty("assigned") int assignedServerCount,
            @JsonProperty("failsMost") boolean cannotReachMostServers,
            @JsonProperty("votedCodes") Set<String> codesRequiringVote,
            ProbePlan plan,
            List<Tally> tallies) {}

    /** The status with the node's clock readings as additional fields, which older versions neither send nor read. */
    private record Reply(
            @JsonUnwrapped Status status, @JsonUnwrapped PeerClocks.Reading clocks) {}

    private final PeerChannel channel;
    private final PeerClocks clocks;
    private final InstantSource clock;
    private final Map<String, Status> latestStatuses = new ConcurrentHashMap<>();
    private final Set<String> nodesAwaitingReply = ConcurrentHashMap.newKeySet();

    NodeStatuses(PeerChannel channel, PeerClocks clocks, InstantSource clock) {
        this.channel = channel;
        this.clocks = clocks;
        this.clock = clock;
    }

    byte[] encodeReply(Status ownStatus) {
        return PeerCodec.encode(new Reply(ownStatus, clocks.readOwnClocks()));
    }

    void refresh(List<PeerNode> nodes, Status ownStatus) {
        List<String> otherNodes = nodes.stream()
                .map(PeerNode::id)
                .filter(id -> !id.equals(channel.self()))
                .toList();
        latestStatuses.keySet().removeIf(id -> !id.equals(channel.self()) && !otherNodes.contains(id));
        latestStatuses.put(channel.self(), ownStatus);
        clocks.retain(otherNodes);
        otherNodes.forEach(this::request);
    }

    private void request(String node) {
        if (!nodesAwaitingReply.add(node)) {
            return;
        }
        Instant requestedAt = clock.instant();
        channel.ask(node, TOPIC, new byte[0], TIMEOUT)
                .thenApply(reply -> {
                    readClocks(node, reply, requestedAt);
                    return PeerCodec.decode(reply, Status.class);
                })
                .whenComplete((status, failure) -> {
                    if (failure == null) {
                        latestStatuses.put(node, status);
                    } else {
                        latestStatuses.remove(node);
                        clocks.forget(node);
                    }
                    nodesAwaitingReply.remove(node);
                });
    }

    private void readClocks(String node, byte[] reply, Instant requestedAt) {
        try {
            clocks.record(node, PeerCodec.decode(reply, PeerClocks.Reading.class), requestedAt);
        } catch (UncheckedIOException olderVersion) {
            clocks.forget(node);
        }
    }

    Optional<Status> of(String node) {
        return Optional.ofNullable(latestStatuses.get(node));
    }

    /**
     * The nodes that fail to reach most servers although a majority of the voters does reach them. Their votes that a
     * server has failed are discarded. If no majority reaches most servers, the result is empty, because the servers
     * may really be down and discarding votes would block their recovery.
     */
    Set<String> impairedNodes(List<PeerNode> nodes) {
        List<PeerNode> voters = nodes.stream().filter(PeerNode::isVoter).toList();
        long healthyVoterCount = voters.stream()
                .flatMap(node -> of(node.id()).stream())
                .filter(status -> !status.cannotReachMostServers())
                .count();
        if (healthyVoterCount <= voters.size() / 2) {
            return Set.of();
        }
        return nodes.stream()
                .map(PeerNode::id)
                .filter(id -> of(id).filter(Status::cannotReachMostServers).isPresent())
                .collect(Collectors.toSet());
    }
}
