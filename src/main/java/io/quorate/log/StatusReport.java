package io.quorate.log;

import io.quorate.raft.actor.RaftNode;
import io.quorate.raft.actor.RaftNodeSettings;
import io.quorate.raft.actor.Sighting;
import io.quorate.raft.core.RaftState;
import io.quorate.raft.core.Role;
import io.quorate.raft.core.log.SnapshotMeta;
import io.quorate.raft.core.membership.Configuration;
import io.quorate.raft.core.membership.Member;
import io.quorate.raft.core.membership.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** A {@link GroupStatus} out of what a Raft node publishes. */
final class StatusReport {

    private static final String STOPPED = "Shutdown";

    private final RaftNode<?> node;
    private final RaftState state;
    private final long now = System.nanoTime();

    private StatusReport(RaftNode<?> node, RaftState state) {
        this.node = node;
        this.state = state;
    }

    static GroupStatus of(RaftNode<?> node) {
        return node.raft().map(state -> new StatusReport(node, state).report()).orElseGet(() -> unknown(node));
    }

    private static GroupStatus unknown(RaftNode<?> node) {
        String role = node.isStopped() ? STOPPED : "Candidate";
        return new GroupStatus(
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
                node.removed());
    }

    private GroupStatus report() {
        Optional<Configuration> configuration =
                state.configurationIndex() > 0 ? state.configuration() : Optional.empty();
        Optional<Member> leader = state.leader().flatMap(id -> configuration.flatMap(c -> c.member(id)));
        Map<NodeId, Sighting> seen = node.sightings().stream().collect(Collectors.toMap(Sighting::node, s -> s));
        return new GroupStatus(
                configuration.map(c -> c.group().toString()),
                node.settings().node().text(),
                roleName(),
                state.term(),
                state.leader().map(NodeId::text),
                leader.flatMap(member -> Optional.ofNullable(member.labels().get(RaftNodeSettings.HTTP_URI))),
                isHealthy(),
                configuration.stream()
                        .flatMap(c -> c.members().stream())
                        .map(member -> describe(member, Optional.ofNullable(seen.get(member.id()))))
                        .toList(),
                state.configurationIndex(),
                state.log().firstIndex(),
                state.log().lastIndex(),
                state.log().lastTerm(),
                state.commitIndex(),
                node.applied().index(),
                state.snapshot().map(SnapshotMeta::index).orElse(0L),
                state.snapshot().map(SnapshotMeta::term).orElse(0L),
                lastContact(),
                state.pendingProposals(),
                Optional.of(new GroupStatus.Disk(
                        node.disk().last(),
                        node.disk().slowAppends(),
                        node.disk().slowest())),
                node.removed(),
                state.whyNotReady());
    }

    private String roleName() {
        return switch (state.role()) {
            case LEADER -> "Leader";
            case FOLLOWER -> "Follower";
            case PRE_CANDIDATE, CANDIDATE -> "Candidate";
        };
    }

    private boolean leads() {
        return state.role() == Role.LEADER;
    }

    private boolean isHealthy() {
        if (leads()) {
            return node.leadsNow();
        }
        return node.removed().isEmpty()
                && state.leader().isPresent()
                && lastContact()
                        .filter(age -> age.compareTo(
                                        node.settings().raft().electionTimeout().multipliedBy(2))
                                < 0)
                        .isPresent();
    }

    private Optional<Duration> lastContact() {
        if (leads()) {
            return Optional.of(Duration.ZERO);
        }
        return state.leaderHeardAtNanos().isPresent()
                ? Optional.of(Duration.ofNanos(
                        Math.max(0, now - state.leaderHeardAtNanos().getAsLong())))
                : Optional.empty();
    }

    /** This node knows best how it fares itself, and when it heard the leader. */
    private GroupStatus.MemberStatus describe(Member member, Optional<Sighting> seen) {
        boolean isSelf = member.id().equals(node.settings().node());
        boolean isLeader = state.leader().equals(Optional.of(member.id()));
        Optional<Duration> age = isSelf ? Optional.of(Duration.ZERO) : seen.flatMap(Sighting::age);
        return new GroupStatus.MemberStatus(
                member.id().text(),
                member.labels()
                        .getOrDefault(RaftNodeSettings.ADDRESS, member.id().text()),
                Optional.ofNullable(member.labels().get(RaftNodeSettings.HTTP_URI)),
                member.isVoter(),
                member.incarnation().isPresent(),
                isSelf || isLeader || seen.filter(Sighting::active).isPresent(),
                isLeader ? lastContact() : age,
                isSelf ? Optional.of(state.durableIndex()) : seen.map(Sighting::match),
                member.priority(),
                member.labels());
    }
}
