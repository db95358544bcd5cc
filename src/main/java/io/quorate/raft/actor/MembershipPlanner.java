package io.quorate.raft.actor;

import io.quorate.raft.actor.transport.Payload;
import io.quorate.raft.actor.transport.WireMessage;
import io.quorate.raft.core.PeerStatus;
import io.quorate.raft.core.RaftState;
import io.quorate.raft.core.membership.Configuration;
import io.quorate.raft.core.membership.Incarnation;
import io.quorate.raft.core.membership.Member;
import io.quorate.raft.core.membership.MembershipChange;
import io.quorate.raft.core.membership.NodeId;
import io.quorate.raft.core.membership.RaftClusterId;
import io.quorate.raft.core.membership.Suffrage;
import io.quorate.raft.core.message.LogReport;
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

    private static final long HELLO_TTL_NANOS = Duration.ofSeconds(12).toNanos();

    /**
     * If two incarnations of one node both send a hello within this time, two processes are running with the same node
     * ID.
     */
    private static final long DUPLICATE_WINDOW_NANOS = Duration.ofSeconds(3).toNanos();

    private record LastHello(
            NodeId node,
            Incarnation incarnation,
            Payload.Hello hello,
            long heardAt,
            Optional<Incarnation> previousIncarnation,
            long previousHeardAt) {

        boolean isDuplicateProcess(long now) {
            return previousIncarnation.isPresent() && now - previousHeardAt < DUPLICATE_WINDOW_NANOS;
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
        return member.is(settings.node(), incarnation);
    }

    Payload.Hello hello(boolean wantsAnswer, boolean member, LogReport log) {
        return new Payload.Hello(wantsAnswer, member, configuredNodes, settings.labels(), Optional.of(log));
    }

    void setIncarnation(Incarnation newIncarnation) {
        incarnation = newIncarnation;
    }

    void onHello(WireMessage.Header header, Payload.Hello hello, long now) {
        lastHellos.values().removeIf(lastHello -> now - lastHello.heardAt() >= HELLO_TTL_NANOS);
        Optional<LastHello> known = Optional.ofNullable(lastHellos.get(header.from()));
        Optional<LastHello> otherIncarnation =
                known.filter(v -> !v.incarnation().equals(header.incarnation()));
        lastHellos.put(
                header.from(),
                new LastHello(
                        header.from(),
                        header.incarnation(),
                        hello,
                        now,
                        otherIncarnation
                                .map(LastHello::incarnation)
                                .or(() -> known.flatMap(LastHello::previousIncarnation)),
                        otherIncarnation
                                .map(LastHello::heardAt)
                                .or(() -> known.map(LastHello::previousHeardAt))
                                .orElse(0L)));
        if (!hello.member()) {
            knownClusterMembers.remove(header.from());
        } else if (header.clusterId().isPresent() && isListed(header.from())) {
            knownClusterMembers.add(header.from());
        }
    }

    /**
     * Whether a configured node belongs to an existing Raft cluster. If so, an empty node must not help to bootstrap
     * another.
     */
    boolean knowsExistingCluster() {
        return !knownClusterMembers.isEmpty();
    }

    private Stream<LastHello> recentHellos(long now) {
        return lastHellos.values().stream().filter(lastHello -> now - lastHello.heardAt() < HELLO_TTL_NANOS);
    }

    // ---- bootstrap ----

    /** A message that explains why this empty node cannot bootstrap the Raft cluster yet; empty if it can. */
    Optional<String> bootstrapObstacle(long now) {
        if (settings.waitToJoin()) {
            return Optional.of("this node is waiting to be added to a Raft cluster");
        }
        if (settings.isAlone()) {
            return Optional.empty();
        }
        Optional<LastHello> member =
                recentHellos(now).filter(v -> v.hello().member()).findFirst();
        if (member.isPresent()) {
            return Optional.of(
                    "node " + member.get().node() + " already belongs to a Raft cluster, which must add this node");
        }
        if (knowsExistingCluster()) {
            return Optional.of("node " + knownClusterMembers.iterator().next()
                    + " already belongs to a Raft cluster, which must add this node, but is now"
                    + " unreachable. If that cluster is permanently lost, restart this node");
        }
        Optional<LastHello> other = recentListedHellos(now)
                .filter(v -> !v.hello().nodes().equals(configuredNodes))
                .findFirst();
        if (other.isPresent()) {
            return Optional.of("RaftNodes differs between nodes: this node has " + configuredNodes + ", but node "
                    + other.get().node() + " has " + other.get().hello().nodes());
        }
        long agreeing = 1 + recentListedHellos(now).count();
        int majority = settings.nodes().size() / 2 + 1;
        return agreeing >= majority
                ? Optional.empty()
                : Optional.of("only " + agreeing + " of " + settings.nodes().size() + " nodes can be reached; "
                        + majority + " are needed to bootstrap the Raft cluster");
    }

    private Stream<LastHello> recentListedHellos(long now) {
        return recentHellos(now).filter(v -> !v.node().equals(settings.node())).filter(v -> isListed(v.node()));
    }

    private boolean isListed(NodeId node) {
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
                        .filter(v -> v.node().equals(peer.id()))
                        .findFirst();
                TreeMap<String, String> labels = new TreeMap<>(Map.of(RaftNodeSettings.ADDRESS, peer.address()));
                lastHello.ifPresent(v -> labels.putAll(v.hello().labels()));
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
     * @param appliedList the configured node list that was last applied to the membership
     */
    Optional<MembershipChange> nextChange(RaftState state, Optional<String> appliedList, long now) {
        Configuration configuration = state.configuration().orElseThrow();
        if (state.configurationIndex() == BOOTSTRAP_INDEX && hasAllIncarnations(configuration)) {
            return Optional.of(bootstrapConfirmation());
        }
        for (Member member : configuration.members()) {
            Optional<MembershipChange> change = ownLabelChange(member)
                    .or(() -> recentHellos(now)
                            .filter(v -> v.node().equals(member.id()))
                            .findFirst()
                            .flatMap(lastHello -> changeFor(configuration, state, member, lastHello, now)));
            if (change.isPresent()) {
                return change;
            }
        }
        return promotion(configuration, state)
                .or(() -> shouldApplyList(configuration, appliedList, now)
                        ? addition(configuration, now).or(() -> removal(configuration, state, now))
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

    private Optional<MembershipChange> changeFor(
            Configuration configuration, RaftState state, Member member, LastHello lastHello, long now) {
        if (member.incarnation().isEmpty()) {
            return Optional.of(new MembershipChange.Bind(member.id(), lastHello.incarnation()));
        }
        if (!member.is(lastHello.node(), lastHello.incarnation())) {
            // The node has new storage. Replace it only if it is at its known address and the other members have a
            // quorum without it.
            String address = String.valueOf(lastHello.hello().labels().get(RaftNodeSettings.ADDRESS));
            boolean isKnownAddress = address.equals(member.labels().get(RaftNodeSettings.ADDRESS))
                    || settings.nodes().contains(new Peer(member.id(), address));
            boolean othersHaveQuorum = configuration.without(member.id()).isMajority(active(state, now))
                    || configuration.without(member.id()).voters().isEmpty();
            return isKnownAddress && othersHaveQuorum && !lastHello.isDuplicateProcess(now)
                    ? Optional.of(new MembershipChange.Replace(member.id(), lastHello.incarnation()))
                    : Optional.empty();
        }
        TreeMap<String, String> labels = new TreeMap<>(lastHello.hello().labels());
        return member.labels().equals(labels)
                ? Optional.empty()
                : Optional.of(new MembershipChange.Relabel(member.id(), labels));
    }

    private static Optional<MembershipChange> promotion(Configuration configuration, RaftState state) {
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
    private boolean shouldApplyList(Configuration configuration, Optional<String> appliedList, long now) {
        if (settings.nodes().isEmpty() || appliedList.equals(Optional.of(listText()))) {
            return false;
        }
        List<Member> others = configuration.members().stream()
                .filter(member -> !member.id().equals(settings.node()))
                .filter(member -> recentHellos(now).anyMatch(v -> v.node().equals(member.id())))
                .toList();
        long agreeing =
                1 + others.stream().filter(member -> hasSameList(member, now)).count();
        return agreeing > (others.size() + 1) / 2;
    }

    private boolean hasSameList(Member member, long now) {
        return recentHellos(now)
                .anyMatch(v -> v.node().equals(member.id()) && v.hello().nodes().equals(configuredNodes));
    }

    /**
     * Whether the configured node list may now be recorded as applied, which requires that the members match the list.
     * This also holds for the very first list: a cluster that lost its first leader right after the bootstrap may be
     * given a different list before any list was recorded.
     */
    boolean canRecordList(Configuration configuration, Optional<String> appliedList, long now) {
        return shouldApplyList(configuration, appliedList, now) && matchesList(configuration);
    }

    /** Whether the members are exactly the configured nodes. */
    boolean matchesList(Configuration configuration) {
        return !settings.nodes().isEmpty()
                && configuration.members().size() == settings.nodes().size()
                && settings.nodes().stream()
                        .allMatch(peer -> configuration.member(peer.id()).isPresent());
    }

    String listText() {
        return String.join(",", configuredNodes);
    }

    private Optional<MembershipChange> addition(Configuration configuration, long now) {
        return settings.nodes().stream()
                .filter(peer -> configuration.member(peer.id()).isEmpty())
                .map(peer -> recentHellos(now)
                        .filter(v -> v.node().equals(peer.id()))
                        .findFirst())
                .flatMap(Optional::stream)
                .<MembershipChange>map(v -> new MembershipChange.AddLearner(new Member(
                        v.node(),
                        Optional.of(v.incarnation()),
                        Suffrage.LEARNER,
                        0,
                        new TreeMap<>(v.hello().labels()))))
                .findFirst();
    }

    /**
     * Removes an unlisted member, but only after every configured node is a voter and only if the remaining members
     * have a reachable majority.
     */
    private Optional<MembershipChange> removal(Configuration configuration, RaftState state, long now) {
        boolean allVote = settings.nodes().stream().allMatch(peer -> configuration.isVoter(peer.id()));
        if (!allVote) {
            return Optional.empty();
        }
        return configuration.members().stream()
                .map(Member::id)
                .filter(id ->
                        settings.nodes().stream().noneMatch(peer -> peer.id().equals(id)))
                .filter(id -> configuration.without(id).isMajority(active(state, now)))
                .<MembershipChange>map(MembershipChange.Remove::new)
                .findFirst();
    }

    private Predicate<Member> active(RaftState state, long now) {
        long limit = settings.raft().electionTimeout().toNanos();
        return member -> {
            PeerStatus status = state.peers().get(member.id());
            return member.id().equals(settings.node())
                    || (status != null
                            && status.isAdmitted()
                            && status.heardAtNanos().isPresent()
                            && now - status.heardAtNanos().getAsLong() < limit);
        };
    }
}
