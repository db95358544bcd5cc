package io.quorate.consensus.statemachine;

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
        PSequence<AuditRecord> updatedRecords = PersistentCollections.list(records);
        long id = nextId;
        for (AuditChange.Entry entry : entries) {
            updatedRecords = updatedRecords.plus(entry.toRecord(id));
            id++;
            if (updatedRecords.size() > MAX_RECORDS) {
                updatedRecords = updatedRecords.minus(0);
            }
        }
        return new AuditHistory(updatedRecords, id);
    }

    /** Removes the records before the cutoff. Returns this instance if there are none. */
    AuditHistory withoutOlderThan(Instant cutoff) {
        List<AuditRecord> retainedRecords =
                records.stream().filter(r -> !r.at().isBefore(cutoff)).toList();
        return retainedRecords.size() == records.size() ? this : new AuditHistory(retainedRecords, nextId);
    }
}
