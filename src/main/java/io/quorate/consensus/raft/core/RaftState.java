package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.log.Log;
import io.quorate.consensus.raft.core.log.LogPosition;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.Member;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.message.LogReport;
import java.util.Collections;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/** An immutable view of a node's Raft state. Any thread may read it after safe publication. */
public final class RaftState {

    private final MutableState state;
    private final RaftTimeouts raftTimeouts;
    private final NodeId self;
    private final Incarnation incarnation;

    RaftState(MutableState state, RaftTimeouts raftTimeouts, NodeId self, Incarnation incarnation) {
        this.state = state;
        this.raftTimeouts = raftTimeouts;
        this.self = self;
        this.incarnation = incarnation;
    }

    /** A mutable copy for a step to work on. */
    MutableState mutableCopy() {
        return state.copy();
    }

    /** The underlying state, which must not be modified. */
    MutableState unsafeState() {
        return state;
    }

    public Role role() {
        return state.role;
    }

    public long term() {
        return state.term();
    }

    public Optional<NodeId> votedFor() {
        return state.durableState.votedFor();
    }

    /** The leader of the current term, if known; this node's own ID while it is the leader. */
    public Optional<NodeId> leader() {
        return state.leader;
    }

    /** Entries up to here are committed, as far as this node knows. */
    public long commitIndex() {
        return state.commitIndex;
    }

    /** Entries up to here are on this node's disk. */
    public long durableIndex() {
        return state.durability.index();
    }

    /** The state machine has reported applying the entries up to this index. */
    public long appliedIndex() {
        return state.appliedIndex;
    }

    /** The persistent state, including writes that are not on disk yet. */
    public DurableState durableState() {
        return state.durableState;
    }

    public Log log() {
        return state.log();
    }

    public Optional<SnapshotMeta> snapshot() {
        return state.durableState.snapshot();
    }

    /**
     * The current configuration, whether or not it is committed. Before the bootstrap, the configuration with which
     * this node may campaign.
     */
    public Optional<Configuration> configuration() {
        return state.configuration();
    }

    /**
     * The log index of the current configuration; 0 before the bootstrap. The configuration is uncommitted while this
     * exceeds {@link #commitIndex}.
     */
    public long configurationIndex() {
        return state.configurationIndex();
    }

    /** The metadata for a snapshot at this index; empty if the index is in neither the log nor the current snapshot. */
    public Optional<SnapshotMeta> snapshotAt(long index) {
        if (!state.log().contains(index)) {
            return state.durableState.snapshot().filter(snapshot -> snapshot.index() == index);
        }
        return state.configurations
                .at(index)
                .map(indexed -> new SnapshotMeta(
                        index,
                        state.log().entry(index).term(),
                        state.log().entry(index).stampMillis(),
                        indexed.configuration(),
                        indexed.index()));
    }

    /** The replication status of each peer; empty if this node is not the leader. */
    public SortedMap<NodeId, PeerStatus> peers() {
        SortedMap<NodeId, PeerStatus> peers = new TreeMap<>();
        state.leaderState.ifPresent(
                leaderState -> leaderState.peers.forEach((id, progress) -> peers.put(id, status(id, progress))));
        return Collections.unmodifiableSortedMap(peers);
    }

    /**
     * The monotonic time (exclusive) until which no other node can be the leader, provided that clocks run at about the
     * same rate. Empty unless this node is a leader with a lease.
     */
    public OptionalLong leaseUntilNanos() {
        return Heartbeats.leaseUntil(state, raftTimeouts);
    }

    /** Whether this node holds the leader's lease at the given time ({@link #leaseUntilNanos}). */
    public boolean holdsLeaseAt(long nowNanos) {
        OptionalLong until = leaseUntilNanos();
        return until.isPresent() && nowNanos - until.getAsLong() < 0;
    }

    /** The monotonic time of the last message from a leader; empty if there was none since this node started. */
    public OptionalLong lastLeaderContactAtNanos() {
        return state.lastLeaderContactAt;
    }

    /** On a leader, the number of entries of its term that are not yet applied or not yet on its disk. */
    public int pendingProposals() {
        return Proposals.pendingCount(state);
    }

    /** The target of the leadership transfer in progress, if any. */
    public Optional<NodeId> transferTarget() {
        return state.transfer.map(Transfer::target);
    }

    /** The heartbeat round for snapshot messages: a leader's current round, or the last one a follower received. */
    public long round() {
        return state.leaderState
                .map(leaderState -> leaderState.heartbeatRounds.current())
                .orElse(state.latestLeaderRound.roundIn(state.term()));
    }

    public Incarnation incarnation() {
        return incarnation;
    }

    /** The report on this node's log, which is sent to peers in hello messages and used to detect disk rollbacks. */
    public LogReport logReport() {
        return Rollbacks.report(state);
    }

    /**
     * Whether the report says that this node's incarnation (storage identity) lost acknowledged entries, so that the
     * node must take a new incarnation. A node that has since become the leader keeps its incarnation.
     */
    public boolean isRolledBack(LogReport report) {
        return state.role != Role.LEADER && report.rolledBack().contains(incarnation);
    }

    /** Whether this node has neither caught up with a leader nor been the leader since it started. */
    public boolean isRejoining() {
        return state.rejoin.isPresent();
    }

    /** Why the cluster cannot rely on this node yet; empty for a leader, and for a voter that has caught up. */
    public Optional<String> notReadyReason() {
        if (state.role == Role.LEADER) {
            return Optional.empty();
        }
        Optional<Member> member = state.configuration().flatMap(configuration -> configuration.member(self));
        if (member.flatMap(Member::incarnation)
                .filter(admittedIncarnation -> !admittedIncarnation.equals(incarnation))
                .isPresent()) {
            return Optional.of(
                    "this node's store was wiped, copied or restored from an older copy, and its vote does not"
                            + " count yet. The leader readmits it once a majority of the other voters is reachable");
        }
        if (state.leader.isEmpty() && LogPosition.endOf(log()).isBefore(state.highestReportedCommit)) {
            return Optional.of("this node lacks committed entries up to " + state.highestReportedCommit.index()
                    + " and votes only for a node that has them. Start or reconnect such a node");
        }
        if (isRejoining()) {
            return Optional.of("this node has not caught up with a leader since it started; its log ends at entry "
                    + log().lastIndex());
        }
        return member.filter(ownMember -> ownMember.isVoter() && ownMember.hasIdentity(self, incarnation))
                        .isPresent()
                ? Optional.empty()
                : Optional.of("this node is not a voter yet. The leader promotes it once it has caught up");
    }

    @Override
    public String toString() {
        return self + ": " + state.role + " of term " + term() + ", leader "
                + state.leader.map(NodeId::text).orElse("unknown") + ", " + log() + ", commit index " + commitIndex();
    }

    private PeerStatus status(NodeId id, Progress progress) {
        boolean isAdmitted = state.configuration()
                .flatMap(configuration -> configuration.member(id))
                .filter((Member member) -> progress.isAdmittedAs(member))
                .isPresent();
        return new PeerStatus(
                isAdmitted,
                progress.matchIndex,
                progress.nextIndex,
                progress.mode.name().toLowerCase(Locale.ROOT),
                progress.messagesInFlight(),
                progress.catchUp.isCaughtUp(state.lastTickAt, raftTimeouts.election()),
                progress.lastResponseAt);
    }
}
