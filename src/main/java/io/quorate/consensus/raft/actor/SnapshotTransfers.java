package io.quorate.consensus.raft.actor;

import io.quorate.consensus.raft.actor.storage.StoredSnapshot;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.message.SnapshotAck;
import io.quorate.consensus.raft.core.message.SnapshotChunk;
import io.quorate.consensus.raft.core.transfer.ChunkReceiver;
import io.quorate.consensus.raft.core.transfer.ChunkSender;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Tracks the snapshots that this node sends and the one that it receives. Sending is rate-limited to leave bandwidth
 * for other messages. For the {@link RaftActor}'s thread only.
 */
final class SnapshotTransfers {

    /** A received snapshot must fit into one array. */
    private static final long MAX_BYTES = Integer.MAX_VALUE - 16L;

    /** Chunks are resent if the receiver acknowledges no progress for this long. */
    private static final Duration RESEND_AFTER = Duration.ofSeconds(1);

    private static final int CHUNK_BYTES = ChunkSender.CHUNK_BYTES - 8 * 1024;

    record OutgoingChunk(NodeId to, SnapshotChunk chunk) {}

    private final long bytesPerSecond;
    private final Map<NodeId, ChunkSender> senders = new HashMap<>();
    private final Set<NodeId> waitingNodes = new HashSet<>();
    private final ChunkReceiver receiver = new ChunkReceiver(MAX_BYTES);
    private Optional<SnapshotMeta> loadingSnapshot = Optional.empty();
    private long budgetBytes;
    private long refilledAtNanos;

    SnapshotTransfers(long bytesPerSecond, long nowNanos) {
        this.bytesPerSecond = bytesPerSecond;
        this.refilledAtNanos = nowNanos;
    }

    /** Starts a transfer. Returns the index of the snapshot to load, or empty if one is already being loaded. */
    Optional<Long> begin(NodeId to, SnapshotMeta newestSnapshot) {
        senders.remove(to);
        waitingNodes.add(to);
        if (loadingSnapshot.isPresent()) {
            return Optional.empty();
        }
        loadingSnapshot = Optional.of(newestSnapshot);
        return Optional.of(newestSnapshot.index());
    }

    void onLoaded(StoredSnapshot snapshot) {
        SnapshotMeta meta = loadingSnapshot.orElseThrow();
        for (NodeId to : waitingNodes) {
            senders.put(to, new ChunkSender(meta, snapshot.bytes(), CHUNK_BYTES, RESEND_AFTER));
        }
        waitingNodes.clear();
        loadingSnapshot = Optional.empty();
    }

    /** Handles a snapshot that failed to load, and returns the nodes that were waiting for it. */
    List<NodeId> onLoadFailed() {
        List<NodeId> affectedNodes = List.copyOf(waitingNodes);
        waitingNodes.clear();
        loadingSnapshot = Optional.empty();
        return affectedNodes;
    }

    void stop(NodeId to) {
        senders.remove(to);
        waitingNodes.remove(to);
    }

    /** Call when this node loses leadership. */
    void stopAll() {
        senders.clear();
        waitingNodes.clear();
    }

    void onAck(NodeId from, SnapshotAck ack, long nowNanos) {
        ChunkSender sender = senders.get(from);
        if (sender != null) {
            sender.onAck(ack, nowNanos);
            if (sender.isDone()) {
                senders.remove(from);
            }
        }
    }

    boolean isSending() {
        return !senders.isEmpty();
    }

    /** Returns the chunks that may be sent now. */
    List<OutgoingChunk> nextChunks(long nowNanos, long term, long heartbeatRound) {
        if (senders.isEmpty()) {
            return List.of();
        }
        long maxBurstBytes = Math.max(bytesPerSecond / 10, 4L * CHUNK_BYTES);
        double seconds = (nowNanos - refilledAtNanos) / 1e9;
        budgetBytes = Math.min(maxBurstBytes, budgetBytes + (long) (seconds * bytesPerSecond));
        refilledAtNanos = nowNanos;
        List<OutgoingChunk> chunks = new ArrayList<>();
        for (Map.Entry<NodeId, ChunkSender> entry : senders.entrySet()) {
            for (SnapshotChunk chunk : entry.getValue().nextChunks(nowNanos, budgetBytes, term, heartbeatRound)) {
                budgetBytes -= chunk.data().size();
                chunks.add(new OutgoingChunk(entry.getKey(), chunk));
            }
        }
        return List.copyOf(chunks);
    }

    Optional<ChunkReceiver.Progress> onChunk(SnapshotChunk chunk) {
        return receiver.onChunk(chunk);
    }

    /** Discards a received snapshot that could not be stored. */
    void resetReceiver() {
        receiver.reset();
    }
}
