package io.quorate.consensus.raft.actor;

import io.quorate.consensus.raft.actor.transport.Payload;
import io.quorate.consensus.raft.core.PeerStatus;
import io.quorate.consensus.raft.core.RaftState;
import io.quorate.consensus.raft.core.Role;
import io.quorate.consensus.raft.core.membership.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The leader's view of the members. The leader reads it from its Raft state, and a follower uses the leader's latest
 * report. A report is valid only in the term in which it was sent.
 *
 * @param lastReport empty until a leader has sent a report
 * @param receivedAtNanos monotonic time
 */
record MembershipView(Optional<Payload.MembershipReport> lastReport, long receivedAtNanos) {

    static final MembershipView NONE = new MembershipView(Optional.empty(), 0);

    static List<MemberActivity> leaderView(RaftState state, NodeId self, Duration electionTimeout, long nowNanos) {
        List<MemberActivity> members = new ArrayList<>();
        members.add(new MemberActivity(self, true, Optional.of(Duration.ZERO), state.durableIndex()));
        state.peers().forEach((id, peer) -> {
            Optional<Duration> age = timeSinceResponse(peer, nowNanos);
            boolean isActive = peer.isAdmitted()
                    && age.filter(elapsed -> elapsed.compareTo(electionTimeout) < 0)
                            .isPresent();
            members.add(new MemberActivity(id, isActive, age, peer.matchIndex()));
        });
        return members;
    }

    private static Optional<Duration> timeSinceResponse(PeerStatus peer, long nowNanos) {
        return peer.lastResponseAtNanos().isPresent()
                ? Optional.of(Duration.ofNanos(
                        Math.max(0, nowNanos - peer.lastResponseAtNanos().getAsLong())))
                : Optional.empty();
    }

    /** The report that a leader sends to its followers. */
    static Payload.MembershipReport toReport(RaftState state, NodeId self, Duration electionTimeout, long nowNanos) {
        return new Payload.MembershipReport(
                state.term(),
                leaderView(state, self, electionTimeout, nowNanos).stream()
                        .map(member -> new Payload.MembershipReport.MemberEntry(
                                member.node(),
                                member.active(),
                                member.timeSinceResponse().map(Duration::toMillis),
                                member.matchIndex()))
                        .toList());
    }

    /** The activity of each member; empty while no leader is known. */
    List<MemberActivity> activity(RaftState state, NodeId self, Duration electionTimeout, long nowNanos) {
        if (state.role() == Role.LEADER) {
            return leaderView(state, self, electionTimeout, nowNanos);
        }
        boolean isCurrent = state.leader().isPresent()
                && lastReport
                        .filter(membershipReport -> membershipReport.term() == state.term())
                        .isPresent();
        Duration elapsed = Duration.ofNanos(Math.max(0, nowNanos - receivedAtNanos));
        return isCurrent
                ? lastReport.get().members().stream()
                        .map(member -> new MemberActivity(
                                        member.node(),
                                        member.active(),
                                        member.ageMillis().map(Duration::ofMillis),
                                        member.match())
                                .plusElapsed(elapsed))
                        .toList()
                : List.of();
    }
}
