package io.quorate.statemachine;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.model.AuditRecord;
import io.quorate.model.InstanceKey;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Changes that only add to the audit history. */
public sealed interface AuditChange extends Change {

    /**
     * An {@link AuditRecord} that has no ID yet. Overlong texts are truncated, and a key with an overlong host name is
     * dropped.
     */
    record Entry(
            Instant at,
            String type,
            Optional<InstanceKey> key,
            @JsonProperty("by") String actor,
            String message) {

        private static final int MAX_NAME_LENGTH = 200;
        private static final int MAX_MESSAGE_LENGTH = 600;
        private static final int MAX_HOST_LENGTH = 255;

        public Entry {
            type = truncate(type, MAX_NAME_LENGTH);
            actor = truncate(actor, MAX_NAME_LENGTH);
            message = truncate(message, MAX_MESSAGE_LENGTH);
            key = key.filter(serverKey -> serverKey.host().length() <= MAX_HOST_LENGTH);
        }

        private static String truncate(String text, int maxLength) {
            return text.length() <= maxLength ? text : text.substring(0, maxLength - 1) + "…";
        }

        /** As {@link AuditRecord#text()}. */
        public String text() {
            return toRecord(0).text();
        }

        AuditRecord toRecord(long id) {
            return new AuditRecord(id, at, type, key, actor, message);
        }
    }

    /** Appends the entries to the audit history, in order. */
    record RecordAudits(List<Entry> entries) implements AuditChange {

        public RecordAudits {
            entries = List.copyOf(entries);
        }

        @Override
        public Transition applyTo(ReplicatedState state) {
            return Transition.done(state.with(state.audits().with(entries)));
        }
    }
}
