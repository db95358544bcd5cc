package io.quorate.model;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.Optional;

/**
 * An audit log entry for a change or an attempted change.
 *
 * @param id increasing and never reused
 * @param type the API name of the request, such as {@code begin-downtime}
 * @param key the affected server, if any
 * @param requestedBy the requester's user name, address or both; empty if unknown
 * @param message the outcome, in one sentence
 */
public record AuditRecord(
        long id,
        Instant at,
        String type,
        Optional<InstanceKey> key,
        @JsonProperty("by") String requestedBy,
        String message) {

    /** The message and the requester in one string. */
    public String text() {
        return requestedBy.isEmpty() ? message : message + " [by " + requestedBy + "]";
    }
}
