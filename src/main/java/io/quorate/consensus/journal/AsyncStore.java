package io.quorate.consensus.journal;

import io.quorate.consensus.journal.store.AtomicEvents;
import io.quorate.consensus.journal.store.EventRow;
import io.quorate.consensus.journal.store.EventTable;
import io.quorate.consensus.journal.store.JournalDamagedException;
import io.quorate.consensus.journal.store.JournalStore;
import io.quorate.consensus.journal.store.Session;
import io.quorate.consensus.journal.store.StoreSettings;
import io.quorate.consensus.journal.store.StreamState;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Non-blocking access to the events of one database. All writes, and queries for the highest sequence number, pass
 * through the writer's queue in call order. Replays run concurrently with them. Thread-safe.
 *
 * <p>The first call that needs the database opens it. If that fails, the call fails with the reason and the next call
 * tries again.
 */
final class AsyncStore {

    private final JournalStore store;
    private final EventTable events;
    private final StreamCache cache = new StreamCache();
    private final WriterQueue writer;
    private final ReaderQueue readers;

    /**
     * Creates the store without opening the database.
     *
     * @param writeExecutor runs one write at a time, so one thread is enough
     */
    AsyncStore(JournalStore store, StoreSettings settings, Executor writeExecutor, Executor readExecutor) {
        this.store = store;
        this.events = new EventTable(store);
        this.writer = new WriterQueue(
                writeExecutor,
                new Appender(store, events, cache),
                store.name(),
                settings.maxQueuedWrites(),
                settings.maxTransactionBytes());
        this.readers = new ReaderQueue(readExecutor, settings.readConnections());
    }

    JournalStore store() {
        return store;
    }

    /**
     * Returns one result per write: empty if stored, or else the reason for its rejection. If the stage fails, the
     * outcome is unknown.
     */
    CompletionStage<List<Optional<Exception>>> append(List<AtomicEvents> writes) {
        return writer.append(writes);
    }

    /** The highest sequence number ever written, or 0 if there is none. Runs after all previously submitted writes. */
    CompletionStage<Long> highestNr(String persistenceId) {
        return submitWrite(session -> highestNr(session, persistenceId));
    }

    private long highestNr(Session session, String persistenceId) throws SQLException {
        Optional<StreamState> storedState = events.find(session, persistenceId, /* forUpdate= */ true);
        if (storedState.isPresent() && !events.isLastEventPresentOrDeleted(session, storedState.get())) {
            throw JournalDamagedException.at(
                    store.name(), persistenceId, storedState.get().highestNr(), "the last event written is missing");
        }
        return storedState.map(StreamState::highestNr).orElse(0L);
    }

    /** Passes at most {@code max} events to the sink in order, on a reader thread. Both bounds are inclusive. */
    CompletionStage<Void> replay(String persistenceId, long from, long to, long max, Consumer<EventRow> sink) {
        return read(session -> {
                    events.replay(session, persistenceId, from, to, max, sink);
                    return Optional.empty();
                })
                .thenAccept(ignored -> {});
    }

    /** First marks the events as deleted, so that later replays skip them, then deletes the rows in small steps. */
    CompletionStage<Void> deleteTo(String persistenceId, long to) {
        return submitWrite(session -> markDeleted(session, persistenceId, to)).thenCompose(markedStream -> {
            CompletableFuture<Void> completedFuture = CompletableFuture.completedFuture(null);
            return markedStream
                    .map(stream -> writeInSteps(session -> events.deleteNextBatch(session, stream)))
                    .orElse(completedFuture);
        });
    }

    private Optional<StreamState> markDeleted(Session session, String persistenceId, long to) throws SQLException {
        Optional<StreamState> storedState = events.find(session, persistenceId, /* forUpdate= */ true);
        if (storedState.isEmpty()) {
            return storedState;
        }
        StreamState updatedState = storedState.get().afterDeletingTo(to);
        events.saveDeletedTo(session, updatedState);
        return Optional.of(updatedState);
    }

    /** Queues a write that runs in its own transaction. */
    <T> CompletableFuture<T> submitWrite(JournalStore.Work<T> work) {
        return writer.submit(() -> ensureOpen().write(work));
    }

    /** Repeats a write while it returns true, letting other writes run in between. Then reclaims free space. */
    CompletableFuture<Void> writeInSteps(JournalStore.Work<Boolean> step) {
        return submitWrite(step)
                .thenCompose(hasMore -> hasMore ? writeInSteps(step) : writer.submit(this::reclaimSpace));
    }

    /** Runs a read after all previously submitted writes. */
    <T> CompletableFuture<T> read(JournalStore.Work<T> work) {
        return writer.submit(this::ensureOpen).thenCompose(openStore -> readers.submit(() -> openStore.read(work)));
    }

    /** Lets the store check its idle connections. A failure is ignored here and surfaces in the next call. */
    void keepAlive() {
        Supplier<Boolean> task = () -> {
            store.keepAlive();
            return true;
        };
        writer.submit(task).exceptionally(e -> false);
    }

    /** Commits a write that changes nothing, to check that the database is writable. */
    CompletionStage<Void> checkWritable() {
        return writer.submit(() -> {
            ensureOpen().check();
            return null;
        });
    }

    CompletionStage<Void> close() {
        return writer.close(store::close);
    }

    private JournalStore ensureOpen() {
        store.open();
        return store;
    }

    private Void reclaimSpace() {
        store.reclaimSpace();
        return null;
    }
}
