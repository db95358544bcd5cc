package io.quorate.statemachine;

import io.quorate.model.AuditRecord;
import java.time.Instant;
import java.util.List;
import org.pcollections.PSequence;

/**
 * The audit records, oldest first, limited by the configured retention and by count.
 *
 * @param nextId the ID of the next record
 */
public record AuditHistory(List<AuditRecord> records, long nextId) {

    /** Beyond this count the oldest records are dropped regardless of the retention, to keep snapshots small. */
    public static final int MAX_RECORDS = 10_000;

    public static final AuditHistory EMPTY = new AuditHistory(List.of(), 1);

    public AuditHistory {
        records = PersistentCollections.list(records);
    }

    AuditHistory with(List<AuditChange.Entry> entries) {
        PSequence<AuditRecord> all = PersistentCollections.list(records);
        long id = nextId;
        for (AuditChange.Entry entry : entries) {
            all = all.plus(entry.toRecord(id));
            id++;
            if (all.size() > MAX_RECORDS) {
                all = all.minus(0);
            }
        }
        return new AuditHistory(all, id);
    }

    /** Removes the records before the cutoff. Returns this instance if there are none. */
    AuditHistory withoutOlderThan(Instant oldest) {
        List<AuditRecord> kept =
                records.stream().filter(r -> !r.at().isBefore(oldest)).toList();
        return kept.size() == records.size() ? this : new AuditHistory(kept, nextId);
    }
}
