package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.membership.Member;
import java.time.Duration;
import java.util.OptionalLong;

/** The leader's heartbeat rounds (§5.2), check-quorum (thesis §6.2) and lease (thesis §6.4.1). */
final class Heartbeats {

    private Heartbeats() {}

    static void onTick(Step step) {
        if (!step.isLeader()) {
            return;
        }
        LeaderState leaderState = step.leaderState();
        if (step.now - leaderState.nextHeartbeatAt >= 0) {
            startRound(step);
        }
        long quorumContactAt =
                leaderState.heartbeatRounds.confirmedRoundStartedAt().orElse(leaderState.electedAt);
        if (step.now - quorumContactAt > step.raftTimeouts.quorumTimeout() && step.now - leaderState.graceUntil >= 0) {
            Roles.stepDown(
                    step,
                    "no majority has answered for "
                            + Duration.ofNanos(step.raftTimeouts.quorumTimeout())
                                    .toMillis() + " ms");
        }
    }

    /** Sends a new round of heartbeats to all peers. */
    static void startRound(Step step) {
        LeaderState leaderState = step.leaderState();
        leaderState.heartbeatRounds.begin(step.now);
        leaderState.nextHeartbeatAt = step.now + step.raftTimeouts.heartbeat();
        Reads.onHeartbeatRoundStarted(step);
        Transfers.onHeartbeat(step);
        leaderState.peers.forEach((id, progress) -> Replication.sendHeartbeat(step, id, progress));
        confirmRound(step);
    }

    /** Confirms the latest round that a majority has acknowledged. */
    static void confirmRound(Step step) {
        Rounds rounds = step.leaderState().heartbeatRounds;
        step.state
                .configuration()
                .ifPresent(configuration ->
                        rounds.confirm(Quorums.majorityValue(configuration, member -> ackedRound(step, member))));
    }

    /**
     * The time until which no other node can be elected; empty if that is unknown. The lease counts from the start of
     * the last heartbeat round that a majority acknowledged, because each voter starts to reject candidates when it
     * receives the heartbeat. A leader has no lease until an entry of its own term is committed, because until then its
     * commit index may be behind.
     */
    static OptionalLong leaseUntil(MutableState state, RaftTimeouts raftTimeouts) {
        if (state.role != Role.LEADER) {
            return OptionalLong.empty();
        }
        LeaderState leaderState = state.leaderState.orElseThrow();
        OptionalLong leaseStart = leaderState.heartbeatRounds.leaseStart();
        if (leaseStart.isEmpty()
                || Transfers.isTimeoutNowSent(state)
                || state.commitIndex < leaderState.firstIndexOfTerm) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(leaseStart.getAsLong() + raftTimeouts.lease());
    }

    private static long ackedRound(Step step, Member member) {
        if (step.isSelf(member)) {
            return step.leaderState().heartbeatRounds.current();
        }
        Progress progress = step.leaderState().peers.get(member.id());
        return progress != null && progress.isAdmittedAs(member) ? progress.ackedRound : 0;
    }
}
