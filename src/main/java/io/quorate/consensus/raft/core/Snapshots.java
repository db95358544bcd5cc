package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.log.Write;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.message.SnapshotAck;
import io.quorate.consensus.raft.core.message.SnapshotChunk;
import java.util.Optional;

/**
 * The protocol for installing the leader's snapshot on a follower (§7, figure 13). The code that calls
 * {@link RaftCore} transfers the snapshot's bytes.
 */
final class Snapshots {

    private Snapshots() {}

    static void onChunk(Step step, NodeId from, SnapshotChunk chunk) {
        MutableState state = step.state;
        if (chunk.term() < state.term()) {
            step.out.sendNow(
                    from,
                    new SnapshotAck(
                            state.term(),
                            chunk.snapshot().index(),
                            0,
                            /* installed= */ false,
                            FollowerReplication.NO_ROUND));
            return;
        }
        FollowerReplication.onLeaderContact(step, from, chunk.term(), chunk.round());
        if (chunk.snapshot().index() > state.commitIndex) {
            step.out.chunk = Optional.of(chunk);
        } else if (state.durability.index() >= chunk.snapshot().index()) {
            acknowledge(step, from, chunk.snapshot());
        }
    }

    /** Installs a completely received snapshot, unless this node has meanwhile committed all of its entries. */
    static void onReceived(Step step, SnapshotMeta snapshot) {
        MutableState state = step.state;
        if (snapshot.index() > state.commitIndex) {
            step.write(new Write.Install(snapshot));
            state.commitIndex = snapshot.index();
            state.dispatchedIndex = snapshot.index();
            step.out.snapshotToRestore = Optional.of(snapshot);
        }
        if (!step.isLeader() && state.leader.isPresent()) {
            acknowledge(step, state.leader.get(), snapshot);
        }
    }

    /** Handles a follower's acknowledgement of a chunk or of the installed snapshot. */
    static void onAck(Step step, NodeId from, Incarnation incarnation, SnapshotAck ack) {
        if (!step.isLeader() || ack.term() != step.state.term()) {
            return;
        }
        Progress progress = step.leaderState().peers.get(from);
        if (progress == null) {
            return;
        }
        if (!Replication.recordResponse(step, from, progress, incarnation, ack.round())) {
            return;
        }
        if (ack.installed()) {
            Replication.onAccepted(step, from, progress, ack.snapshotIndex());
            if (progress.mode == Progress.Mode.SNAPSHOT) {
                // The log was compacted beyond this snapshot during the transfer, so the follower needs a newer
                // snapshot.
                progress.startProbing(progress.matchIndex + 1);
            }
        }
        Heartbeats.confirmRound(step);
        Commitment.advance(step);
    }

    static void onSendFailed(Step step, NodeId to) {
        Progress progress = step.isLeader() ? step.leaderState().peers.get(to) : null;
        if (progress != null && progress.mode == Progress.Mode.SNAPSHOT) {
            progress.startProbing(progress.matchIndex + 1);
            progress.isProbeInFlight = true;
        }
    }

    private static void acknowledge(Step step, NodeId to, SnapshotMeta snapshot) {
        MutableState state = step.state;
        step.out.sendAfterPersist(
                to,
                new SnapshotAck(
                        state.term(),
                        snapshot.index(),
                        0,
                        /* installed= */ true,
                        state.latestLeaderRound.roundIn(state.term())));
    }
}
