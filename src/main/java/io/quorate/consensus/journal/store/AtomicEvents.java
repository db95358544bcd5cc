package io.quorate.consensus.journal.store;

import java.util.List;
import java.util.Optional;

/**
 * One serialized {@code AtomicWrite}: events that are stored atomically. If the write is rejected, nothing is stored
 * but its sequence numbers count as used.
 *
 * @param firstSequenceNr the lowest sequence number of the write
 * @param lastSequenceNr the highest sequence number of the write
 * @param events in order; empty if rejected
 * @param rejection the reason why the write cannot be stored
 */
public record AtomicEvents(
        String persistenceId,
        long firstSequenceNr,
        long lastSequenceNr,
        List<EventRow> events,
        Optional<Exception> rejection) {

    public AtomicEvents {
        events = List.copyOf(events);
    }

    public AtomicEvents withRejection(Exception reason) {
        return new AtomicEvents(persistenceId, firstSequenceNr, lastSequenceNr, List.of(), Optional.of(reason));
    }

    public long sizeInBytes() {
        return events.stream().mapToLong(EventRow::size).sum();
    }
}
