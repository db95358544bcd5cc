package io.quorate.consensus.journal;

import io.quorate.consensus.journal.store.Checksum;
import io.quorate.consensus.journal.store.EventTable;
import io.quorate.consensus.journal.store.SnapshotRange;
import io.quorate.consensus.journal.store.SnapshotRow;
import io.quorate.consensus.journal.store.SnapshotTable;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Non-blocking access to the snapshots of one database. Large snapshots are written and deleted in transactions of a
 * few megabytes, so that they do not delay events. Thread-safe.
 */
final class AsyncSnapshotStore {

    /** Limits a transaction to 4 MiB. */
    static final int CHUNKS_PER_TRANSACTION = 16;

    private final AsyncStore store;
    private final SnapshotTable table;

    /**
     * Encodes snapshots. Encoding waits for the database's threads, so it needs a separate thread. That thread ends
     * when it is idle.
     */
    private final Executor encoder =
            new ThreadPoolExecutor(0, 1, 5, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                Thread thread = new Thread(task, "snapshot-encoder");
                thread.setDaemon(true);
                return thread;
            });

    AsyncSnapshotStore(AsyncStore store) {
        this.store = store;
        this.table = new SnapshotTable(store.store(), new EventTable(store.store()));
    }

    /**
     * The newest snapshot in the range. Fails if that snapshot is damaged, because returning an older one would hide
     * the loss.
     */
    CompletionStage<Optional<SnapshotRow.Loaded>> newest(String persistenceId, SnapshotRange range) {
        return store.read(session -> table.newest(session, persistenceId, range));
    }

    /** The snapshot becomes visible once all of it is on disk, and then replaces any with the same sequence number. */
    CompletionStage<Void> save(SnapshotRow row, StreamedSnapshot content) {
        return CompletableFuture.supplyAsync(() -> write(row, content.encoding()), encoder)
                .thenCompose(this::removeChunks);
    }

    /** Writes the snapshot, and returns the IDs of the snapshots that it replaced. */
    private List<Long> write(SnapshotRow row, SnapshotEncoding encoding) {
        Checksum runningChecksum = row.beginChecksum(encoding.size());
        SnapshotOutput out = new SnapshotOutput(store, table, encoding.size(), runningChecksum);
        encoding.writeTo(out);
        long id = out.finish();
        long checksum = row.endChecksum(runningChecksum);
        return store.submitWrite(session -> table.publish(session, id, row, encoding.size(), checksum))
                .join();
    }

    /** Deletes all snapshots in the range, if there are any. */
    CompletionStage<Void> delete(String persistenceId, SnapshotRange range) {
        return store.submitWrite(session -> table.unpublish(session, persistenceId, range))
                .thenCompose(this::removeChunks);
    }

    private CompletableFuture<Void> removeChunks(List<Long> ids) {
        return ids.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : store.writeInSteps(session -> table.deleteSomeChunks(session, ids, CHUNKS_PER_TRANSACTION));
    }
}
