package io.quorate.http.v2;

import io.quorate.model.InstanceKey;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A successful response of an API v2 endpoint.
 *
 * @param document a record of {@code api.v2} or a map; empty for no body
 * @param auditNote the audit entry; if empty, the endpoint's summary is written to the audit log instead
 */
public record Reply(int status, Optional<Object> document, Map<String, String> headers, Optional<AuditNote> auditNote) {

    /**
     * The audit entry for a change.
     *
     * @param subject the affected server; empty if there are several or none
     */
    public record AuditNote(String message, Optional<InstanceKey> subject) {}

    /** Marks the response of a dry run. */
    public static final String DRY_RUN_HEADER = "X-Quorate-Dry-Run";

    public Reply {
        headers = Map.copyOf(headers);
    }

    public static Reply of(Object document) {
        return new Reply(200, Optional.of(document), Map.of(), Optional.empty());
    }

    public static Reply noContent() {
        return new Reply(204, Optional.empty(), Map.of(), Optional.empty());
    }

    public Reply withStatus(int newStatus) {
        return new Reply(newStatus, document, headers, auditNote);
    }

    public Reply withHeader(String header, String value) {
        Map<String, String> newHeaders = new TreeMap<>(headers);
        newHeaders.put(header, value);
        return new Reply(status, document, newHeaders, auditNote);
    }

    public Reply withAuditNote(String message, InstanceKey subject) {
        return new Reply(status, document, headers, Optional.of(new AuditNote(message, Optional.of(subject))));
    }

    public Reply withAuditNote(String message) {
        return new Reply(status, document, headers, Optional.of(new AuditNote(message, Optional.empty())));
    }
}
