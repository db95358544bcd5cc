package io.quorate.control.diagnose.supervision.peers;

import io.quorate.consensus.log.peer.PeerChannel;
import io.quorate.model.InstanceKey;
import io.quorate.model.nodes.PeerNode;
import io.quorate.model.nodes.Vote;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Finds out whether the other nodes reach a server that the leader cannot reach. Only the leader changes servers, so only another leader
 * could promote that server, repoint it, or give it replicas and clients. Any voter can become the leader, so all must agree. Each call checks
 * one server, so that a large outage causes few probes. Not for concurrent use.
 */
final class UnreachedServers {

    private static final CompletionStage<Boolean> NO = CompletableFuture.completedStage(false);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** A server that is in use must fail two checks this far apart, so that a restart causes no transfer. */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

    private final PeerChannel channel;
    private final Peers.Host host;
    private final LocalProbes probes;
    private int turn;
    private int lastingTurn;
    private Instant nextCheckAt = Instant.MIN;
    private Set<InstanceKey> failingAtLastCheck = Set.of();

    UnreachedServers(PeerChannel channel, Peers.Host host, LocalProbes probes) {
        this.channel = channel;
        this.host = host;
        this.probes = probes;
    }

    /** For a replica whose source has failed for all nodes. */
    CompletionStage<Boolean> isNeededNow(List<PeerNode> nodes) {
        List<Map.Entry<InstanceKey, InstanceKey>> failing =
                List.copyOf(probes.failingReplicas(/* isSourceFailing= */ true).entrySet());
        if (failing.isEmpty()) {
            return NO;
        }
        Map.Entry<InstanceKey, InstanceKey> link = failing.get(Math.floorMod(turn++, failing.size()));
        return allOtherVoters(nodes, voter -> votes(voter, link.getValue(), Vote.State.FAILED))
                .thenCombine(isReachedOnlyByOthers(link.getKey(), nodes), Boolean::logicalAnd);
    }

    /**
     * For a replica of a healthy source, or a source with a working replica. The other nodes must reach every server that the leader reaches, or the leadership would
     * circle among them.
     */
    CompletionStage<Boolean> isLastingOutageOfLeader(List<PeerNode> nodes, Instant now) {
        if (now.isBefore(nextCheckAt)) {
            return NO;
        }
        nextCheckAt = now.plus(CHECK_INTERVAL);
        Set<InstanceKey> failing = probes.failingServersInUse();
        List<InstanceKey> lasting =
                failing.stream().filter(failingAtLastCheck::contains).toList();
        failingAtLastCheck = failing;
        if (lasting.isEmpty() || host.hasRunningWork()) {
            return NO;
        }
        InstanceKey server = lasting.get(Math.floorMod(lastingTurn++, lasting.size()));
        return allOtherVoters(
                        nodes,
                        voter -> LeaderReachability.askFailingServers(channel, voter)
                                .thenApply(theirs -> !theirs.contains(server)
                                        && probes.failingServers().containsAll(theirs)))
                .thenCompose(areBetter -> areBetter ? isReachedOnlyByOthers(server, nodes) : NO);
    }

    private CompletionStage<Boolean> isReachedOnlyByOthers(InstanceKey server, List<PeerNode> nodes) {
        return allOtherVoters(nodes, voter -> votes(voter, server, Vote.State.REACHED))
                .thenCompose(isReached -> isReached
                        ? host.probeServer(server)
                                .thenApply(attempt -> Ballot.Answer.of(attempt).state() == Vote.State.FAILED)
                        : NO);
    }

    /** False without another voter, or if one does not answer. */
    private CompletionStage<Boolean> allOtherVoters(
            List<PeerNode> nodes, Function<String, CompletionStage<Boolean>> question) {
        return nodes.stream()
                .filter(node -> node.isVoter() && node.isActive() && !node.id().equals(channel.self()))
                .map(node -> question.apply(node.id()).exceptionally(_ -> false))
                .reduce((first, second) -> first.thenCombine(second, Boolean::logicalAnd))
                .orElse(NO);
    }

    private CompletionStage<Boolean> votes(String voter, InstanceKey server, Vote.State state) {
        return channel.ask(voter, Voting.TOPIC, PeerCodec.encode(server), TIMEOUT)
                .thenApply(reply -> PeerCodec.decode(reply, Ballot.Answer.class).state() == state);
    }
}
