package io.quorate.consensus.raft.actor;

import io.quorate.consensus.raft.actor.transport.Payload;
import io.quorate.consensus.raft.actor.transport.PeerLink;
import io.quorate.consensus.raft.actor.transport.RaftTransport;
import io.quorate.consensus.raft.actor.transport.StaleMessageFilter;
import io.quorate.consensus.raft.actor.transport.WireMessage;
import io.quorate.consensus.raft.core.RaftState;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.Member;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.membership.RaftClusterId;
import io.quorate.consensus.raft.core.message.AppendRequest;
import io.quorate.consensus.raft.core.message.SnapshotChunk;
import io.quorate.consensus.raft.core.message.TimeoutNow;
import io.quorate.consensus.raft.core.message.VoteRequest;
import io.quorate.model.Verdict;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up the addresses of nodes and adds headers to outgoing messages. Accepts an incoming message only if it is
 * recent, comes from this Raft cluster and is addressed to this node. For the {@link RaftActor}'s thread only.
 */
final class PeerRouter {

    private static final Logger LOG = LoggerFactory.getLogger(PeerRouter.class);

    /** Limits the number of senders that are tracked, to bound memory use. No Raft cluster has this many members. */
    private static final int MAX_SENDERS = 1_000;

    /**
     * The most entries that a bootstrapping leader writes before it notices that it is isolated. A longer log means
     * that the cluster is established.
     */
    private static final int MAX_BOOTSTRAP_ENTRIES = 16;

    private record Sender(String address, Incarnation incarnation) {}

    private final RaftNodeSettings settings;
    private Incarnation incarnation;
    private final RaftTransport transport;
    private final long senderRunId;

    private Optional<Configuration> configuration = Optional.empty();
    private Optional<RaftClusterId> clusterId = Optional.empty();

    /** The cluster ID of a leader that sent entries to this node while {@link #isEstablished} was still false. */
    private Optional<RaftClusterId> leaderClusterId = Optional.empty();

    private boolean isEstablished;
    private final Map<NodeId, PeerLink> links = new HashMap<>();
    private final Map<NodeId, StaleMessageFilter> staleFilters = new HashMap<>();
    private final Map<NodeId, Sender> senders = new HashMap<>();
    private long sequence;
    private final Set<String> loggedSubjects = new HashSet<>();

    private final Function<Map<String, String>, Verdict> peerCheck;

    /** Whether the labels in each node's latest hello passed {@link #peerCheck}. */
    private final Map<NodeId, Boolean> checkedPeers = new HashMap<>();

    /** @param peerCheck {@link StateMachine#checkPeer} */
    PeerRouter(
            RaftNodeSettings settings,
            Incarnation incarnation,
            RaftTransport transport,
            long senderRunId,
            Function<Map<String, String>, Verdict> peerCheck) {
        this.peerCheck = peerCheck;
        this.settings = settings;
        this.incarnation = incarnation;
        this.transport = transport;
        this.senderRunId = senderRunId;
    }

    /**
     * Updates the membership, and determines whether the Raft cluster is established, that is, whether its bootstrap
     * was committed. After a restart the commit index may be 0, so the log is examined too: only an established cluster
     * writes a second configuration.
     *
     * <p>After recovery from a lost quorum, the log or its snapshot starts with the ID of the lost cluster. A node that
     * is still receiving that log therefore uses the cluster ID of the leader that sends it.
     */
    void update(RaftState state) {
        isEstablished = state.commitIndex() > 0
                || state.configurationIndex() > MembershipPlanner.BOOTSTRAP_INDEX
                || state.log().lastIndex() > MAX_BOOTSTRAP_ENTRIES;
        configuration = state.configurationIndex() > 0 ? state.configuration() : Optional.empty();
        clusterId = configuration.map(members -> leaderClusterId.orElse(members.clusterId()));
    }

    void setIncarnation(Incarnation newIncarnation) {
        incarnation = newIncarnation;
    }

    Optional<RaftClusterId> clusterId() {
        return clusterId;
    }

    /**
     * Sends a message to a node. Returns false if the node's address is unknown, if the node is not compatible, or if
     * flow control allows no further message to that node now.
     */
    boolean send(NodeId to, Payload payload, long nowNanos) {
        Optional<String> address = addressOf(to);
        if (address.isEmpty() || !isCompatible(to) || !link(to).tryAcquire(nowNanos)) {
            return false;
        }
        transport.send(address.get(), message(Optional.of(to), payload, nowNanos));
        return true;
    }

    /**
     * Sends a message to whichever node listens at the address. Used between nodes that do not know each other yet.
     * Bypasses flow control, so call it rarely.
     */
    void sendToAddress(String address, Payload payload, long nowNanos) {
        transport.send(address, message(Optional.empty(), payload, nowNanos));
    }

    private WireMessage message(Optional<NodeId> to, Payload payload, long nowNanos) {
        return new WireMessage(
                new WireMessage.Header(
                        isEstablished ? clusterId : Optional.empty(),
                        settings.node(),
                        incarnation,
                        settings.address(),
                        to,
                        senderRunId,
                        ++sequence,
                        nowNanos),
                payload);
    }

    /**
     * The address of a node, taken from the first of these that has one: the node's own messages, the Raft
     * configuration, the configured node list. The node's messages are ignored here if their incarnation (storage
     * identity) differs from the incarnation in the Raft configuration.
     */
    Optional<String> addressOf(NodeId node) {
        Optional<Member> member = configuration.flatMap(c -> c.member(node));
        Sender sender = senders.get(node);
        if (sender != null
                && member.flatMap(Member::incarnation)
                        .map(sender.incarnation()::equals)
                        .orElse(true)) {
            return Optional.of(sender.address());
        }
        return member.map(m -> m.labels().get(RaftNodeSettings.ADDRESS))
                .or(() -> settings.nodes().stream()
                        .filter(peer -> peer.id().equals(node))
                        .map(Peer::address)
                        .findFirst());
    }

    /** The known addresses of all other nodes. */
    Set<String> addresses() {
        Set<String> peerAddresses = new TreeSet<>();
        settings.nodes().forEach(peer -> peerAddresses.add(peer.address()));
        configuration.ifPresent(c -> c.members().forEach(m -> addressOf(m.id()).ifPresent(peerAddresses::add)));
        peerAddresses.remove(settings.address());
        return peerAddresses;
    }

    boolean accepts(WireMessage message, long nowNanos) {
        WireMessage.Header header = message.header();
        if (header.to().isPresent() && !header.to().get().equals(settings.node())) {
            logOnce(
                    "to " + header.from() + header.to(),
                    "{} at {} addresses this node as {}, but its ID is {}. Check RaftNodes and"
                            + " RaftAdvertise on both",
                    header.from(),
                    header.address(),
                    header.to().get(),
                    settings.node());
            return false;
        }
        if (header.from().equals(settings.node())) {
            logOnce(
                    "self " + header.address(),
                    "Another process uses the node ID {}, at {}. Each node needs a unique ID",
                    header.from(),
                    header.address());
            return false;
        }
        if (isFromAnotherCluster(header)) {
            logOnce(
                    "other cluster " + header.from(),
                    "Node {} at {} belongs to Raft cluster {}, but this node belongs to {}: its messages are refused."
                            + " Delete the Raft data of the node that is in the wrong cluster",
                    header.from(),
                    header.address(),
                    header.clusterId().get(),
                    clusterId.get());
            return false;
        }
        if (isUnauthorizedSender(header, message.payload())) {
            // A listed node has new storage or is making first contact. The leader will admit it, so this is not an
            // error.
            if (!isListed(header.from())) {
                logOnce(
                        "unknown node " + header.from(),
                        "Node {} at {} is unknown to this node, so its messages are rejected",
                        header.from(),
                        header.address());
            }
            return false;
        }
        if (!(message.payload() instanceof Payload.Hello) && !isCompatible(header.from())) {
            return false;
        }
        boolean isRecent = acceptIfRecent(header, nowNanos);
        if (isRecent && message.payload() instanceof Payload.Hello hello) {
            checkPeer(header, hello);
        }
        if (isRecent && !isEstablished && isReplication(message.payload())) {
            leaderClusterId = header.clusterId();
        }
        return isRecent;
    }

    private void checkPeer(WireMessage.Header header, Payload.Hello hello) {
        Verdict verdict = peerCheck.apply(hello.labels());
        checkedPeers.put(header.from(), verdict.isAllowed());
        if (verdict instanceof Verdict.Refused refused) {
            logOnce(
                    "incompatible " + header.from() + header.senderRunId(),
                    "Node {} at {} is refused: {}",
                    header.from(),
                    header.address(),
                    refused.reason());
        }
    }

    /**
     * Until a member has sent a hello, its recorded labels decide. They are out of date after an upgrade, and nearly
     * empty before the member's first start.
     */
    private boolean isCompatible(NodeId node) {
        Boolean hasPassed = checkedPeers.get(node);
        return hasPassed != null
                ? hasPassed
                : configuration
                        .flatMap(c -> c.member(node))
                        .map(member -> peerCheck.apply(member.labels()).isAllowed())
                        .orElse(true);
    }

    /** The incompatible nodes that are running, to judge by their hellos. */
    Set<NodeId> refusedPeers(long nowNanos) {
        Set<NodeId> refused = new TreeSet<>(checkedPeers.keySet());
        refused.removeIf(node -> isCompatible(node)
                || nowNanos - lastMessageAtNanos(node).orElseThrow() >= MembershipPlanner.HELLO_TTL_NANOS);
        return refused;
    }

    private static boolean isReplication(Payload payload) {
        return payload instanceof Payload.Protocol protocol
                && (protocol.message() instanceof AppendRequest || protocol.message() instanceof SnapshotChunk);
    }

    /**
     * Whether to reject a message because it comes from another Raft cluster. An established cluster rejects all such
     * messages, even from nodes in its own configuration, because the other log may have different entries at the same
     * index and term.
     *
     * <p>The exception is a node that bootstrapped a cluster but was partitioned before it could replicate the first
     * entry. That node accepts the cluster that the other nodes bootstrapped, provided that its own configuration lists
     * the sender with the same incarnation or with none. At most one of these bootstraps can have been committed,
     * because all used the same list of voters. Until its cluster is established, a node sends no cluster ID.
     */
    private boolean isFromAnotherCluster(WireMessage.Header header) {
        return clusterId.isPresent()
                && header.clusterId().isPresent()
                && !clusterId.equals(header.clusterId())
                && (isEstablished || !mayBeMember(header));
    }

    private boolean mayBeMember(WireMessage.Header header) {
        return configuration
                .flatMap(c -> c.member(header.from()))
                .filter(member ->
                        member.incarnation().map(header.incarnation()::equals).orElse(true))
                .isPresent();
    }

    private boolean isMember(WireMessage.Header header) {
        return configuration
                .flatMap(c -> c.member(header.from()))
                .filter(member -> member.hasIdentity(header.from(), header.incarnation()))
                .isPresent();
    }

    /**
     * Whether to reject a message that carries no cluster ID. Hellos are always accepted. Any other message is rejected
     * in two cases:
     *
     * <ul>
     *   <li>The sender is in neither the Raft configuration nor the configured node list.
     *   <li>The sender tries to lead an established cluster without being an admitted member.
     * </ul>
     */
    private boolean isUnauthorizedSender(WireMessage.Header header, Payload payload) {
        if (header.clusterId().isPresent() || payload instanceof Payload.Hello) {
            return false;
        }
        return !isListed(header.from()) || (isEstablished && isLeadershipMessage(payload) && !isMember(header));
    }

    private boolean isListed(NodeId node) {
        return configuration.flatMap(c -> c.member(node)).isPresent()
                || settings.nodes().stream().anyMatch(peer -> peer.id().equals(node));
    }

    private static boolean isLeadershipMessage(Payload payload) {
        return payload instanceof Payload.Protocol protocol
                && (isReplication(payload)
                        || protocol.message() instanceof VoteRequest
                        || protocol.message() instanceof TimeoutNow);
    }

    private boolean acceptIfRecent(WireMessage.Header header, long nowNanos) {
        if (senders.size() >= MAX_SENDERS && !senders.containsKey(header.from())) {
            return false;
        }
        boolean isRecent = staleFilters
                .computeIfAbsent(
                        header.from(),
                        _ -> new StaleMessageFilter(settings.raft().electionTimeout()))
                .accept(header, nowNanos);
        if (isRecent) {
            senders.put(header.from(), new Sender(header.address(), header.incarnation()));
            link(header.from()).onMessageReceived(nowNanos);
        }
        return isRecent;
    }

    boolean isReachable(NodeId node, long nowNanos) {
        PeerLink link = links.get(node);
        return link != null && link.isActive(nowNanos);
    }

    /** The time of the node's last message; empty if there was none since this node started. */
    OptionalLong lastMessageAtNanos(NodeId node) {
        PeerLink link = links.get(node);
        return link == null ? OptionalLong.empty() : link.lastMessageAtNanos();
    }

    private PeerLink link(NodeId node) {
        return Objects.requireNonNull(links.computeIfAbsent(
                node,
                _ -> new PeerLink(
                        settings.raft().electionTimeout().toNanos(),
                        settings.raft().heartbeat().toNanos())));
    }

    /** Logs an error once per subject. */
    void logOnce(String subject, String text, Object... arguments) {
        if (loggedSubjects.size() < MAX_SENDERS && loggedSubjects.add(subject)) {
            LOG.error(text, arguments);
        }
    }
}
