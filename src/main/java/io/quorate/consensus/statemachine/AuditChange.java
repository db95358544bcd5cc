package io.quorate.consensus.statemachine;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.quorate.model.AuditRecord;
import io.quorate.model.InstanceKey;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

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
            String message,

            @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY)
            Map<String, String> arguments) {

        private static final int MAX_NAME_LENGTH = 200;
        private static final int MAX_MESSAGE_LENGTH = 600;
        private static final int MAX_HOST_LENGTH = 255;

        public Entry {
            type = truncate(type, MAX_NAME_LENGTH);
            actor = truncate(actor, MAX_NAME_LENGTH);
            message = truncate(message, MAX_MESSAGE_LENGTH);
            key = key.filter(serverKey -> serverKey.host().length() <= MAX_HOST_LENGTH);
            Map<String, String> truncatedArguments = new TreeMap<>();
            arguments.forEach((name, value) -> truncatedArguments.put(name, truncate(value, MAX_NAME_LENGTH)));
            arguments = Collections.unmodifiableMap(truncatedArguments);
        }

        /** Creates an entry without arguments, which every log format can store. */
        public Entry(Instant at, String type, Optional<InstanceKey> key, String actor, String message) {
            this(at, type, key, actor, message, Map.of());
        }

        public Entry withoutArguments() {
            return new Entry(at, type, key, actor, message);
        }

        private static String truncate(String text, int maxLength) {
            return text.length() <= maxLength ? text : text.substring(0, maxLength - 1) + "…";
        }

        /** As {@link AuditRecord#text()}. */
        public String text() {
            return toRecord(0).text();
        }

        AuditRecord toRecord(long id) {
            return new AuditRecord(id, at, type, key, actor, message, arguments);
        }
    }

    /** Appends the entries to the audit history, in order. */
    record RecordAudits(List<Entry> entries) implements AuditChange {

        public RecordAudits {
            entries = List.copyOf(entries);
        }

        @Override
        public int format() {
            return entries.stream().allMatch(entry -> entry.arguments().isEmpty()) ? Formats.V1 : Formats.V4;
        }

        @Override
        public Transition applyTo(ReplicatedState state) {
            return Transition.done(state.with(state.audits().with(entries)));
        }
    }
}
