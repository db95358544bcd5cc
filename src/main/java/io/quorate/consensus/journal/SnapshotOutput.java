package io.quorate.consensus.journal;

import io.quorate.consensus.journal.store.Checksum;
import io.quorate.consensus.journal.store.SnapshotTable;
import java.io.OutputStream;

/**
 * Stores the bytes of one snapshot as chunks, a few per transaction. Blocks while a transaction runs. Not thread-safe.
 */
final class SnapshotOutput extends OutputStream {

    private final AsyncStore store;
    private final SnapshotTable table;
    private final Checksum checksum;
    private final int size;
    private final byte[] buffer;

    private int bufferedBytes;
    private long storedBytes;
    private long id;

    /** @param checksum receives every byte */
    SnapshotOutput(AsyncStore store, SnapshotTable table, int size, Checksum checksum) {
        this.store = store;
        this.table = table;
        this.size = size;
        this.checksum = checksum;
        this.buffer = new byte
                [Math.max(1, Math.min(size, AsyncSnapshotStore.CHUNKS_PER_TRANSACTION * SnapshotTable.CHUNK_BYTES))];
    }

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        checksum.addPart(bytes, offset, length);
        int copiedBytes = 0;
        while (copiedBytes < length) {
            if (bufferedBytes == buffer.length) {
                commit();
            }
            int partLength = Math.min(length - copiedBytes, buffer.length - bufferedBytes);
            System.arraycopy(bytes, offset + copiedBytes, buffer, bufferedBytes, partLength);
            bufferedBytes += partLength;
            copiedBytes += partLength;
        }
    }

    /** Stores the buffered bytes, and returns the snapshot ID under which the chunks are stored. */
    long finish() {
        commit();
        if (storedBytes != size) {
            throw new IllegalStateException("a snapshot declared " + size + " bytes but wrote " + storedBytes);
        }
        return id;
    }

    private void commit() {
        id = store.submitWrite(session -> {
                    long snapshotId = storedBytes == 0 ? table.nextId(session) : id;
                    table.writeChunks(
                            session,
                            snapshotId,
                            (int) (storedBytes / SnapshotTable.CHUNK_BYTES),
                            buffer,
                            bufferedBytes);
                    return snapshotId;
                })
                .join();
        storedBytes += bufferedBytes;
        bufferedBytes = 0;
    }
}
