package io.quorate.journal.store;

import java.util.List;
import java.util.Optional;

/**
 * What one {@code AtomicWrite} became before it reaches the database: events that are stored all or none, or a
 * rejection, in which case nothing of it is stored but its sequence numbers count as used.
 *
 * @param firstNr lowest sequence number asked for
 * @param lastNr highest sequence number asked for
 * @param events in order; empty when rejected
 * @param rejection why nothing may be stored
 */
public record AtomicEvents(
        String persistenceId, long firstNr, long lastNr, List<EventRow> events, Optional<Exception> rejection) {

    public AtomicEvents {
        events = List.copyOf(events);
    }

    public AtomicEvents rejected(Exception reason) {
        return new AtomicEvents(persistenceId, firstNr, lastNr, List.of(), Optional.of(reason));
    }

    public long size() {
        return events.stream().mapToLong(EventRow::size).sum();
    }
}
