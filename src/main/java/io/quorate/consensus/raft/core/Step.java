package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.log.Write;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.Member;
import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.Optional;

/**
 * The context of one call of {@link RaftCore#step}: this node's identity, the time, the state being modified and the
 * output collected so far.
 */
final class Step {

    /** The maximum random delay that is added to the election deadline, as a multiple of the election timeout. */
    private static final int MAX_JITTER_FACTOR = 4;

    final RaftSettings settings;
    final RaftTimeouts raftTimeouts;
    final NodeId self;
    final Incarnation incarnation;
    final long now;
    final MutableState state;
    final Outbox out = new Outbox();
    /** Whether the step's input is a tick. */
    boolean isTick;

    Step(
            RaftSettings settings,
            RaftTimeouts raftTimeouts,
            NodeId self,
            Incarnation incarnation,
            long now,
            MutableState state) {
        this.settings = settings;
        this.raftTimeouts = raftTimeouts;
        this.self = self;
        this.incarnation = incarnation;
        this.now = now;
        this.state = state;
    }

    /** The token of this step's writes: the number that the caller reports back once they are on disk. */
    long token() {
        return state.token + 1;
    }

    void write(Write.HardState hardState) {
        store(hardState);
        state.durability.onTermWriteQueued(token());
    }

    void write(Write.Splice splice) {
        boolean truncatesLog = splice.from() <= state.log().lastIndex();
        store(splice);
        if (truncatesLog) {
            state.durability.truncateAfter(splice.from() - 1);
            state.configurations = state.configurations.truncate(splice.from());
        }
        state.configurations = state.configurations.with(splice.entries());
        state.durability.onLogWriteQueued(token(), state.log().lastIndex());
    }

    void write(Write.Install install) {
        boolean logMatchesSnapshot = state.log()
                .matches(install.snapshot().index(), install.snapshot().term());
        store(install);
        state.configurations = Configurations.of(state.durableState.snapshot(), state.log());
        if (!logMatchesSnapshot) {
            state.durability.truncateAfter(state.commitIndex);
        }
        state.durability.onLogWriteQueued(token(), state.log().lastIndex());
    }

    void write(Write.Compact compact) {
        store(compact);
        state.configurations = Configurations.of(state.durableState.snapshot(), state.log());
    }

    private void store(Write write) {
        state.durableState = state.durableState.with(write);
        out.write(write);
    }

    boolean isLeader() {
        return state.role == Role.LEADER;
    }

    /** The reason for refusing a request that only a leader can handle. */
    String notLeaderReason() {
        return state.leader.isPresent()
                ? "this node is not the leader"
                : "no leader is known: an election needs a majority of the voters to reach each other";
    }

    /** Throws if this node is not the leader. */
    LeaderState leaderState() {
        return state.leaderState.orElseThrow(() -> Invariants.violation(state, "this node is not the leader"));
    }

    /**
     * Whether the configuration lists the given node with the given incarnation (storage identity). Only then do the
     * node's votes and acknowledgements count.
     */
    boolean isAdmitted(NodeId node, Incarnation nodeIncarnation) {
        return state.configuration()
                .flatMap(configuration -> configuration.member(node))
                .filter(member -> member.hasIdentity(node, nodeIncarnation))
                .isPresent();
    }

    /** Whether the member is this node in its current incarnation. */
    boolean isSelf(Member member) {
        return member.hasIdentity(self, incarnation);
    }

    /** Whether this node is an admitted voter in the current configuration. */
    boolean isVoter() {
        return isVoterIn(state.configuration());
    }

    boolean isVoterIn(Optional<Configuration> configuration) {
        return configuration
                .flatMap(presentConfiguration -> presentConfiguration.member(self))
                .filter(member -> member.isVoter() && isSelf(member))
                .isPresent();
    }

    /**
     * Picks a random deadline between one and two election timeouts from now (§5.2). Repeated campaigns indicate split
     * or late votes, so the range then widens to let one candidate win.
     */
    void resetElectionDeadline() {
        state.randomState = Randomness.nextState(state.randomState);
        long maxJitter = raftTimeouts.election() * Math.min(Math.max(state.campaignCount, 1), MAX_JITTER_FACTOR);
        state.electionDeadline = now + raftTimeouts.election() + Randomness.nextLongBelow(maxJitter, state.randomState);
    }
}
