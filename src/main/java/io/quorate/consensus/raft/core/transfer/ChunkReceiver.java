package io.quorate.consensus.raft.core.transfer;

import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.message.SnapshotChunk;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reassembles a snapshot from chunks that may arrive out of order or more than once. The receiver discards its partial
 * snapshot and starts over when a chunk belongs to:
 *
 * <ul>
 *   <li>a newer snapshot,
 *   <li>a different snapshot, even an older one, that the leader of a later term sends, or
 *   <li>the same snapshot with a different size or checksum.
 * </ul>
 *
 * <p>Chunks of any other snapshot are ignored. Not thread-safe.
 */
public final class ChunkReceiver {

    /** A complete snapshot with a valid checksum. */
    public record ReceivedSnapshot(SnapshotMeta snapshot, Bytes content) {}

    /**
     * The result of receiving a chunk.
     *
     * @param nextOffset the offset to acknowledge; all bytes before it have arrived
     * @param completedSnapshot the snapshot, if this chunk completed it
     */
    public record Progress(long nextOffset, Optional<ReceivedSnapshot> completedSnapshot) {}

    /**
     * An incomplete snapshot. {@code ranges} maps the start of each received range to its exclusive end; adjacent
     * ranges are merged.
     */
    private static final class PartialSnapshot {

        private final SnapshotMeta snapshot;
        private long term;
        private final int checksum;
        private final byte[] buffer;
        private final NavigableMap<Long, Long> ranges = new TreeMap<>();

        PartialSnapshot(SnapshotChunk firstChunk) {
            this.snapshot = firstChunk.snapshot();
            this.term = firstChunk.term();
            this.checksum = firstChunk.checksum();
            this.buffer = new byte[(int) firstChunk.totalBytes()];
        }

        boolean matches(SnapshotChunk chunk) {
            return snapshot.equals(chunk.snapshot())
                    && buffer.length == chunk.totalBytes()
                    && checksum == chunk.checksum();
        }

        /**
         * Whether this snapshot takes precedence over the chunk's snapshot. The snapshot that was sent in the later
         * term wins. Within the same term, the snapshot with the higher index wins.
         */
        boolean takesPrecedenceOver(SnapshotChunk chunk) {
            return term > chunk.term()
                    || (term == chunk.term()
                            && snapshot.index() > chunk.snapshot().index());
        }

        /** The number of bytes received from the start without a gap. */
        long contiguousBytes() {
            Long end = ranges.get(0L);
            return end == null ? 0 : end;
        }

        void put(SnapshotChunk chunk) {
            term = Math.max(term, chunk.term());
            long from = chunk.offset();
            long to = from + chunk.data().size();
            System.arraycopy(
                    chunk.data().unsafeArray(),
                    0,
                    buffer,
                    (int) from,
                    chunk.data().size());
            var previousRange = ranges.floorEntry(from);
            if (previousRange != null && previousRange.getValue() >= from) {
                from = previousRange.getKey();
                to = Math.max(to, previousRange.getValue());
            }
            var nextRange = ranges.ceilingEntry(from);
            while (nextRange != null && nextRange.getKey() <= to) {
                to = Math.max(to, nextRange.getValue());
                ranges.remove(nextRange.getKey());
                nextRange = ranges.ceilingEntry(from);
            }
            ranges.put(from, to);
        }
    }

    private final long maxBytes;
    private Optional<PartialSnapshot> partialSnapshot = Optional.empty();

    /** The last completed snapshot, remembered so that its late chunks do not restart the assembly. */
    private Optional<SnapshotMeta> lastCompletedSnapshot = Optional.empty();

    /**
     * Creates a receiver.
     *
     * @param maxBytes larger snapshots are ignored, because a snapshot is held in memory
     */
    public ChunkReceiver(long maxBytes) {
        this.maxBytes = Math.min(maxBytes, Integer.MAX_VALUE - 8);
    }

    /**
     * Adds a chunk.
     *
     * @return empty if the chunk is outdated or invalid, and must not be acknowledged
     */
    public Optional<Progress> onChunk(SnapshotChunk chunk) {
        if (!isValid(chunk)) {
            return Optional.empty();
        }
        if (lastCompletedSnapshot.equals(Optional.of(chunk.snapshot()))) {
            return Optional.of(new Progress(chunk.totalBytes(), Optional.empty()));
        }
        PartialSnapshot current = partialSnapshot.orElse(null);
        if (current == null || !current.matches(chunk)) {
            if (current != null && current.takesPrecedenceOver(chunk)) {
                return Optional.empty();
            }
            current = new PartialSnapshot(chunk);
            partialSnapshot = Optional.of(current);
        }
        current.put(chunk);
        if (current.contiguousBytes() < current.buffer.length) {
            return Optional.of(new Progress(current.contiguousBytes(), Optional.empty()));
        }
        partialSnapshot = Optional.empty();
        Bytes content = Bytes.wrap(current.buffer);
        if (Checksums.crc32c(content) != current.checksum) {
            // The checksum does not match, so ask for the snapshot again from offset 0.
            return Optional.of(new Progress(0, Optional.empty()));
        }
        lastCompletedSnapshot = Optional.of(current.snapshot);
        return Optional.of(
                new Progress(current.buffer.length, Optional.of(new ReceivedSnapshot(current.snapshot, content))));
    }

    /** Discards the partial and the completed snapshot, so that either can be received again. */
    public void reset() {
        partialSnapshot = Optional.empty();
        lastCompletedSnapshot = Optional.empty();
    }

    private boolean isValid(SnapshotChunk chunk) {
        return chunk.totalBytes() >= 0
                && chunk.totalBytes() <= maxBytes
                && chunk.offset() >= 0
                && chunk.offset() + chunk.data().size() <= chunk.totalBytes();
    }
}
