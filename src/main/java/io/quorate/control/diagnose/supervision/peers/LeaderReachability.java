package io.quorate.control.diagnose.supervision.peers;

import io.quorate.consensus.log.peer.PeerChannel;
import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Tracks the servers that the leader cannot reach. With shared probing such a server looks healthy, because another
 * node probes it, but a recovery runs on the leader and could not use it. Thread-safe.
 */
final class LeaderReachability {
    private static final String TOPIC = "unreached";
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final int MAX_SERVERS = 2_000;

    private final PeerChannel channel;
    private final LocalProbes probes;
    private volatile Set<InstanceKey> reportedByLeader = Set.of();

    LeaderReachability(PeerChannel channel, LocalProbes probes) {
        this.channel = channel;
        this.probes = probes;
    }

    void registerHandler() {
        channel.registerHandler(
                TOPIC,
                request -> CompletableFuture.completedFuture(PeerCodec.encode(
                        probes.failingServers().stream().limit(MAX_SERVERS).toList())));
    }

    /**
     * Asks the leader which servers it cannot reach. A leader of an older version does not answer, and is assumed to
     * reach all servers.
     */
    void fetch(String leader) {
        askFailingServers(channel, leader)
                .whenComplete((servers, failure) -> reportedByLeader = failure == null ? servers : Set.of());
    }

    static CompletionStage<Set<InstanceKey>> askFailingServers(PeerChannel channel, String node) {
        return channel.ask(node, TOPIC, new byte[0], TIMEOUT)
                .thenApply(reply -> new HashSet<>(List.of(PeerCodec.decode(reply, InstanceKey[].class))));
    }

    void clear() {
        reportedByLeader = Set.of();
    }

    Set<InstanceKey> unreachableServers(boolean isLeader) {
        return isLeader ? probes.unreachableServers() : reportedByLeader;
    }
}
