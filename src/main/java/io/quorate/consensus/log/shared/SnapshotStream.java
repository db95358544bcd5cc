package io.quorate.consensus.log.shared;

import io.quorate.consensus.journal.SnapshotEncoding;
import io.quorate.consensus.journal.shared.SharedJournal;
import io.quorate.consensus.journal.store.Checksum;
import io.quorate.consensus.journal.store.SnapshotRow;
import io.quorate.consensus.journal.store.SnapshotTable;
import io.quorate.consensus.log.JournalState;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;

/**
 * Encodes a snapshot on its own thread, a few chunks ahead of the reader, so that encoding a large state does not delay
 * the renewal of the lease.
 */
final class SnapshotStream {

    record Summary(int size, long checksum) {}

    private static final int MAX_BUFFERED_CHUNKS = 4;

    private final SnapshotRow row;
    private final BlockingQueue<byte[]> chunks = new ArrayBlockingQueue<>(MAX_BUFFERED_CHUNKS);
    private final CompletableFuture<Summary> summary;
    private volatile boolean isCancelled;

    SnapshotStream(JournalState state, long index, long nowMillis) {
        row = new SnapshotRow(
                SharedJournal.PERSISTENCE_ID,
                index,
                nowMillis,
                AppliedLog.SERIALIZER.identifier(),
                AppliedLog.SERIALIZER.manifest(state),
                Optional.empty());
        summary = CompletableFuture.supplyAsync(() -> encode(state.encoding()), task -> {
            Thread thread = new Thread(task, "snapshot-encoder");
            thread.setDaemon(true);
            thread.start();
        });
    }

    SnapshotRow row() {
        return row;
    }

    List<byte[]> takeChunks() {
        List<byte[]> readyChunks = new ArrayList<>();
        chunks.drainTo(readyChunks);
        return readyChunks;
    }

    /** The size and checksum of the snapshot; empty until all chunks were taken. */
    Optional<Summary> summary() {
        return summary.isDone() && chunks.isEmpty() ? Optional.of(summary.join()) : Optional.empty();
    }

    void cancel() {
        isCancelled = true;
        chunks.clear();
    }

    private Summary encode(SnapshotEncoding encoding) {
        Checksum checksum = row.beginChecksum(encoding.size());
        try (OutputStream out = new BufferedOutputStream(new Chunker(checksum), SnapshotTable.CHUNK_BYTES)) {
            encoding.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Summary(encoding.size(), row.endChecksum(checksum));
    }

    private final class Chunker extends OutputStream {
        private final Checksum checksum;

        Chunker(Checksum checksum) {
            this.checksum = checksum;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            checksum.addPart(bytes, offset, length);
            int end = offset + length;
            for (int from = offset; from < end; from += SnapshotTable.CHUNK_BYTES) {
                if (isCancelled) {
                    throw new IOException("the snapshot was cancelled");
                }
                try {
                    chunks.put(Arrays.copyOfRange(bytes, from, Math.min(end, from + SnapshotTable.CHUNK_BYTES)));
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new InterruptedIOException("the snapshot was interrupted");
                }
            }
        }
    }
}
