package io.quorate.consensus.log;

import io.quorate.consensus.raft.actor.MemberActivity;
import io.quorate.consensus.raft.actor.RaftNode;
import io.quorate.consensus.raft.actor.RaftNodeSettings;
import io.quorate.consensus.raft.actor.peer.PeerMessenger;
import io.quorate.consensus.raft.core.RaftState;
import io.quorate.consensus.raft.core.Role;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Member;
import io.quorate.consensus.raft.core.membership.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Builds a {@link NodeClusterStatus} from the state that a Raft node publishes. */
final class StatusReport {

    private static final String STOPPED_ROLE = "Shutdown";

    private final RaftNode<?> node;
    private final RaftState state;
    private final long nowNanos = System.nanoTime();

    private StatusReport(RaftNode<?> node, RaftState state) {
        this.node = node;
        this.state = state;
    }

    static NodeClusterStatus of(RaftNode<?> node) {
        return node.raftState()
                .map(state -> new StatusReport(node, state).report())
                .orElseGet(() -> statusWithoutRaftState(node));
    }

    static PeerMessenger.Directory peerDirectory(RaftNode<?> node) {
        Configuration configuration =
                node.raftState().flatMap(StatusReport::configurationOf).orElse(null);
        if (configuration == null) {
            return new PeerMessenger.Directory("", Map.of());
        }
        Map<String, String> addresses = new HashMap<>();
        for (Member member : configuration.members()) {
            if (member.labels().containsKey(RaftNodeSettings.PEER_PROTOCOL)) {
                addresses.put(member.id().text(), addressOf(member));
            }
        }
        return new PeerMessenger.Directory(configuration.clusterId().toString(), addresses);
    }

    private static Optional<Configuration> configurationOf(RaftState state) {
        return state.configurationIndex() > 0 ? state.configuration() : Optional.empty();
    }

    private static String addressOf(Member member) {
        return member.labels()
                .getOrDefault(RaftNodeSettings.ADDRESS, member.id().text());
    }

    private static NodeClusterStatus statusWithoutRaftState(RaftNode<?> node) {
        String role = node.isStopped() ? STOPPED_ROLE : "Candidate";
        return new NodeClusterStatus(
                Optional.empty(),
                node.settings().node().text(),
                role,
                0,
                Optional.empty(),
                Optional.empty(),
                false,
                List.of(),
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                Optional.empty(),
                0,
                Optional.empty(),
                node.removalMessage());
    }

    private NodeClusterStatus report() {
        Optional<Configuration> configuration = configurationOf(state);
        Optional<Member> leader = state.leader().flatMap(id -> configuration.flatMap(c -> c.member(id)));
        Map<NodeId, MemberActivity> activity =
                node.memberActivity().stream().collect(Collectors.toMap(MemberActivity::node, s -> s));
        return new NodeClusterStatus(
                configuration.map(c -> c.clusterId().toString()),
                node.settings().node().text(),
                roleName(),
                state.term(),
                state.leader().map(NodeId::text),
                leader.flatMap(member -> Optional.ofNullable(member.labels().get(RaftNodeSettings.HTTP_URI))),
                isHealthy(),
                configuration.stream()
                        .flatMap(c -> c.members().stream())
                        .map(member -> memberStatus(member, Optional.ofNullable(activity.get(member.id()))))
                        .toList(),
                state.configurationIndex(),
                state.log().firstIndex(),
                state.log().lastIndex(),
                state.log().lastTerm(),
                state.commitIndex(),
                node.stateAtIndex().index(),
                state.snapshot().map(SnapshotMeta::index).orElse(0L),
                state.snapshot().map(SnapshotMeta::term).orElse(0L),
                lastContact(),
                state.pendingProposals(),
                Optional.of(new NodeClusterStatus.AppendLatency(
                        node.diskLatency().lastAppend(),
                        node.diskLatency().slowAppends(),
                        node.diskLatency().slowestAppend())),
                node.removalMessage(),
                state.notReadyReason());
    }

    private String roleName() {
        return switch (state.role()) {
            case LEADER -> "Leader";
            case FOLLOWER -> "Follower";
            case PRE_CANDIDATE, CANDIDATE -> "Candidate";
        };
    }

    private boolean isLeader() {
        return state.role() == Role.LEADER;
    }

    private boolean isHealthy() {
        if (isLeader()) {
            return node.holdsLeaderLease();
        }
        return node.removalMessage().isEmpty()
                && state.leader().isPresent()
                && lastContact()
                        .filter(age -> age.compareTo(
                                        node.settings().raft().electionTimeout().multipliedBy(2))
                                < 0)
                        .isPresent();
    }

    private Optional<Duration> lastContact() {
        if (isLeader()) {
            return Optional.of(Duration.ZERO);
        }
        return state.lastLeaderContactAtNanos().isPresent()
                ? Optional.of(Duration.ofNanos(
                        Math.max(0, nowNanos - state.lastLeaderContactAtNanos().getAsLong())))
                : Optional.empty();
    }

    /**
     * Builds the status of one member. For this node's own status and for the last contact with the leader, it uses
     * local knowledge rather than the leader's report.
     */
    private NodeClusterStatus.MemberStatus memberStatus(Member member, Optional<MemberActivity> activity) {
        boolean isSelf = member.id().equals(node.settings().node());
        boolean isMemberLeader = state.leader().equals(Optional.of(member.id()));
        Optional<Duration> timeSinceResponse =
                isSelf ? Optional.of(Duration.ZERO) : activity.flatMap(MemberActivity::timeSinceResponse);
        return new NodeClusterStatus.MemberStatus(
                member.id().text(),
                addressOf(member),
                Optional.ofNullable(member.labels().get(RaftNodeSettings.HTTP_URI)),
                member.isVoter(),
                member.incarnation().isPresent(),
                isSelf
                        || isMemberLeader
                        || activity.filter(MemberActivity::active).isPresent(),
                isMemberLeader ? lastContact() : timeSinceResponse,
                isSelf ? Optional.of(state.durableIndex()) : activity.map(MemberActivity::matchIndex),
                member.priority(),
                member.labels());
    }
}
