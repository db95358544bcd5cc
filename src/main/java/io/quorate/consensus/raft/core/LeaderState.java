package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The state that a node has only while it is the leader. */
final class LeaderState {

    /** The index of the first entry of the leader's term. */
    final long firstIndexOfTerm;

    final long electedAt;
    /** The other members, including a removed member until its removal is committed. */
    final NavigableMap<NodeId, Progress> peers;

    final Rounds heartbeatRounds;
    /** Reads that wait for a round of heartbeats, oldest first. */
    final List<PendingRead> reads;
    /** The membership change whose entry is not committed yet. */
    Optional<PendingChange> pendingChange = Optional.empty();

    long nextHeartbeatAt;
    /**
     * The highest index whose commit a follower is waiting for. The leader announces commits up to this index at once,
     * instead of on the next tick.
     */
    long commitIndexAwaitedByFollowers;
    /** The leader does not step down before this time, because responses may still be unread after a process pause. */
    long graceUntil;
    /** When the leader next checks for a member with a higher priority. */
    long nextPriorityCheckAt;

    LeaderState(long firstIndexOfTerm, long electedAt) {
        this(firstIndexOfTerm, electedAt, new TreeMap<>(), new Rounds(), new ArrayList<>());
    }

    private LeaderState(
            long firstIndexOfTerm,
            long electedAt,
            NavigableMap<NodeId, Progress> peers,
            Rounds heartbeatRounds,
            List<PendingRead> reads) {
        this.firstIndexOfTerm = firstIndexOfTerm;
        this.electedAt = electedAt;
        this.peers = peers;
        this.heartbeatRounds = heartbeatRounds;
        this.reads = reads;
        this.graceUntil = electedAt;
    }

    LeaderState copy() {
        NavigableMap<NodeId, Progress> copiedPeers = new TreeMap<>();
        peers.forEach((id, progress) -> copiedPeers.put(id, progress.copy()));
        LeaderState copy = new LeaderState(
                firstIndexOfTerm, electedAt, copiedPeers, heartbeatRounds.copy(), new ArrayList<>(reads));
        copy.pendingChange = pendingChange;
        copy.nextHeartbeatAt = nextHeartbeatAt;
        copy.commitIndexAwaitedByFollowers = commitIndexAwaitedByFollowers;
        copy.graceUntil = graceUntil;
        copy.nextPriorityCheckAt = nextPriorityCheckAt;
        return copy;
    }
}
