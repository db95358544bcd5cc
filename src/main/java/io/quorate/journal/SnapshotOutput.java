package io.quorate.journal;

import io.quorate.journal.store.Checksum;
import io.quorate.journal.store.SnapshotTable;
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

    private int buffered;
    private long stored;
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
        int done = 0;
        while (done < length) {
            if (buffered == buffer.length) {
                commit();
            }
            int part = Math.min(length - done, buffer.length - buffered);
            System.arraycopy(bytes, offset + done, buffer, buffered, part);
            buffered += part;
            done += part;
        }
    }

    /** Stores the rest, and returns the ID of the chunks. */
    long finish() {
        commit();
        if (stored != size) {
            throw new IllegalStateException("a snapshot declared " + size + " bytes but wrote " + stored);
        }
        return id;
    }

    private void commit() {
        id = store.change(session -> {
                    long snapshotId = stored == 0 ? table.nextId(session) : id;
                    table.writeChunks(
                            session, snapshotId, (int) (stored / SnapshotTable.CHUNK_BYTES), buffer, buffered);
                    return snapshotId;
                })
                .join();
        stored += buffered;
        buffered = 0;
    }
}
