package io.quorate.supervision.peers;

import io.quorate.log.peer.PeerChannel;
import io.quorate.model.nodes.PeerNode;
import io.quorate.model.nodes.ProbePlan;
import io.quorate.model.nodes.Tally;
import java.time.Duration;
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
     * What a node says about itself. The last three fields matter only in the leader's status.
     *
     * @param failsMost whether it has been unable to reach more than half of all servers for a while
     */
    record Status(
            boolean sharesProbes,
            int assigned,
            boolean failsMost,
            Set<String> votedCodes,
            ProbePlan plan,
            List<Tally> tallies) {}

    private final PeerChannel channel;
    private final Map<String, Status> latest = new ConcurrentHashMap<>();
    private final Set<String> outstanding = ConcurrentHashMap.newKeySet();

    NodeStatuses(PeerChannel channel) {
        this.channel = channel;
    }

    void refresh(List<PeerNode> nodes, Status own) {
        List<String> others = nodes.stream()
                .filter(node -> !node.isLegacy())
                .map(PeerNode::id)
                .filter(id -> !id.equals(channel.self()))
                .toList();
        latest.keySet().removeIf(id -> !id.equals(channel.self()) && !others.contains(id));
        latest.put(channel.self(), own);
        others.forEach(this::request);
    }

    private void request(String node) {
        if (!outstanding.add(node)) {
            return;
        }
        channel.ask(node, TOPIC, new byte[0], TIMEOUT)
                .thenApply(reply -> PeerCodec.decode(reply, Status.class))
                .whenComplete((status, failure) -> {
                    if (failure == null) {
                        latest.put(node, status);
                    } else {
                        latest.remove(node);
                    }
                    outstanding.remove(node);
                });
    }

    Optional<Status> of(String node) {
        return Optional.ofNullable(latest.get(node));
    }

    /**
     * The nodes that fail to reach most servers although a majority of the voters does reach them. Without that majority the
     * servers may really be down, and discarding votes would block their recovery.
     */
    Set<String> impaired(List<PeerNode> nodes) {
        List<PeerNode> voters = nodes.stream().filter(PeerNode::isVoter).toList();
        long healthy = voters.stream()
                .flatMap(node -> of(node.id()).stream())
                .filter(status -> !status.failsMost())
                .count();
        if (healthy <= voters.size() / 2) {
            return Set.of();
        }
        return nodes.stream()
                .map(PeerNode::id)
                .filter(id -> of(id).filter(Status::failsMost).isPresent())
                .collect(Collectors.toSet());
    }
}
