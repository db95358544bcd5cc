package io.quorate.consensus.journal;

import io.quorate.consensus.journal.store.AtomicEvents;
import io.quorate.consensus.journal.store.EventRow;
import io.quorate.consensus.journal.store.EventTable;
import io.quorate.consensus.journal.store.JournalStore;
import io.quorate.consensus.journal.store.SequenceRefusedException;
import io.quorate.consensus.journal.store.Session;
import io.quorate.consensus.journal.store.StreamState;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Writes the queued requests of all actors in one transaction, with one commit and one fsync. Refusing one request does
 * not affect the others. If the database fails, however, the outcome of all requests in the transaction is unknown.
 *
 * <p>For the writer's thread only.
 */
final class Appender {

    /**
     * One actor's writes, in order. Each write gets its own result: empty if stored, or else the reason for its
     * rejection.
     */
    record Request(List<AtomicEvents> writes, CompletableFuture<List<Optional<Exception>>> result) {
        long size() {
            return writes.stream().mapToLong(AtomicEvents::sizeInBytes).sum();
        }
    }

    /** A write that passed the sequence check, with the state of its persistence ID just before the write. */
    private record CheckedWrite(AtomicEvents write, StreamState stateBefore) {}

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
        Map<String, StreamState> changedStates = new LinkedHashMap<>();
        List<Runnable> completions;
        try {
            store.open();
            completions = store.write(session -> addToTransaction(session, batch, changedStates));
        } catch (RuntimeException e) {
            for (Request request : batch) {
                request.writes().forEach(write -> cache.remove(write.persistenceId()));
                request.result().completeExceptionally(e);
            }
            return;
        }
        cache.putAll(changedStates);
        completions.forEach(Runnable::run);
    }

    /** Adds the batch to the transaction. Returns the actions that complete the requests after the commit. */
    private List<Runnable> addToTransaction(
            Session session, List<Request> batch, Map<String, StreamState> changedStates) throws SQLException {
        cache.clearIfConnectionChanged(session.connection());
        List<Runnable> completions = new ArrayList<>();
        for (Request request : batch) {
            try {
                List<Optional<Exception>> results = addToTransaction(session, request, changedStates);
                completions.add(() -> request.result().complete(results));
            } catch (SequenceRefusedException e) {
                completions.add(() -> request.result().completeExceptionally(e));
            }
        }
        events.flush(session);
        events.saveHighestNrs(session, changedStates);
        return completions;
    }

    /** Checks all writes of the request before adding any, so that a refused request leaves nothing in the batch. */
    private List<Optional<Exception>> addToTransaction(
            Session session, Request request, Map<String, StreamState> changedStates) throws SQLException {
        Map<String, StreamState> updatedStates = new HashMap<>(changedStates);
        List<CheckedWrite> checkedWrites = new ArrayList<>();
        for (AtomicEvents requestedWrite : request.writes()) {
            AtomicEvents write = rejectIfTooLarge(requestedWrite);
            StreamState stateBefore = currentState(session, write.persistenceId(), updatedStates);
            stateBefore.refusalReason(write.firstSequenceNr()).ifPresent(reason -> {
                throw new SequenceRefusedException(
                        store.name(), write.persistenceId(), write.firstSequenceNr(), reason);
            });
            checkedWrites.add(new CheckedWrite(write, stateBefore));
            updatedStates.put(
                    write.persistenceId(),
                    write.rejection().isPresent()
                            ? stateBefore.afterRejecting(write.lastSequenceNr())
                            : stateBefore.afterWriting(write.lastSequenceNr()));
        }
        for (CheckedWrite item : checkedWrites) {
            addEvents(session, item);
        }
        changedStates.putAll(updatedStates);
        return checkedWrites.stream().map(item -> item.write().rejection()).toList();
    }

    private void addEvents(Session session, CheckedWrite checkedWrite) throws SQLException {
        long previousNr = checkedWrite.stateBefore().highestNr();
        for (EventRow row : checkedWrite.write().events()) {
            events.add(session, checkedWrite.stateBefore().id(), previousNr, row);
            previousNr = row.sequenceNr();
        }
    }

    private StreamState currentState(Session session, String persistenceId, Map<String, StreamState> uncommittedStates)
            throws SQLException {
        StreamState state = uncommittedStates.get(persistenceId);
        if (state != null) {
            return state;
        }
        Optional<StreamState> cachedState = cache.get(persistenceId);
        return cachedState.isPresent() ? cachedState.get() : events.findOrCreate(session, persistenceId);
    }

    private AtomicEvents rejectIfTooLarge(AtomicEvents write) {
        for (EventRow row : write.events()) {
            if (row.size() > store.maxPayloadBytes()) {
                return write.withRejection(
                        new IllegalArgumentException("Event " + row.sequenceNr() + " of persistence id '"
                                + write.persistenceId() + "' has " + row.size() + " bytes; " + store.name()
                                + " accepts at most "
                                + store.maxPayloadBytes() + "."));
            }
        }
        return write;
    }
}
