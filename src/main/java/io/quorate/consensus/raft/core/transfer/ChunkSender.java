package io.quorate.consensus.raft.core.transfer;

import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.message.SnapshotAck;
import io.quorate.consensus.raft.core.message.SnapshotChunk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Sends one snapshot to one node with a sliding window of chunks. If acknowledgements stop, it resumes from the last
 * acknowledged offset. Not thread-safe.
 */
public final class ChunkSender {

    /** The default chunk size, well below the transport's message limit. */
    public static final int CHUNK_BYTES = 128 * 1024;

    /** The size of the sliding window. */
    public static final int MAX_UNACKNOWLEDGED_CHUNKS = 4;

    private final SnapshotMeta snapshot;
    private final Bytes content;
    private final int checksum;
    private final int chunkBytes;
    private final long resendNanos;

    /** All bytes before this offset have arrived. */
    private long highestAckOffset;

    /**
     * The offset in the latest acknowledgement. It is below {@link #highestAckOffset} if the receiver restarted and
     * lost its chunks, but also if acknowledgements arrived out of order. The sender therefore goes back to this offset
     * only after progress has stopped.
     */
    private long lastAckOffset;

    /** All bytes before this offset were sent. */
    private long sentOffset;

    /**
     * Whether a chunk was sent since the start or the last resend timeout. The offsets cannot show this for an empty
     * snapshot, which is sent as one empty chunk.
     */
    private boolean hasSentChunk;

    private long lastProgressNanos;
    private boolean done;

    /**
     * Creates a sender for one transfer.
     *
     * @param resendAfter how long to wait for progress before resending chunks
     */
    public ChunkSender(SnapshotMeta snapshot, Bytes content, int chunkBytes, Duration resendAfter) {
        this.snapshot = snapshot;
        this.content = content;
        this.checksum = Checksums.crc32c(content);
        this.chunkBytes = chunkBytes;
        this.resendNanos = resendAfter.toNanos();
    }

    /** Whether the receiver has reported that it installed the snapshot. */
    public boolean isDone() {
        return done;
    }

    /**
     * The chunks to send now.
     *
     * @param maxBytes how many bytes the caller's rate limit allows now; rounded up to whole chunks
     * @param term the leader's term
     * @param round the leader's heartbeat round, which the receiver echoes
     */
    public List<SnapshotChunk> nextChunks(long nowNanos, long maxBytes, long term, long round) {
        if (hasSentChunk && !done && nowNanos - lastProgressNanos >= resendNanos) {
            highestAckOffset = lastAckOffset;
            sentOffset = highestAckOffset;
            hasSentChunk = false;
            lastProgressNanos = nowNanos;
        }
        List<SnapshotChunk> chunks = new ArrayList<>();
        long budget = maxBytes;
        while (!done
                && budget > 0
                && hasChunkToSend()
                && sentOffset - highestAckOffset < (long) MAX_UNACKNOWLEDGED_CHUNKS * chunkBytes) {
            if (!hasSentChunk) {
                lastProgressNanos = nowNanos;
            }
            SnapshotChunk chunk = nextChunk(term, round);
            chunks.add(chunk);
            hasSentChunk = true;
            sentOffset += chunk.data().size();
            budget -= Math.max(1, chunk.data().size());
        }
        return chunks;
    }

    /**
     * Whether there is a chunk to send. Also true after a resend timeout if all bytes have arrived but the receiver has
     * not confirmed the installation.
     */
    private boolean hasChunkToSend() {
        return sentOffset < content.size() || !hasSentChunk;
    }

    private SnapshotChunk nextChunk(long term, long round) {
        // If only the final acknowledgement is missing, send the last chunk again.
        long from = sentOffset < content.size() ? sentOffset : Math.max(0, content.size() - (long) chunkBytes);
        int to = (int) Math.min(content.size(), from + chunkBytes);
        Bytes data = Bytes.wrap(Arrays.copyOfRange(content.unsafeArray(), (int) from, to));
        sentOffset = from;
        return new SnapshotChunk(term, snapshot, content.size(), checksum, from, data, round);
    }

    /** Ignores acknowledgements of other snapshots. */
    public void onAck(SnapshotAck ack, long nowNanos) {
        if (ack.snapshotIndex() != snapshot.index() || done) {
            return;
        }
        if (ack.installed()) {
            done = true;
        } else if (ack.nextOffset() <= content.size()) {
            lastAckOffset = ack.nextOffset();
            if (lastAckOffset > highestAckOffset) {
                highestAckOffset = lastAckOffset;
                sentOffset = Math.max(sentOffset, highestAckOffset);
                lastProgressNanos = nowNanos;
            }
        }
    }
}
