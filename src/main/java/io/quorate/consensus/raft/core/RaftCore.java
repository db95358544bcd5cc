package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.message.AppendRequest;
import io.quorate.consensus.raft.core.message.AppendResponse;
import io.quorate.consensus.raft.core.message.Message;
import io.quorate.consensus.raft.core.message.ReadIndexRequest;
import io.quorate.consensus.raft.core.message.ReadIndexResponse;
import io.quorate.consensus.raft.core.message.SnapshotAck;
import io.quorate.consensus.raft.core.message.SnapshotChunk;
import io.quorate.consensus.raft.core.message.TimeoutNow;
import io.quorate.consensus.raft.core.message.VoteRequest;
import io.quorate.consensus.raft.core.message.VoteResponse;
import java.util.Optional;

/**
 * Raft as a pure function of state, time and input. Each rule is a class in this package: {@link Elections},
 * {@link Votes}, {@link LeaderStickiness}, {@link Replication}, {@link FollowerReplication}, {@link Commitment},
 * {@link Heartbeats}, {@link Reads}, {@link MembershipChanges}, {@link Transfers}, {@link Snapshots},
 * {@link Compaction}.
 */
public final class RaftCore {

    private final RaftSettings settings;
    private final RaftTimeouts raftTimeouts;
    private final NodeId self;
    private final Incarnation incarnation;

    public RaftCore(RaftSettings settings, NodeId self, Incarnation incarnation) {
        this.settings = settings;
        this.raftTimeouts = RaftTimeouts.of(settings);
        this.self = self;
        this.incarnation = incarnation;
    }

    /**
     * Creates the initial follower state from the stored state. The caller must restore the state machine from the
     * snapshot, if there is one.
     *
     * @param nowNanos monotonic, as in {@link #step}
     * @param seed must differ at each start
     */
    public RaftState start(DurableState durableState, long nowNanos, long seed) {
        MutableState state =
                new MutableState(durableState, Configurations.of(durableState.snapshot(), durableState.log()));
        state.commitIndex = durableState.snapshotIndex();
        state.dispatchedIndex = durableState.snapshotIndex();
        state.appliedIndex = durableState.snapshotIndex();
        state.startedAt = nowNanos;
        state.lastTickAt = nowNanos;
        state.readIdOffset = Randomness.nextLong(Randomness.nextState(seed));
        state.randomState = Randomness.nextState(seed) ^ self.text().hashCode();
        Step step = new Step(settings, raftTimeouts, self, incarnation, nowNanos, state);
        if (isOnlyVoter(step)) {
            state.electionDeadline = nowNanos;
        } else {
            step.resetElectionDeadline();
        }
        return new RaftState(state, raftTimeouts, self, incarnation);
    }

    /**
     * Computes the next state and the output for an input.
     *
     * @param nowNanos monotonic; never lower than in an earlier step
     * @throws IllegalStateException if this node or a peer violates a Raft invariant; the node must then stop
     */
    public RaftTransition step(RaftState state, long nowNanos, Input input) {
        MutableState before = state.unsafeState();
        Step step = new Step(settings, raftTimeouts, self, incarnation, nowNanos, state.mutableCopy());
        handleInput(step, input);
        Reads.process(step);
        Replication.flush(step);
        Transfers.finishIfLeaderElected(step);
        return finish(step, before);
    }

    private void handleInput(Step step, Input input) {
        switch (input) {
            case Input.Received received -> receive(step, received.from(), received.incarnation(), received.message());
            case Input.Tick _ -> Ticks.onTick(step);
            case Input.Propose propose -> Proposals.onPropose(step, propose);
            case Input.Persisted persisted -> onPersisted(step, persisted.token());
            case Input.Applied applied -> Compaction.onApplied(step, applied.index());
            case Input.ReadIndex read when step.isLeader() -> Reads.onReadIndex(step, read.readId());
            case Input.ReadIndex read -> ForwardedReads.onReadIndex(step, read.readId());
            case Input.SnapshotTaken taken -> Compaction.onSnapshotTaken(step, taken.snapshot());
            case Input.SnapshotReceived received -> Snapshots.onReceived(step, received.snapshot());
            case Input.SnapshotSendFailed failed -> Snapshots.onSendFailed(step, failed.to());
            case Input.ChangeMembership change -> MembershipChanges.onChange(step, change);
            case Input.Transfer transfer -> Transfers.onTransfer(step, transfer);
            case Input.Bootstrap bootstrap -> onBootstrap(step, bootstrap.configuration());
            case Input.Unreachable unreachable -> {
                Replication.onUnreachable(step, unreachable.node());
                Elections.onUnreachable(step, unreachable.node());
            }
            case Input.Abstain abstain -> Transfers.onAbstain(step, abstain.durationNanos());
            case Input.LogReportReceived received -> Rollbacks.onReport(step, received.from(), received.report());
            case Input.Rejoining _ -> Rollbacks.beginRejoin(step);
            case Input.IncarnationRenewed _ -> Rollbacks.onIncarnationRenewed(step);
            case Input.AvoidAsTransferTargets avoid -> step.state.avoidedMembers = avoid.nodes();
        }
    }

    private void receive(Step step, NodeId from, Incarnation senderIncarnation, Message message) {
        if (from.equals(self)) {
            return;
        }
        Terms.observe(step, from, senderIncarnation, message);
        switch (message) {
            case AppendRequest append -> FollowerReplication.onAppend(step, from, append);
            case AppendResponse response -> Replication.onAppendResponse(step, from, senderIncarnation, response);
            case VoteRequest request -> Votes.onRequest(step, from, request);
            case VoteResponse response -> Elections.onVoteResponse(step, from, senderIncarnation, response);
            case SnapshotChunk chunk -> Snapshots.onChunk(step, from, chunk);
            case SnapshotAck ack -> Snapshots.onAck(step, from, senderIncarnation, ack);
            case ReadIndexRequest request -> Reads.onRequest(step, from, request);
            case ReadIndexResponse response -> ForwardedReads.onResponse(step, response);
            case TimeoutNow timeout -> {
                if (timeout.term() == step.state.term()) {
                    Elections.onTimeoutNow(step, from, timeout.round());
                }
            }
        }
    }

    private void onPersisted(Step step, long token) {
        boolean wasTermDurable = step.state.durability.isTermDurable();
        step.state.durability.onPersisted(token);
        Elections.onPersisted(step, wasTermDurable);
        Commitment.advance(step);
    }

    private void onBootstrap(Step step, Configuration configuration) {
        if (step.state.configurations.latest().isEmpty() && step.state.log().lastIndex() == 0) {
            step.state.bootstrapConfiguration = Optional.of(configuration);
            if (isOnlyVoter(step)) {
                step.state.electionDeadline = step.now;
            }
        }
    }

    /**
     * Whether this node is the only voter in all known configurations. No other node can then be the leader, so this
     * node need not wait for an election timeout.
     */
    private static boolean isOnlyVoter(Step step) {
        return step.isVoter()
                && step.state.configuration().orElseThrow().voters().size() == 1
                && step.state.configurations.history().stream()
                        .allMatch(indexed -> step.isVoterIn(Optional.of(indexed.configuration()))
                                && indexed.configuration().voters().size() == 1);
    }

    private RaftTransition finish(Step step, MutableState before) {
        MutableState state = step.state;
        // A committed entry is durable on a majority, so it can be applied before it is on this node's own disk.
        Optional<Long> applyUpToIndex =
                state.commitIndex > state.dispatchedIndex ? Optional.of(state.commitIndex) : Optional.empty();
        state.dispatchedIndex = state.commitIndex;
        if (step.out.needsToken() && step.out.writes.isEmpty() && state.durability.isPersisted(state.token)) {
            step.out.releaseDeferred();
        }
        if (step.out.needsToken()) {
            state.token++;
        }
        Invariants.check(before, state);
        Output output = step.out.build(state.token, applyUpToIndex, leadershipChange(step, before));
        return new RaftTransition(new RaftState(state, raftTimeouts, self, incarnation), output);
    }

    private static Optional<Output.Leadership> leadershipChange(Step step, MutableState before) {
        MutableState state = step.state;
        boolean isUnchanged =
                state.role == before.role && state.term() == before.term() && state.leader.equals(before.leader);
        return isUnchanged
                ? Optional.empty()
                : Optional.of(
                        new Output.Leadership(state.role, state.term(), state.leader, step.out.leadershipChangeReason));
    }
}
