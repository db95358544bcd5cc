package io.quorate.journal;

import io.quorate.journal.store.AtomicEvents;
import io.quorate.journal.store.EventRow;
import io.quorate.journal.store.EventTable;
import io.quorate.journal.store.JournalStore;
import io.quorate.journal.store.SequenceRefusedException;
import io.quorate.journal.store.Session;
import io.quorate.journal.store.StreamState;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Writes the queued requests of all actors in one transaction, with one commit and one fsync. Requests do not affect
 * each other unless the database fails, in which case the outcome of all of them is unknown.
 *
 * <p>For the writer's thread only.
 */
final class Appender {

    /**
     * One actor's writes, in order. Each write gets its own result: empty if stored, or else the reason for its
     * rejection.
     */
    record Request(List<AtomicEvents> writes, CompletableFuture<List<Optional<Exception>>> answer) {
        long size() {
            return writes.stream().mapToLong(AtomicEvents::size).sum();
        }
    }

    /** A write that passed the sequence check, with the state of its persistence ID just before the write. */
    private record CheckedWrite(AtomicEvents write, StreamState before) {}

    private final JournalStore store;
    private final EventTable events;
    private final StreamCache cache;

    Appender(JournalStore store, EventTable events, StreamCache cache) {
        this.store = store;
        this.events = events;
        this.cache = cache;
    }

    /** Writes the batch and completes every request's future. Does not throw. */
    void append(List<Request> batch) {
        Map<String, StreamState> changed = new LinkedHashMap<>();
        List<Runnable> answers;
        try {
            store.open();
            answers = store.write(session -> stage(session, batch, changed));
        } catch (RuntimeException e) {
            for (Request request : batch) {
                request.writes().forEach(write -> cache.remove(write.persistenceId()));
                request.answer().completeExceptionally(e);
            }
            return;
        }
        cache.putAll(changed);
        answers.forEach(Runnable::run);
    }

    /** Adds the batch to the transaction. Returns the actions that complete the requests after the commit. */
    private List<Runnable> stage(Session session, List<Request> batch, Map<String, StreamState> changed)
            throws SQLException {
        cache.clearIfConnectionChanged(session.connection());
        List<Runnable> answers = new ArrayList<>();
        for (Request request : batch) {
            try {
                List<Optional<Exception>> results = stage(session, request, changed);
                answers.add(() -> request.answer().complete(results));
            } catch (SequenceRefusedException e) {
                answers.add(() -> request.answer().completeExceptionally(e));
            }
        }
        events.flush(session);
        events.saveHighest(session, changed);
        return answers;
    }

    /** Checks all writes of the request before adding any, so that a refused request leaves nothing in the batch. */
    private List<Optional<Exception>> stage(Session session, Request request, Map<String, StreamState> changed)
            throws SQLException {
        Map<String, StreamState> after = new HashMap<>(changed);
        List<CheckedWrite> checked = new ArrayList<>();
        for (AtomicEvents requested : request.writes()) {
            AtomicEvents write = rejectTooLarge(requested);
            StreamState before = state(session, write.persistenceId(), after);
            before.refusalReason(write.firstNr()).ifPresent(reason -> {
                throw new SequenceRefusedException(store.name(), write.persistenceId(), write.firstNr(), reason);
            });
            checked.add(new CheckedWrite(write, before));
            after.put(
                    write.persistenceId(),
                    write.rejection().isPresent()
                            ? before.afterRejecting(write.lastNr())
                            : before.afterWriting(write.lastNr()));
        }
        for (CheckedWrite item : checked) {
            add(session, item);
        }
        changed.putAll(after);
        return checked.stream().map(item -> item.write().rejection()).toList();
    }

    private void add(Session session, CheckedWrite checked) throws SQLException {
        long previousNr = checked.before().highestNr();
        for (EventRow row : checked.write().events()) {
            events.add(session, checked.before().id(), previousNr, row);
            previousNr = row.sequenceNr();
        }
    }

    private StreamState state(Session session, String persistenceId, Map<String, StreamState> newer)
            throws SQLException {
        StreamState state = newer.get(persistenceId);
        if (state != null) {
            return state;
        }
        Optional<StreamState> cached = cache.get(persistenceId);
        return cached.isPresent() ? cached.get() : events.findOrCreate(session, persistenceId);
    }

    private AtomicEvents rejectTooLarge(AtomicEvents write) {
        for (EventRow row : write.events()) {
            if (row.size() > store.maxPayloadBytes()) {
                return write.rejected(new IllegalArgumentException("Event " + row.sequenceNr() + " of persistence id '"
                        + write.persistenceId() + "' has " + row.size() + " bytes; " + store.name() + " accepts at most "
                        + store.maxPayloadBytes() + "."));
            }
        }
        return write;
    }
}
