package io.quorate.consensus.raft.actor;

import io.quorate.consensus.raft.actor.transport.Payload;
import io.quorate.consensus.raft.actor.transport.WireMessage;
import io.quorate.consensus.raft.core.PeerStatus;
import io.quorate.consensus.raft.core.RaftState;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.Member;
import io.quorate.consensus.raft.core.membership.MembershipChange;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.membership.RaftClusterId;
import io.quorate.consensus.raft.core.membership.Suffrage;
import io.quorate.consensus.raft.core.message.LogReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides whether this node may bootstrap the Raft cluster, and which membership change a leader should make next. The
 * decisions use the hello messages that nodes send each other periodically. A hello gives the sender's incarnation
 * (storage identity), configured node list and labels. The caller passes in the time. Not thread-safe.
 */
final class MembershipPlanner {

    /** The log index of a Raft cluster's first configuration. */
    static final long BOOTSTRAP_INDEX = 1;

    static final long HELLO_TTL_NANOS = Duration.ofSeconds(12).toNanos();

    /**
     * If two incarnations of one node both send a hello within this time, two processes are running with the same node
     * ID.
     */
    private static final long DUPLICATE_WINDOW_NANOS = Duration.ofSeconds(3).toNanos();

    private record LastHello(
            NodeId node,
            Incarnation incarnation,
            Payload.Hello hello,
            long receivedAt,
            Optional<Incarnation> previousIncarnation,
            long previousReceivedAt) {

        boolean isDuplicateProcess(long now) {
            return previousIncarnation.isPresent() && now - previousReceivedAt < DUPLICATE_WINDOW_NANOS;
        }
    }

    private final RaftNodeSettings settings;
    private Incarnation incarnation;
    private final List<String> configuredNodes;
    private final Map<NodeId, LastHello> lastHellos = new HashMap<>();

    /**
     * Configured nodes that reported belonging to an existing Raft cluster. They stay in this set when they become
     * unreachable, because that cluster still exists.
     */
    private final Set<NodeId> knownClusterMembers = new TreeSet<>();

    MembershipPlanner(RaftNodeSettings settings, Incarnation incarnation) {
        this.settings = settings;
        this.incarnation = incarnation;
        this.configuredNodes =
                settings.nodes().stream().map(Peer::toString).sorted().toList();
    }

    /** Whether the member is this node in its current incarnation. */
    boolean isSelf(Member member) {
        return member.hasIdentity(settings.node(), incarnation);
    }

    Payload.Hello hello(boolean wantsAnswer, boolean isMember, LogReport log) {
        return new Payload.Hello(wantsAnswer, isMember, configuredNodes, settings.labels(), Optional.of(log));
    }

    void setIncarnation(Incarnation newIncarnation) {
        incarnation = newIncarnation;
    }

    void onHello(WireMessage.Header header, Payload.Hello hello, long now) {
        lastHellos.values().removeIf(lastHello -> now - lastHello.receivedAt() >= HELLO_TTL_NANOS);
        Optional<LastHello> previousHello = Optional.ofNullable(lastHellos.get(header.from()));
        Optional<LastHello> helloFromOtherIncarnation =
                previousHello.filter(peerHello -> !peerHello.incarnation().equals(header.incarnation()));
        lastHellos.put(
                header.from(),
                new LastHello(
                        header.from(),
                        header.incarnation(),
                        hello,
                        now,
                        helloFromOtherIncarnation
                                .map(LastHello::incarnation)
                                .or(() -> previousHello.flatMap(LastHello::previousIncarnation)),
                        helloFromOtherIncarnation
                                .map(LastHello::receivedAt)
                                .or(() -> previousHello.map(LastHello::previousReceivedAt))
                                .orElse(0L)));
        if (!hello.member()) {
            knownClusterMembers.remove(header.from());
        } else if (header.clusterId().isPresent() && isConfiguredNode(header.from())) {
            knownClusterMembers.add(header.from());
        }
    }

    /**
     * Whether a configured node belongs to an existing Raft cluster. If so, a node with an empty log must not help to
     * bootstrap a second cluster.
     */
    boolean knowsExistingCluster() {
        return !knownClusterMembers.isEmpty();
    }

    private Stream<LastHello> recentHellos(long now) {
        return lastHellos.values().stream().filter(lastHello -> now - lastHello.receivedAt() < HELLO_TTL_NANOS);
    }

    // ---- bootstrap ----

    /** Explains why this node, whose log is empty, cannot bootstrap the Raft cluster yet; empty if it can. */
    Optional<String> reasonCannotBootstrap(long now) {
        if (settings.waitToJoin()) {
            return Optional.of("this node is waiting to be added to a Raft cluster");
        }
        if (settings.isStandalone()) {
            return Optional.empty();
        }
        Optional<LastHello> helloFromMember = recentHellos(now)
                .filter(peerHello -> peerHello.hello().member())
                .findFirst();
        if (helloFromMember.isPresent()) {
            return Optional.of("node " + helloFromMember.get().node()
                    + " already belongs to a Raft cluster, which must add this node");
        }
        if (knowsExistingCluster()) {
            return Optional.of("node " + knownClusterMembers.iterator().next()
                    + " already belongs to a Raft cluster, which must add this node, but is now"
                    + " unreachable. If that cluster is permanently lost, restart this node");
        }
        Optional<LastHello> helloWithDifferentList = recentHellosFromConfiguredNodes(now)
                .filter(peerHello -> !peerHello.hello().nodes().equals(configuredNodes))
                .findFirst();
        if (helloWithDifferentList.isPresent()) {
            return Optional.of("RaftNodes differs between nodes: this node has " + configuredNodes + ", but node "
                    + helloWithDifferentList.get().node() + " has "
                    + helloWithDifferentList.get().hello().nodes());
        }
        long agreeingNodes = 1 + recentHellosFromConfiguredNodes(now).count();
        int majority = settings.nodes().size() / 2 + 1;
        return agreeingNodes >= majority
                ? Optional.empty()
                : Optional.of(
                        "only " + agreeingNodes + " of " + settings.nodes().size() + " nodes can be reached; "
                                + majority + " are needed to bootstrap the Raft cluster");
    }

    private Stream<LastHello> recentHellosFromConfiguredNodes(long now) {
        return recentHellos(now)
                .filter(peerHello -> !peerHello.node().equals(settings.node()))
                .filter(peerHello -> isConfiguredNode(peerHello.node()));
    }

    private boolean isConfiguredNode(NodeId node) {
        return settings.nodes().stream().anyMatch(peer -> peer.id().equals(node));
    }

    /**
     * The first configuration, in which all configured nodes are voters. It records the incarnation of this node and of
     * each node that sent a recent hello. The incarnations of the other nodes are recorded when they first make
     * contact.
     */
    Configuration initialConfiguration(RaftClusterId clusterId, long now) {
        List<Member> members = new ArrayList<>();
        for (Peer peer : settings.nodes()) {
            if (!peer.id().equals(settings.node())) {
                Optional<LastHello> lastHello = recentHellos(now)
                        .filter(peerHello -> peerHello.node().equals(peer.id()))
                        .findFirst();
                TreeMap<String, String> labels = new TreeMap<>(Map.of(RaftNodeSettings.ADDRESS, peer.address()));
                lastHello.ifPresent(peerHello -> labels.putAll(peerHello.hello().labels()));
                members.add(new Member(peer.id(), lastHello.map(LastHello::incarnation), Suffrage.VOTER, 0, labels));
            }
        }
        members.add(new Member(settings.node(), Optional.of(incarnation), Suffrage.VOTER, 0, settings.labels()));
        return new Configuration(clusterId, members);
    }

    // ---- membership changes on the leader ----

    /**
     * The membership change that the leader should make next.
     *
     * @param appliedNodeList the configured node list that was last applied to the membership
     */
    Optional<MembershipChange> nextChange(RaftState state, Optional<String> appliedNodeList, long now) {
        Configuration configuration = state.configuration().orElseThrow();
        if (state.configurationIndex() == BOOTSTRAP_INDEX && hasAllIncarnations(configuration)) {
            return Optional.of(bootstrapConfirmation());
        }
        for (Member member : configuration.members()) {
            Optional<MembershipChange> change = ownLabelChange(member)
                    .or(() -> recentHellos(now)
                            .filter(peerHello -> peerHello.node().equals(member.id()))
                            .findFirst()
                            .flatMap(lastHello -> changeForMember(configuration, state, member, lastHello, now)));
            if (change.isPresent()) {
                return change;
            }
        }
        return nextPromotion(configuration, state)
                .or(() -> shouldApplyNodeList(configuration, appliedNodeList, now)
                        ? nextAddition(configuration, now).or(() -> nextRemoval(configuration, state, now))
                        : Optional.empty());
    }

    /**
     * Whether the configuration records the incarnation of every member. If one is missing, recording it must be the
     * next change, because the cluster may need that node's vote to commit anything else.
     */
    private static boolean hasAllIncarnations(Configuration configuration) {
        return configuration.members().stream()
                .allMatch(member -> member.incarnation().isPresent());
    }

    /**
     * A change that writes a second configuration, even if it equals the first, to record that the bootstrap was
     * committed. Without a second configuration, a restarted node could not tell an established cluster from a
     * bootstrap that failed.
     */
    private MembershipChange bootstrapConfirmation() {
        return new MembershipChange.Relabel(settings.node(), settings.labels());
    }

    private Optional<MembershipChange> ownLabelChange(Member member) {
        return member.id().equals(settings.node()) && !member.labels().equals(settings.labels())
                ? Optional.of(new MembershipChange.Relabel(member.id(), settings.labels()))
                : Optional.empty();
    }

    private Optional<MembershipChange> changeForMember(
            Configuration configuration, RaftState state, Member member, LastHello lastHello, long now) {
        if (member.incarnation().isEmpty()) {
            return Optional.of(new MembershipChange.BindIncarnation(member.id(), lastHello.incarnation()));
        }
        if (!member.hasIdentity(lastHello.node(), lastHello.incarnation())) {
            // The node has new storage. Replace its incarnation only if the node is at its known address and the other
            // members have a quorum without it.
            String address = String.valueOf(lastHello.hello().labels().get(RaftNodeSettings.ADDRESS));
            boolean isKnownAddress = address.equals(member.labels().get(RaftNodeSettings.ADDRESS))
                    || settings.nodes().contains(new Peer(member.id(), address));
            boolean othersHaveQuorum = configuration.without(member.id()).isMajority(respondedRecently(state, now))
                    || configuration.without(member.id()).voters().isEmpty();
            return isKnownAddress && othersHaveQuorum && !lastHello.isDuplicateProcess(now)
                    ? Optional.of(new MembershipChange.ReplaceIncarnation(member.id(), lastHello.incarnation()))
                    : Optional.empty();
        }
        TreeMap<String, String> labels = new TreeMap<>(lastHello.hello().labels());
        return member.labels().equals(labels)
                ? Optional.empty()
                : Optional.of(new MembershipChange.Relabel(member.id(), labels));
    }

    private static Optional<MembershipChange> nextPromotion(Configuration configuration, RaftState state) {
        return configuration.members().stream()
                .filter(member -> !member.isVoter() && member.incarnation().isPresent())
                .filter(member -> {
                    PeerStatus status = state.peers().get(member.id());
                    return status != null && status.isAdmitted() && status.caughtUp();
                })
                .<MembershipChange>map(member -> new MembershipChange.Promote(member.id()))
                .findFirst();
    }

    /**
     * Whether the configured node list has changed since it was last applied, and a majority of the reachable members
     * has the new list.
     */
    private boolean shouldApplyNodeList(Configuration configuration, Optional<String> appliedNodeList, long now) {
        if (settings.nodes().isEmpty() || appliedNodeList.equals(Optional.of(nodeListText()))) {
            return false;
        }
        List<Member> reachableMembers = configuration.members().stream()
                .filter(member -> !member.id().equals(settings.node()))
                .filter(member ->
                        recentHellos(now).anyMatch(peerHello -> peerHello.node().equals(member.id())))
                .toList();
        long agreeingNodes = 1
                + reachableMembers.stream()
                        .filter(member -> hasSameNodeList(member, now))
                        .count();
        return agreeingNodes > (reachableMembers.size() + 1) / 2;
    }

    private boolean hasSameNodeList(Member member, long now) {
        return recentHellos(now)
                .anyMatch(peerHello -> peerHello.node().equals(member.id())
                        && peerHello.hello().nodes().equals(configuredNodes));
    }

    /**
     * Whether the configured node list may now be recorded as applied, which requires that the members match the list.
     * The match is required even for the first list to be recorded: if the first leader fails right after the
     * bootstrap, the operator may configure a different list before any list has been recorded.
     */
    boolean canRecordNodeList(Configuration configuration, Optional<String> appliedNodeList, long now) {
        return shouldApplyNodeList(configuration, appliedNodeList, now) && matchesNodeList(configuration);
    }

    /** Whether the members are exactly the configured nodes. */
    boolean matchesNodeList(Configuration configuration) {
        return !settings.nodes().isEmpty()
                && configuration.members().size() == settings.nodes().size()
                && settings.nodes().stream()
                        .allMatch(peer -> configuration.member(peer.id()).isPresent());
    }

    String nodeListText() {
        return String.join(",", configuredNodes);
    }

    private Optional<MembershipChange> nextAddition(Configuration configuration, long now) {
        return settings.nodes().stream()
                .filter(peer -> configuration.member(peer.id()).isEmpty())
                .map(peer -> recentHellos(now)
                        .filter(peerHello -> peerHello.node().equals(peer.id()))
                        .findFirst())
                .flatMap(Optional::stream)
                .<MembershipChange>map(peerHello -> new MembershipChange.AddLearner(new Member(
                        peerHello.node(),
                        Optional.of(peerHello.incarnation()),
                        Suffrage.LEARNER,
                        0,
                        new TreeMap<>(peerHello.hello().labels()))))
                .findFirst();
    }

    /**
     * Removes an unlisted member, but only after every configured node is a voter and only if the remaining members
     * have a reachable majority.
     */
    private Optional<MembershipChange> nextRemoval(Configuration configuration, RaftState state, long now) {
        boolean areAllVoters = settings.nodes().stream().allMatch(peer -> configuration.isVoter(peer.id()));
        if (!areAllVoters) {
            return Optional.empty();
        }
        return configuration.members().stream()
                .map(Member::id)
                .filter(id ->
                        settings.nodes().stream().noneMatch(peer -> peer.id().equals(id)))
                .filter(id -> configuration.without(id).isMajority(respondedRecently(state, now)))
                .<MembershipChange>map(MembershipChange.Remove::new)
                .findFirst();
    }

    private Predicate<Member> respondedRecently(RaftState state, long now) {
        long timeoutNanos = settings.raft().electionTimeout().toNanos();
        return member -> {
            PeerStatus status = state.peers().get(member.id());
            return member.id().equals(settings.node())
                    || (status != null
                            && status.isAdmitted()
                            && status.lastResponseAtNanos().isPresent()
                            && now - status.lastResponseAtNanos().getAsLong() < timeoutNanos);
        };
    }
}
