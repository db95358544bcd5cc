package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.log.Log;
import io.quorate.consensus.raft.core.log.LogPosition;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A node's Raft state while a step modifies it. Each step works on a copy, and {@link RaftState} wraps a copy that no
 * longer changes. Times are monotonic nanoseconds.
 */
final class MutableState {

    /** The state to persist, including queued writes. {@link #durability} tracks how much of it is on disk. */
    DurableState durableState;

    Configurations configurations;
    final Durability durability;
    /**
     * The sequence number ("token") of the last step that either wrote something or held back a message until a write
     * completes. The caller reports a token back when all writes up to that step are on disk.
     */
    long token;

    Role role = Role.FOLLOWER;
    Optional<NodeId> leader = Optional.empty();
    /** Entries up to here are committed (§5.3). */
    long commitIndex;
    /** The state machine was asked to apply the entries up to this index. */
    long dispatchedIndex;
    /** The state machine has applied the entries up to this index. */
    long appliedIndex;

    /** The configuration with which this node may campaign while its log is empty. */
    Optional<Configuration> bootstrapConfiguration = Optional.empty();

    long startedAt;
    long electionDeadline;
    /** The number of campaigns since this node last heard from a leader or was the leader. */
    int campaignCount;

    long lastTickAt;
    /** When a message from a leader, of this term or an earlier one, last arrived. */
    OptionalLong lastLeaderContactAt = OptionalLong.empty();

    LatestLeaderRound latestLeaderRound = LatestLeaderRound.NONE;
    /** This node does not stand for election before this moment. */
    OptionalLong abstainUntil = OptionalLong.empty();

    /** Present from this node's start until it has caught up with a leader or become the leader. */
    Optional<Rejoin> rejoin = Optional.empty();

    /** The latest entry that another node has reported as committed. */
    LogPosition highestReportedCommit = LogPosition.START;

    /** Members that should not take over leadership. */
    Set<NodeId> avoidedMembers = Set.of();

    /** The other nodes that granted their vote to this candidate or pre-candidate. */
    final Set<NodeId> votes;
    /** The heartbeat round in the leader's {@code TimeoutNow}, if this campaign is a leadership transfer. */
    OptionalLong transferRound = OptionalLong.empty();

    /** Present on a leader only. */
    Optional<LeaderState> leaderState = Optional.empty();
    /** A leadership transfer that this node started. It is kept after leadership ends, until its outcome is known. */
    Optional<Transfer> transfer = Optional.empty();
    /**
     * The pending read-index requests that this node sent to the leader, by the caller's read ID.
     */
    final NavigableMap<Long, ForwardedRead> forwardedReads;
    /**
     * A random offset that is added to the ID of each read-index request that this node sends. After a restart, the
     * offset prevents a late response to an old request from being matched to a new request.
     */
    long readIdOffset;

    long randomState;

    MutableState(DurableState durableState, Configurations configurations) {
        this(
                durableState,
                configurations,
                new Durability(durableState.log().lastIndex()),
                new TreeSet<>(),
                new TreeMap<>());
    }

    private MutableState(
            DurableState durableState,
            Configurations configurations,
            Durability durability,
            Set<NodeId> votes,
            NavigableMap<Long, ForwardedRead> forwardedReads) {
        this.durableState = durableState;
        this.configurations = configurations;
        this.durability = durability;
        this.votes = votes;
        this.forwardedReads = forwardedReads;
    }

    MutableState copy() {
        MutableState copy = new MutableState(
                durableState, configurations, durability.copy(), new TreeSet<>(votes), new TreeMap<>(forwardedReads));
        copy.token = token;
        copy.role = role;
        copy.leader = leader;
        copy.commitIndex = commitIndex;
        copy.dispatchedIndex = dispatchedIndex;
        copy.appliedIndex = appliedIndex;
        copy.bootstrapConfiguration = bootstrapConfiguration;
        copy.startedAt = startedAt;
        copy.electionDeadline = electionDeadline;
        copy.campaignCount = campaignCount;
        copy.lastTickAt = lastTickAt;
        copy.lastLeaderContactAt = lastLeaderContactAt;
        copy.latestLeaderRound = latestLeaderRound;
        copy.abstainUntil = abstainUntil;
        copy.rejoin = rejoin;
        copy.highestReportedCommit = highestReportedCommit;
        copy.avoidedMembers = avoidedMembers;
        copy.transferRound = transferRound;
        copy.leaderState = leaderState.map(LeaderState::copy);
        copy.transfer = transfer;
        copy.readIdOffset = readIdOffset;
        copy.randomState = randomState;
        return copy;
    }

    long term() {
        return durableState.term();
    }

    Log log() {
        return durableState.log();
    }

    /** The latest configuration in the log or the snapshot, or else the bootstrap configuration. */
    Optional<Configuration> configuration() {
        return configurations
                .latest()
                .map(Configurations.IndexedConfiguration::configuration)
                .or(() -> bootstrapConfiguration);
    }

    /**
     * The previous configuration, which takes effect again if the current one is truncated from the log. Empty once the
     * current configuration is known to be committed. No earlier configuration can take effect again.
     */
    Optional<Configuration> fallbackConfiguration() {
        long latestIndex = configurationIndex();
        return latestIndex > commitIndex
                ? configurations.at(latestIndex - 1).map(Configurations.IndexedConfiguration::configuration)
                : Optional.empty();
    }

    /** The log index of the current configuration; 0 if there is none. */
    long configurationIndex() {
        return configurations
                .latest()
                .map(Configurations.IndexedConfiguration::index)
                .orElse(0L);
    }
}
