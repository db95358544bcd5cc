package io.quorate.control.diagnose.supervision.peers;

import io.quorate.consensus.log.peer.PeerChannel;
import io.quorate.model.InstanceKey;
import io.quorate.model.nodes.PeerNode;
import io.quorate.model.nodes.Vote;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Finds out whether the other nodes reach a replica of a failed source that the leader cannot reach. A recovery runs on the leader, so
 * only another leader could promote that replica, repoint it or copy its transactions. Not for concurrent use.
 */
final class UnreachedReplicas {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final PeerChannel channel;
    private final Peers.Host host;
    private final LocalProbes probes;
    private int turn;

    UnreachedReplicas(PeerChannel channel, Peers.Host host, LocalProbes probes) {
        this.channel = channel;
        this.host = host;
        this.probes = probes;
    }

    /** Checks one replica per call, so that a large outage causes few probes. Any voter can become the leader, so all must agree. */
    CompletionStage<Boolean> isNextReachedByOthers(List<PeerNode> nodes) {
        List<Map.Entry<InstanceKey, InstanceKey>> failing =
                List.copyOf(probes.failingReplicasOfFailingSources().entrySet());
        List<String> voters = nodes.stream()
                .filter(node -> node.isVoter() && node.isActive() && !node.id().equals(channel.self()))
                .map(PeerNode::id)
                .toList();
        if (failing.isEmpty() || voters.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        Map.Entry<InstanceKey, InstanceKey> link = failing.get(Math.floorMod(turn++, failing.size()));
        CompletionStage<Boolean> result = CompletableFuture.completedFuture(true);
        for (String voter : voters) {
            result = result.thenCombine(votes(voter, link.getKey(), Vote.State.REACHED), Boolean::logicalAnd)
                    .thenCombine(votes(voter, link.getValue(), Vote.State.FAILED), Boolean::logicalAnd);
        }
        return result.thenCompose(isReached -> isReached
                ? host.probeServer(link.getKey())
                        .thenApply(attempt -> Ballot.Answer.of(attempt).state() == Vote.State.FAILED)
                : CompletableFuture.completedFuture(false));
    }

    private CompletionStage<Boolean> votes(String voter, InstanceKey server, Vote.State state) {
        return channel.ask(voter, Voting.TOPIC, PeerCodec.encode(server), TIMEOUT)
                .thenApply(reply -> PeerCodec.decode(reply, Ballot.Answer.class).state() == state)
                .exceptionally(_ -> false);
    }
}
