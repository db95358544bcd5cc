package io.quorate.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An audit log entry for a change or an attempted change.
 *
 * @param id increasing and never reused
 * @param type the API name of the request, such as {@code begin-downtime}
 * @param key the affected server, if any
 * @param requestedBy the requester's user name, address or both; empty if unknown
 * @param message the outcome, in one sentence
 * @param arguments the facts of a request, such as a downtime's reason and the {@link #OUTCOME}; empty in records from
 *     before log format 4
 */
public record AuditRecord(
        long id,
        Instant at,
        String type,
        Optional<InstanceKey> key,
        @JsonProperty("by") String requestedBy,
        String message,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY)
        Map<String, String> arguments) {

    /** {@link #DONE} or {@link #FAILED}. A record without this argument has some of its facts only in its message. */
    public static final String OUTCOME = "outcome";

    public static final String DONE = "done";
    public static final String FAILED = "failed";

    /** The name of the API token that the caller used. */
    public static final String TOKEN = "token";

    public AuditRecord {
        arguments = arguments.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(arguments));
    }

    /** The end of the message of a request that used an API token. */
    public static String tokenNote(String tokenName) {
        return " (API token " + tokenName + ")";
    }

    /** The message and the requester in one string. */
    public String text() {
        return requestedBy.isEmpty() ? message : message + " [by " + requestedBy + "]";
    }
}
