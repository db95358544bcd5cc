package io.quorate.consensus.log.peer;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.ActorContext;
import io.quorate.consensus.log.NodeClusterStatus;
import io.quorate.consensus.raft.actor.RaftNodeSettings;
import io.quorate.consensus.raft.actor.peer.AkkaMember;
import io.quorate.consensus.raft.actor.peer.PeerMessenger;
import io.quorate.model.nodes.PeerNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The channel of a Raft node. The voters and their addresses come from the Raft configuration, so they are known
 * without waiting for Akka's gossip. Akka Cluster adds each node's membership status, data-center role and
 * reachability.
 */
public final class RaftPeerChannel implements PeerChannel {

    private final Supplier<NodeClusterStatus> status;
    private final String self;
    private final PeerMessenger messenger;
    private final ActorSystem<?> system;

    /** Starts the receiving actor as a child of the guardian. */
    public RaftPeerChannel(
            ActorContext<?> guardian, Supplier<NodeClusterStatus> status, Supplier<PeerMessenger.Directory> directory) {
        this.status = status;
        this.self = status.get().self();
        this.system = guardian.getSystem();
        this.messenger = PeerMessenger.start(guardian, self, directory);
    }

    @Override
    public String self() {
        return self;
    }

    @Override
    public List<PeerNode> nodes() {
        NodeClusterStatus currentStatus = status.get();
        Map<String, AkkaMember> akkaMembers = AkkaMember.byAddress(system);
        long lastIndex = currentStatus.members().stream()
                .flatMap(member -> member.matchIndex().stream())
                .reduce(currentStatus.lastIndex(), Math::max);
        return currentStatus.members().stream()
                .map(member -> toPeerNode(member, Optional.ofNullable(akkaMembers.get(member.address())), lastIndex))
                .toList();
    }

    private PeerNode toPeerNode(
            NodeClusterStatus.MemberStatus member, Optional<AkkaMember> akkaMember, long lastIndex) {
        Map<String, String> labels = member.labels();
        return new PeerNode(
                member.id(),
                akkaMember
                        .flatMap(AkkaMember::dataCenter)
                        .or(() -> Optional.ofNullable(labels.get(RaftNodeSettings.DATA_CENTER))),
                member.voter(),
                member.active(),
                akkaMember.map(AkkaMember::status),
                akkaMember.flatMap(AkkaMember::reachable),
                member.matchIndex().map(matchIndex -> lastIndex - matchIndex));
    }

    @Override
    public CompletionStage<byte[]> ask(String node, String topic, byte[] request, Duration timeout) {
        return messenger.ask(node, topic, request, timeout);
    }

    @Override
    public void registerHandler(String topic, PeerChannel.Handler handler) {
        messenger.registerHandler(topic, handler::answer);
    }
}
